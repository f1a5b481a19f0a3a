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

/** The member processes of one system, and its clients if any. */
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
    private final List<NodeProcess> moreClients = new CopyOnWriteArrayList<>();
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
        return start(launcher, candidate, members, members, launcher.member(candidate, heap, arguments));
    }

    /** Starts the members and reserves ports so that {@link #grow} can extend the cluster to {@code most} members. */
    static ProcessCluster start(
            LaunchConfigFactory launcher, SystemUnderTest candidate, int members, int most, NodeProcess.Launch member)
            throws BenchmarkFailedException, InterruptedException {
        ProcessCluster cluster = launch(launcher, candidate, members, most, member);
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

    /** Starts standalone servers without waiting for them. */
    static ProcessCluster launchServers(LaunchConfigFactory launcher, SystemUnderTest candidate, int members)
            throws BenchmarkFailedException {
        return launchServers(launcher, candidate, members, launcher.server(candidate));
    }

    /** Like {@link #launchServers(Launcher, Candidate, int)}, with the given JVM configuration. */
    static ProcessCluster launchServers(
            LaunchConfigFactory launcher, SystemUnderTest candidate, int members, NodeProcess.Launch server)
            throws BenchmarkFailedException {
        return launch(launcher, candidate, members, members, server);
    }

    private static ProcessCluster launch(
            LaunchConfigFactory launcher, SystemUnderTest candidate, int members, int most, NodeProcess.Launch member)
            throws BenchmarkFailedException {
        try {
            ProcessCluster cluster = new ProcessCluster(
                    launcher, candidate, Files.createTempDirectory("concord-benchmarks-"), freePorts(2 * most));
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
        int members = ports.size() / 2;
        NodeAssignment seat =
                new NodeAssignment(number, ports.subList(0, members), ports.subList(members, ports.size()), own);
        return new NodeProcess(candidate.title() + ", " + name + ",", launch, seat);
    }

    /** Waits until all members serve. */
    void await() throws BenchmarkFailedException, InterruptedException {
        for (NodeProcess node : nodes) {
            node.awaitResponse(START);
        }
    }

    /** Kills a member, deletes its directory and starts it again; see {@link #awaitMember}. */
    void restartEmpty(int number, NodeProcess.Launch member) throws IOException {
        nodes.get(number).kill();
        LeftoverDirectories.delete(directory.resolve("member-" + number));
        nodes.set(number, launch("member " + number, number, member));
    }

    /** Waits until a restarted member serves. */
    void awaitMember(int number) throws BenchmarkFailedException, InterruptedException {
        nodes.get(number).awaitResponse(START);
    }

    /** Starts another member and waits until it serves. */
    void grow(NodeProcess.Launch member) throws BenchmarkFailedException, InterruptedException {
        try {
            NodeProcess started = launch("member " + members(), members(), member);
            nodes.add(started);
            started.awaitResponse(START);
            openAll(started);
        } catch (IOException e) {
            throw new BenchmarkFailedException(
                    "another member of " + candidate.title() + " cannot be started: " + e.getMessage());
        }
    }

    private static void openAll(NodeProcess node) throws BenchmarkFailedException, InterruptedException {
        for (ValueType type : ValueType.values()) {
            open(node, type);
        }
    }

    private static void open(NodeProcess node, ValueType type) throws BenchmarkFailedException, InterruptedException {
        node.ask("open " + type, SHORT);
    }

    /** Returns the client process, starting it on first use. */
    NodeProcess client() throws BenchmarkFailedException, InterruptedException {
        NodeProcess known = client;
        if (known != null) {
            return known;
        }
        try {
            NodeProcess started = launch("client", members(), launcher.client(candidate));
            client = started;
            started.awaitResponse(START);
            for (ValueType type : ValueType.values()) {
                open(started, type);
            }
            return started;
        } catch (IOException e) {
            throw new BenchmarkFailedException(
                    "a client of " + candidate.title() + " cannot be started: " + e.getMessage());
        }
    }

    /** Starts one more client, and opens the cache of strings there. */
    NodeProcess client(String name, NodeProcess.Launch launch) throws BenchmarkFailedException, InterruptedException {
        try {
            NodeProcess started = launch(name, members(), launch);
            moreClients.add(started);
            started.awaitResponse(START);
            open(started, ValueType.STRING);
            return started;
        } catch (IOException e) {
            throw new BenchmarkFailedException(
                    name + " of " + candidate.title() + " cannot be started: " + e.getMessage());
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

    /** Returns each member's loopback port. */
    List<Integer> ports() {
        return ports.subList(0, members());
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
        if (place == WorkloadLocation.NEWEST) {
            return nodes.get(nodes.size() - 1);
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

    /** Returns the cumulative resource usage of all members. */
    ResourceUsage usage() throws IOException {
        return ResourceUsage.of(nodes.stream().map(NodeProcess::pid).toList());
    }

    /** Returns the cumulative resource usage of all members and clients. */
    ResourceUsage usageWithClient() throws IOException {
        return ResourceUsage.of(all().stream().map(NodeProcess::pid).toList());
    }

    /** Returns the CPU time of all members. */
    long cpuNanos() {
        return nodes.stream().mapToLong(NodeProcess::cpuNanos).sum();
    }

    /** Returns the bytes that all members have written to storage. */
    long diskBytes() throws IOException {
        long bytes = 0;
        for (NodeProcess node : nodes) {
            bytes += ResourceUsage.diskBytes(node.pid());
        }
        return bytes;
    }

    private List<NodeProcess> all() {
        NodeProcess known = client;
        List<NodeProcess> all = new ArrayList<>(moreClients);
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
