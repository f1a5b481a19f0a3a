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
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Starts the delayed network, the database and all other processes, and ends them when it is closed. Thread-safe. */
final class Testbed implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofMinutes(5);

    /** The local port, the remote port and the process in a line of {@code ss}. */
    private static final Pattern SOCKET = Pattern.compile(":(\\d+) +\\S+:(\\d+) .*pid=(\\d+)");

    private final Path scripts = Path.of(System.getProperty("benchmarks.scripts"));
    private final List<NodeProcess> processes = new CopyOnWriteArrayList<>();
    private final List<String> jvmOptions;
    private final Map<String, String> concordSettings;
    private final Duration roundTrip;
    private final Path logs;
    private final Path data;
    private final NodeProcess network;
    private volatile Optional<ProcessHandle> database = Optional.empty();

    /** The settings are Hibernate properties for the instances of Concord's columns. */
    Testbed(List<String> jvmOptions, Map<String, String> concordSettings, Duration roundTrip, Path logs)
            throws IOException, BenchmarkFailedException, InterruptedException {
        this.jvmOptions = jvmOptions;
        this.concordSettings = concordSettings;
        this.roundTrip = roundTrip;
        this.logs = Files.createDirectories(logs);
        network = new NodeProcess(
                "the network",
                List.of("python3", scripts.resolve("network.py").toString(), delayMicros(roundTrip)),
                logs.resolve("network.log"));
        network.awaitResponse(TIMEOUT);
        data = Files.createTempDirectory("concord-application-");
    }

    private static String delayMicros(Duration roundTrip) {
        return String.valueOf(TimeUnit.MICROSECONDS.convert(roundTrip) / 2);
    }

    Duration roundTrip() {
        return roundTrip;
    }

    /** Runs a task while a round trip takes another time than usual. */
    void withRoundTrip(Duration other, Phases.Task<Duration> task) throws Exception {
        askNetwork("delay " + delayMicros(other));
        try {
            task.run(other);
        } finally {
            askNetwork("delay " + delayMicros(roundTrip));
        }
    }

    private synchronized String askNetwork(String line) throws BenchmarkFailedException, InterruptedException {
        return network.ask(line, TIMEOUT);
    }

    /** Starts PostgreSQL with a database for each column, and returns its version. */
    String startDatabase(Set<Column> columns) throws IOException, BenchmarkFailedException, InterruptedException {
        String[] answer = script(
                        "postgresql", columns.stream().map(Column::database).toList())
                .awaitResponse(TIMEOUT)
                .split(" ", -1);
        database = ProcessHandle.of(Long.parseLong(answer[0]));
        return answer[1];
    }

    /** Returns the CPU time of PostgreSQL's running processes. */
    long databaseCpuNanos() {
        return database.stream()
                .flatMap(parent -> Stream.concat(Stream.of(parent), parent.children()))
                .flatMap(process -> process.info().totalCpuDuration().stream())
                .mapToLong(Duration::toNanos)
                .sum();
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

    /** Starts an instance of an application without waiting for it. */
    NodeProcess startInstance(Class<?> main, Column column, int number) throws IOException {
        List<String> arguments = new ArrayList<>();
        if (column.isConcord()) {
            concordSettings.forEach((name, value) -> arguments.add("-D" + name + "=" + value));
        }
        if (column == Column.HAZELCAST) {
            arguments.addAll(List.of(System.getProperty("benchmarks.hazelcast").split(" ", -1)));
        }
        arguments.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName(), column.name()));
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

    /** Returns the packets with data that were sent to or from these ports so far. */
    long packets(Collection<Integer> ports) throws BenchmarkFailedException, InterruptedException {
        return Long.parseLong(askNetwork(ports.stream().map(String::valueOf).collect(Collectors.joining(" "))));
    }

    /** Returns the local ports of the connections that these processes have opened to the nodes of a column. */
    static Set<Integer> outgoingPorts(List<NodeProcess> owners, Column column) throws IOException {
        Set<Long> pids = owners.stream().map(NodeProcess::pid).collect(Collectors.toSet());
        try (BufferedReader sockets = new ProcessBuilder("ss", "-Htnp").start().inputReader(StandardCharsets.UTF_8)) {
            return sockets.lines()
                    .map(SOCKET::matcher)
                    .filter(Matcher::find)
                    .filter(socket -> column.ports().contains(Integer.valueOf(socket.group(2)))
                            && pids.contains(Long.valueOf(socket.group(3))))
                    .map(socket -> Integer.valueOf(socket.group(1)))
                    .collect(Collectors.toSet());
        }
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
        command.addAll(new NodeAssignment(number, column.ports(), directory).toArguments());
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
