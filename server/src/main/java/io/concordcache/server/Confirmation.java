package io.concordcache.server;

import java.io.Console;
import picocli.CommandLine.Option;

/** The confirmation prompt of an irreversible command. */
final class Confirmation {
    @Option(names = "--yes", description = "skip the confirmation prompt")
    private boolean yes;

    /** Returns whether {@code --yes} was given. */
    boolean isGiven() {
        return yes;
    }

    /** Prompts on the terminal; without a terminal, requires {@code --yes}. */
    void confirm(String what) {
        if (yes) {
            return;
        }
        Console console = System.console();
        if (console == null || !console.isTerminal()) {
            throw new IllegalArgumentException("this would " + what + "; add --yes to confirm");
        }
        String answer = console.readLine("This will %s. Continue? [y/N] ", what);
        if (!"y".equalsIgnoreCase(answer)) {
            throw new IllegalArgumentException("canceled");
        }
    }
}
