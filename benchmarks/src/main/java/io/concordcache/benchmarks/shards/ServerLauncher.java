package io.concordcache.benchmarks.shards;

import io.concordcache.benchmarks.LeftoverDirectories;
import io.concordcache.benchmarks.ServerJvm;
import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Starts one-member {@code concord server} processes on loopback, and kills them when it is closed. */
final class ServerLauncher implements AutoCloseable {
    private static final String HOST = "127.0.0.1";
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

    /** A server process, with the files of its standard output and error. */
    record Server(Member member, Process process, Path output, Path log) {
        /** Returns the CPU time of all threads, including GC and JIT compilation. */
        long cpuNanos() {
            return process.info()
                    .totalCpuDuration()
                    .orElseThrow(() -> new IllegalStateException("the server " + member + " has exited"))
                    .toNanos();
        }

        /** Blocks until the server prints its first line, which it does once it serves. */
        void awaitReady() throws IOException, InterruptedException {
            long began = System.nanoTime();
            while (Files.size(output) == 0) {
                if (!process.isAlive() || System.nanoTime() - began > START_TIMEOUT.toNanos()) {
                    throw new IOException("the server " + member + " did not start:\n" + Files.readString(log));
                }
                Thread.sleep(50);
            }
        }
    }

    private final String classPath;
    private final List<String> jvmOptions;
    private final Path logs;
    private final Path data;
    private final List<Process> processes = new CopyOnWriteArrayList<>();

    ServerLauncher(String classPath, List<String> jvmOptions, Path logs) throws IOException {
        this.classPath = classPath;
        this.jvmOptions = jvmOptions;
        this.logs = Files.createDirectories(logs);
        this.data = Files.createTempDirectory("concord-shards-");
    }

    /** Starts a server without waiting for it. */
    Server start(String name) throws IOException {
        Member member = new Member(name, HOST, freePort());
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ServerJvm.OPTIONS);
        command.addAll(jvmOptions);
        command.addAll(List.of("-cp", classPath, "io.concordcache.server.Main", "server"));
        command.addAll(List.of("--members=" + name + "=" + member.address(), "--member=" + name));
        command.addAll(List.of("--directory=" + data.resolve(name), "--durability=disk"));
        Path output = logs.resolve(name + ".out");
        Path log = logs.resolve(name + ".log");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectOutput(output.toFile()).redirectError(log.toFile());
        builder.environment().keySet().removeIf(variable -> variable.startsWith("CONCORD_"));
        Process process = builder.start();
        processes.add(process);
        return new Server(member, process, output, log);
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    @Override
    public synchronized void close() {
        processes.forEach(Process::destroyForcibly);
        processes.forEach(process -> process.onExit().join());
        if (Files.exists(data)) {
            LeftoverDirectories.delete(data);
        }
    }
}
