package io.concordcache.server.runbook;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.cluster.Jvm;
import io.concordcache.server.CdsArchive;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs {@code bin/concord} of the distribution that the build has made. */
final class Launcher {
    private static final String SCRIPT =
            Path.of("target", "concord", "bin", "concord").toAbsolutePath().toString();

    /** @param output standard output and error output together */
    record Result(int code, String output) {

        /** The output, after checking that the command succeeded. */
        String succeeded() {
            assertThat(code).as("%s", output).isZero();
            return output;
        }

        /** The output, after checking that the command exited with 1. */
        String failed() {
            assertThat(code).as("%s", output).isEqualTo(1);
            return output;
        }
    }

    private Launcher() {}

    static ProcessBuilder builder(List<String> arguments) {
        List<String> command = new ArrayList<>(List.of(SCRIPT));
        command.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.startsWith("CONCORD_"));
        builder.environment()
                .put("CONCORD_JAVA_OPTS", "-Xmx200m " + CdsArchive.OPTIONS + " " + String.join(" ", Jvm.tuning()));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        return builder;
    }

    /** Runs a command to its end. */
    static Result run(List<String> arguments) {
        try {
            Process process = builder(arguments).start();
            process.getOutputStream().close();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return new Result(process.onExit().join().exitValue(), output);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
