package io.concordcache.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;

/**
 * The result of a {@code concord} command that ran in this JVM, which is much faster than a process.
 *
 * @param output standard output and standard error, with runs of spaces collapsed
 */
public record InProcessCommand(int code, String output) {
    /** Runs a command line whose arguments are separated by spaces. */
    public static InProcessCommand run(String line) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        int code = Main.commandLine().setOut(out).setErr(out).execute(line.split(" ", -1));
        out.flush();
        System.out.println("$ concord " + line + "\n" + text);
        return new InProcessCommand(code, text.toString().replaceAll(" +", " "));
    }

    /** Returns the output after checking the exit code. */
    public String exitedWith(int expected) {
        assertThat(code).as("%s", output).isEqualTo(expected);
        return output;
    }
}
