package io.concordcache.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The result of running a main class of the tests in another JVM. */
record Program(int status, String output) {
    static Program run(List<String> java, Class<?> main, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(java);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
        command.addAll(List.of(arguments));
        Path log = Path.of("target", main.getSimpleName() + ".log");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(process.waitFor(100, TimeUnit.SECONDS))
                    .as("the program has ended; see %s", log)
                    .isTrue();
            return new Program(process.exitValue(), Files.readString(log));
        } finally {
            process.destroyForcibly();
        }
    }
}
