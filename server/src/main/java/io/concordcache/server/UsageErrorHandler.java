package io.concordcache.server;

import java.io.PrintWriter;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Reports an invalid command line with the error and a hint, instead of the whole usage text. */
final class UsageErrorHandler implements CommandLine.IParameterExceptionHandler {
    @Override
    public int handleParseException(ParameterException failure, String[] arguments) {
        CommandLine command = failure.getCommandLine();
        PrintWriter err = command.getErr();
        err.println("concord: " + failure.getMessage());
        if (failure instanceof UnmatchedArgumentException unmatched) {
            unmatched.printSuggestions(err);
        } else if (!command.getSubcommands().isEmpty()) {
            err.println("Commands:");
            err.print(command.getHelp().commandList());
        }
        err.println("Run '" + command.getCommandSpec().qualifiedName() + " --help' for usage.");
        err.flush();
        return command.getCommandSpec().exitCodeOnInvalidInput();
    }
}
