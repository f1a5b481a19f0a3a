package io.concordcache.benchmarks.application;

import io.concordcache.benchmarks.BenchmarkFailedException;
import io.concordcache.benchmarks.LeftoverDirectories;
import io.concordcache.benchmarks.NodeProcess;
import io.concordcache.benchmarks.ServerJvm;
import io.concordcache.benchmarks.application.shop.Column;
import io.concordcache.benchmarks.application.shop.ShopMain;
import io.concordcache.benchmarks.concord.ConcordServerSubject;
import io.concordcache.benchmarks.member.MemberMain;
import io.concordcache.benchmarks.member.NodeAssignment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Starts the delayed network, the database and all other processes, and ends them when it is closed. Thread-safe. */
final class Testbed implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final Path scripts = Path.of(System.getProperty("benchmarks.scripts"));
    private final List<NodeProcess> processes = new CopyOnWriteArrayList<>();
    private final List<String> jvmOptions;
    private final Path logs;
    private final Path data;
    private final NodeProcess network;

    Testbed(List<String> jvmOptions, Duration roundTrip, Path logs)
            throws IOException, BenchmarkFailedException, InterruptedException {
        this.jvmOptions = jvmOptions;
        this.logs = Files.createDirectories(logs);
        long delayMicros = TimeUnit.MICROSECONDS.convert(roundTrip) / 2;
        network = new NodeProcess(
                "the network",
                List.of("python3", scripts.resolve("network.py").toString(), String.valueOf(delayMicros)),
                logs.resolve("network.log"));
        network.awaitResponse(TIMEOUT);
        data = Files.createTempDirectory("concord-application-");
    }

    /** Starts PostgreSQL with a database for each column, and returns its version. */
    String startDatabase(Set<Column> columns) throws IOException, BenchmarkFailedException, InterruptedException {
        return script("postgresql", columns.stream().map(Column::database).toList())
                .awaitResponse(TIMEOUT);
    }

    void startRedis(int port) throws IOException, BenchmarkFailedException, InterruptedException {
        script("redis", List.of(String.valueOf(port))).awaitResponse(TIMEOUT);
    }

    /** Starts a Concord server without waiting for it. */
    NodeProcess startServer(Column column, int number) throws IOException {
        List<String> arguments = new ArrayList<>(ServerJvm.OPTIONS);
        arguments.addAll(List.of(
                "-cp",
                System.getProperty("benchmarks.server"),
                MemberMain.class.getName(),
                ConcordServerSubject.class.getName()));
        return java("server", column, number, arguments);
    }

    /** Starts an instance of the shop without waiting for it. */
    NodeProcess startInstance(Column column, int number, ClientPlacement placement) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("-D" + ShopMain.SERVER + "=" + placement.serverOf(number)));
        if (column == Column.HAZELCAST) {
            arguments.addAll(List.of(System.getProperty("benchmarks.hazelcast").split(" ", -1)));
        }
        arguments.addAll(
                List.of("-cp", System.getProperty("java.class.path"), ShopMain.class.getName(), column.name()));
        return java("instance", column, number, arguments);
    }

    Path socket(Column column, int instance) {
        return data.resolve(name("instance", column, instance)).resolve(ShopMain.SOCKET);
    }

    /** Stops processes with {@code SIGSTOP} until the returned one is closed. */
    NodeProcess pause(List<NodeProcess> paused) throws IOException, BenchmarkFailedException, InterruptedException {
        List<String> pids =
                paused.stream().map(process -> String.valueOf(process.pid())).toList();
        NodeProcess pause = script("pause", pids);
        pause.awaitResponse(TIMEOUT);
        return pause;
    }

    /** Returns the packets with data that the nodes of a cache have exchanged so far. */
    synchronized long packets(Column column) throws BenchmarkFailedException, InterruptedException {
        return Long.parseLong(
                network.ask(column.ports().stream().map(String::valueOf).collect(Collectors.joining(" ")), TIMEOUT));
    }

    private static String name(String role, Column column, int number) {
        return column + "-" + role + "-" + number;
    }

    private NodeProcess java(String role, Column column, int number, List<String> arguments) throws IOException {
        String name = name(role, column, number);
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-Xms512m", "-Xmx512m", "-XX:+UseG1GC", "-Xlog:disable", "-Xlog:all=error:stderr"));
        command.addAll(jvmOptions);
        command.addAll(arguments);
        Path directory = Files.createDirectories(data.resolve(name));
        command.addAll(new NodeAssignment(number, column.ports(), column.ports(), directory).toArguments());
        return start(name, command);
    }

    private NodeProcess script(String name, List<String> arguments) throws IOException {
        return start(
                name,
                Stream.concat(Stream.of("bash", scripts.resolve(name + ".sh").toString()), arguments.stream())
                        .toList());
    }

    private synchronized NodeProcess start(String name, List<String> command) throws IOException {
        NodeProcess process = new NodeProcess(name, command, logs.resolve(name + "." + processes.size() + ".log"));
        processes.add(0, process);
        return process;
    }

    @Override
    public synchronized void close() {
        processes.forEach(NodeProcess::close);
        network.close();
        if (Files.exists(data)) {
            LeftoverDirectories.delete(data);
        }
    }
}
