package io.concordcache.benchmarks;

import io.concordcache.benchmarks.member.GcLog;
import io.concordcache.benchmarks.member.NodeAssignment;
import io.concordcache.benchmarks.member.Subject.Role;
import io.concordcache.benchmarks.member.ValueType;
import io.concordcache.benchmarks.member.WorkloadResult;
import io.concordcache.benchmarks.member.WorkloadSpec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** The member processes of one system, and its client if any. */
final class ProcessCluster implements AutoCloseable {
    private static final Duration START = Duration.ofMinutes(2);
    private static final Duration SHORT = Duration.ofMinutes(1);
    private static final Duration FILL = Duration.ofMinutes(10);

    private static final Set<ProcessCluster> RUNNING = ConcurrentHashMap.newKeySet();

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> RUNNING.forEach(ProcessCluster::kill)));
    }

    private final LaunchConfigFactory launcher;
    private final SystemUnderTest candidate;
    private final Path directory;
    private final List<Integer> ports;
    private final List<NodeProcess> nodes = new CopyOnWriteArrayList<>();
    private volatile @Nullable NodeProcess client;
    private final Map<ValueType, String> filled = new EnumMap<>(ValueType.class);

    private ProcessCluster(
            LaunchConfigFactory launcher, SystemUnderTest candidate, Path directory, List<Integer> ports) {
        this.launcher = launcher;
        this.candidate = candidate;
        this.directory = directory;
        this.ports = ports;
    }

    /** Starts the members and opens the caches. */
    static ProcessCluster start(LaunchConfigFactory launcher, SystemUnderTest candidate, int members, String heap)
            throws BenchmarkFailedException, InterruptedException {
        return start(launcher, candidate, members, heap, List.of());
    }

    /** Starts the members with additional JVM arguments. */
    static ProcessCluster start(
            LaunchConfigFactory launcher, SystemUnderTest candidate, int members, String heap, List<String> arguments)
            throws BenchmarkFailedException, InterruptedException {
        ProcessCluster cluster = launch(launcher, candidate, members, launcher.member(candidate, heap, arguments));
        try {
            cluster.await();
            for (NodeProcess node : cluster.nodes) {
                openAll(node);
            }
            return cluster;
        } catch (BenchmarkFailedException | InterruptedException e) {
            cluster.close();
            throw e;
        }
    }

    private static ProcessCluster launch(
            LaunchConfigFactory launcher, SystemUnderTest candidate, int members, NodeProcess.Launch member)
            throws BenchmarkFailedException {
        try {
            ProcessCluster cluster = new ProcessCluster(
                    launcher, candidate, Files.createTempDirectory("concord-benchmarks-"), freePorts(members));
            RUNNING.add(cluster);
            try {
                for (int i = 0; i < members; i++) {
                    cluster.nodes.add(cluster.launch("member " + i, i, member));
                }
                return cluster;
            } catch (IOException e) {
                cluster.close();
                throw e;
            }
        } catch (IOException e) {
            throw new BenchmarkFailedException(candidate.title() + " cannot be started: " + e.getMessage());
        }
    }

    private NodeProcess launch(String name, int number, NodeProcess.Launch launch) throws IOException {
        Path own = Files.createDirectory(directory.resolve(name.replace(' ', '-')));
        NodeAssignment seat = new NodeAssignment(number, ports, own);
        return new NodeProcess(candidate.title() + ", " + name + ",", launch, seat);
    }

    /** Waits until all members serve. */
    private void await() throws BenchmarkFailedException, InterruptedException {
        for (NodeProcess node : nodes) {
            node.awaitResponse(START);
        }
    }

    private static void openAll(NodeProcess node) throws BenchmarkFailedException, InterruptedException {
        for (ValueType type : ValueType.values()) {
            node.ask("open " + type, SHORT);
        }
    }

    /** Returns the client process, starting it on first use. */
    private NodeProcess client() throws BenchmarkFailedException, InterruptedException {
        NodeProcess known = client;
        if (known != null) {
            return known;
        }
        try {
            NodeProcess started = launch("client", members(), launcher.client(candidate));
            client = started;
            started.awaitResponse(START);
            openAll(started);
            return started;
        } catch (IOException e) {
            throw new BenchmarkFailedException(
                    "a client of " + candidate.title() + " cannot be started: " + e.getMessage());
        }
    }

    private static List<Integer> freePorts(int count) throws IOException {
        List<ServerSocket> sockets = new ArrayList<>();
        try {
            for (int i = 0; i < count; i++) {
                sockets.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
            }
            return sockets.stream().map(ServerSocket::getLocalPort).toList();
        } finally {
            for (ServerSocket socket : sockets) {
                socket.close();
            }
        }
    }

    SystemUnderTest candidate() {
        return candidate;
    }

    int members() {
        return nodes.size();
    }

    /** Fills the cache with values of this type and size, unless the previous fill was identical. */
    void fill(ValueType type, int valueBytes, long keys) throws BenchmarkFailedException, InterruptedException {
        String wanted = type + " " + valueBytes + " " + keys;
        if (!wanted.equals(filled.put(type, wanted))) {
            nodes.get(0).ask("fill " + wanted, FILL);
        }
    }

    /** Runs the task at the given place; {@link WorkloadLocation#ALL} runs it on all members concurrently. */
    WorkloadResult run(WorkloadLocation place, WorkloadSpec task)
            throws BenchmarkFailedException, InterruptedException {
        fill(task.type(), task.valueBytes(), task.keys());
        List<NodeProcess> chosen = place == WorkloadLocation.ALL ? nodes : List.of(node(place));
        for (NodeProcess node : chosen) {
            node.send("run " + task.toLine());
        }
        Histogram latencies = new Histogram(3);
        long operations = 0;
        long nanos = 0;
        int batch = 1;
        for (NodeProcess node : chosen) {
            WorkloadResult done = WorkloadResult.of(node.awaitResponse(SHORT.plusMillis(task.millis())));
            latencies.add(done.latencies());
            operations += done.operations();
            nanos = Math.max(nanos, done.nanos());
            batch = done.batch();
        }
        return new WorkloadResult(operations, nanos, batch, latencies);
    }

    /** Sends the command to one member at a time and returns the responses. */
    List<String> askInTurn(String command) throws BenchmarkFailedException, InterruptedException {
        List<String> answers = new ArrayList<>();
        for (NodeProcess node : nodes) {
            answers.add(node.ask(command, SHORT));
        }
        return answers;
    }

    /** Runs a command that takes about {@code time} on all members concurrently and returns the responses. */
    List<String> askAll(String command, Duration time) throws BenchmarkFailedException, InterruptedException {
        nodes.forEach(node -> node.send(command));
        List<String> answers = new ArrayList<>();
        for (NodeProcess node : nodes) {
            answers.add(node.awaitResponse(SHORT.plus(time)));
        }
        return answers;
    }

    private NodeProcess node(WorkloadLocation place) throws BenchmarkFailedException, InterruptedException {
        if (place == WorkloadLocation.ANY) {
            return nodes.get(0);
        }
        if (place == WorkloadLocation.CLIENT) {
            return client();
        }
        Role role = place == WorkloadLocation.LEADER ? Role.LEADER : Role.FOLLOWER;
        for (NodeProcess node : nodes) {
            if (node.ask("role", SHORT).equals(role.name())) {
                return node;
            }
        }
        throw new BenchmarkFailedException(
                candidate.title() + " has no " + role.name().toLowerCase(Locale.ROOT));
    }

    /** Returns the first member's used heap. */
    long usedHeap() throws BenchmarkFailedException, InterruptedException {
        return Long.parseLong(nodes.get(0).ask("heap", SHORT));
    }

    /** Returns the total JIT compilation time of all members. */
    long compiledMillis() throws BenchmarkFailedException, InterruptedException {
        long all = 0;
        for (NodeProcess node : nodes) {
            all += Long.parseLong(node.ask("compiled", SHORT));
        }
        return all;
    }

    /** Returns the GC pauses of all members since the previous call. */
    GcLog.Pauses pauses() throws BenchmarkFailedException, InterruptedException {
        GcLog.Pauses all = GcLog.Pauses.NONE;
        for (NodeProcess node : nodes) {
            all = all.and(GcLog.Pauses.of(node.ask("pauses", SHORT)));
        }
        return all;
    }

    private List<NodeProcess> all() {
        NodeProcess known = client;
        List<NodeProcess> all = new ArrayList<>();
        if (known != null) {
            all.add(known);
        }
        all.addAll(nodes);
        return all;
    }

    @Override
    public void close() {
        // Members are halted, and would leave their logs in shared memory.
        List<Path> temporary = nodes.stream()
                .flatMap(node -> LeftoverDirectories.ofMemoryMembers(node.pid()).stream())
                .toList();
        all().forEach(NodeProcess::close);
        temporary.stream().filter(Files::exists).forEach(LeftoverDirectories::delete);
        LeftoverDirectories.delete(directory);
        RUNNING.remove(this);
    }

    private void kill() {
        all().forEach(NodeProcess::kill);
        try {
            LeftoverDirectories.delete(directory);
        } catch (UncheckedIOException e) {
            // the measuring thread is deleting it concurrently; continue with the other clusters
        }
    }
}
