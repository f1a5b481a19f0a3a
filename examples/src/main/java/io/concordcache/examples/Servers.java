package io.concordcache.examples;

import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

/** Runs {@code concord} servers and commands as child processes, and ends them on close or Ctrl-C. */
final class Servers implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final Path installation;
    private final Path directory = Files.createTempDirectory("concord-example-");
    private final List<Process> processes = new ArrayList<>();
    private final Thread shutdownHook = new Thread(this::cleanUp);
    private boolean closed;

    /** @param installation the directory that contains {@code bin/concord} */
    Servers(Path installation) throws IOException {
        this.installation = installation;
        Runtime.getRuntime().addShutdownHook(shutdownHook);
    }

    /** Starts a one-member cluster on loopback for each name. Returns their addresses, in order, once all listen. */
    List<String> start(List<String> names) throws IOException, InterruptedException {
        return awaitAll(launchServers(Cluster.members(names), (name, address) -> List.of("--listen", address)));
    }

    /** Starts one cluster of these members. Returns their addresses once all listen. */
    List<String> startCluster(List<String> members) throws IOException, InterruptedException {
        return awaitAll(launchCluster(members));
    }

    /** Like {@link #startCluster}, without waiting. Members that ran before keep their data. */
    Map<String, Process> launchCluster(List<String> members) throws IOException {
        return launchServers(
                members,
                (name, address) -> members.size() == 1
                        ? List.of("--members", address, "--durability", "fsync") // its disk has the only copy
                        : List.of("--members", String.join(",", members), "--member", name));
    }

    private Map<String, Process> launchServers(List<String> members, BiFunction<String, String, List<String>> options)
            throws IOException {
        Map<String, Process> started = new LinkedHashMap<>();
        for (String member : members) {
            String name = member.substring(0, member.indexOf('='));
            String address = member.substring(name.length() + 1);
            List<String> arguments = new ArrayList<>(
                    List.of("server", "--directory", directory.resolve(name).toString()));
            arguments.addAll(options.apply(name, address));
            started.put(address, launch(log(address), arguments));
        }
        return started;
    }

    synchronized void killAll() {
        processes.forEach(Process::destroyForcibly);
        processes.forEach(process -> process.onExit().join());
    }

    private List<String> awaitAll(Map<String, Process> started) throws IOException, InterruptedException {
        for (Map.Entry<String, Process> server : started.entrySet()) {
            awaitListening(server.getKey(), server.getValue());
        }
        return List.copyOf(started.keySet());
    }

    private Path log(String address) {
        return directory.resolve(port(address) + ".log");
    }

    private static int port(String address) {
        return Integer.parseInt(address.substring(address.indexOf(':') + 1));
    }

    private void awaitListening(String address, Process server) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            try {
                new Socket(InetAddress.getLoopbackAddress(), port(address)).close();
                return;
            } catch (IOException e) {
                if (server.waitFor(100, TimeUnit.MILLISECONDS) || System.nanoTime() - deadline > 0) {
                    throw new IOException(
                            "the server " + address + " did not start: " + Files.readString(log(address)), e);
                }
            }
        }
    }

    /** Prints a {@code concord} command, runs it against a server, and prints its output. */
    void run(PrintStream out, String server, String command) throws IOException, InterruptedException {
        out.println("$ concord " + command);
        Path output = directory.resolve("command.log");
        Process process = launch(output, List.of((command + " --servers " + server).split(" ", -1)));
        boolean exited = process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        Files.readAllLines(output).forEach(line -> out.println("  " + line));
        if (!exited || process.exitValue() != 0) {
            throw new IOException("'concord " + command + "' " + (exited ? "failed" : "timed out"));
        }
    }

    private synchronized Process launch(Path output, List<String> arguments) throws IOException {
        if (closed) {
            throw new IOException("the example is shutting down");
        }
        ProcessBuilder builder =
                new ProcessBuilder(installation.resolve("bin/concord").toString());
        builder.command().addAll(arguments);
        // The user's settings may be those of a real cluster.
        builder.environment().keySet().removeIf(name -> name.startsWith("CONCORD_"));
        builder.environment().put("CONCORD_JAVA_OPTS", "-Xmx256m");
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        Process process = builder.redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        processes.add(process);
        return process;
    }

    private synchronized void cleanUp() {
        if (closed) {
            return;
        }
        closed = true;
        killAll();
        try {
            Cluster.deleteTree(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        cleanUp();
        Runtime.getRuntime().removeShutdownHook(shutdownHook);
    }
}
