package io.concordcache.benchmarks;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Keeps all CPUs busy with one spinning process per core. The processes exit with the driver, even if it crashes. */
final class CpuLoadGenerator implements AutoCloseable {
    private final List<Process> processes = new ArrayList<>();

    /** Starts the processes. */
    CpuLoadGenerator() throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
            processes.add(new ProcessBuilder(
                            java,
                            "-Xmx32m",
                            "-cp",
                            System.getProperty("java.class.path"),
                            CpuLoadGenerator.class.getName())
                    .redirectOutput(Redirect.DISCARD)
                    .redirectError(Redirect.DISCARD)
                    .start());
        }
    }

    /** Spins until standard input is closed. */
    public static void main(String[] args) throws IOException {
        Thread thread = new Thread(() -> {
            while (true) {
                Thread.onSpinWait();
            }
        });
        thread.setDaemon(true);
        thread.start();
        while (System.in.read() >= 0) {
            // wait for end of input
        }
    }

    @Override
    public void close() {
        for (Process process : processes) {
            process.destroyForcibly().onExit().join();
        }
    }
}
