package io.concordcache.benchmarks;

import io.concordcache.benchmarks.member.GcLog;
import io.concordcache.benchmarks.member.Seat;
import io.concordcache.benchmarks.member.Subject.Role;
import io.concordcache.benchmarks.member.Task;
import io.concordcache.benchmarks.member.TaskResult;
import io.concordcache.benchmarks.member.ValueType;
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
final class Cluster implements AutoCloseable {
    private static final Duration START = Duration.ofMinutes(2);
    private static final Duration SHORT = Duration.ofMinutes(1);
    private static final Duration FILL = Duration.ofMinutes(10);

    private static final Set<Cluster> RUNNING = ConcurrentHashMap.newKeySet();

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> RUNNING.forEach(Cluster::kill)));
    }

    private final Launcher launcher;
    private final Candidate candidate;
    private final Path directory;
    private final List<Integer> ports;
    private final List<Node> nodes = new CopyOnWriteArrayList<>();
    private volatile @Nullable Node client;
    private final List<Node> moreClients = new CopyOnWriteArrayList<>();
    private final Map<ValueType, String> filled = new EnumMap<>(ValueType.class);

    private Cluster(Launcher launcher, Candidate candidate, Path directory, List<Integer> ports) {
        this.launcher = launcher;
        this.candidate = candidate;
        this.directory = directory;
        this.ports = ports;
    }

    /** Starts the members and opens the caches. */
    static Cluster start(Launcher launcher, Candidate candidate, int members, String heap)
            throws FailedException, InterruptedException {
        return start(launcher, candidate, members, heap, List.of());
    }

    /** Starts the members with additional JVM arguments. */
    static Cluster start(Launcher launcher, Candidate candidate, int members, String heap, List<String> arguments)
            throws FailedException, InterruptedException {
        return start(launcher, candidate, members, members, launcher.member(candidate, heap, arguments));
    }

    /** Starts the members and reserves ports so that {@link #grow} can extend the cluster to {@code most} members. */
    static Cluster start(Launcher launcher, Candidate candidate, int members, int most, Node.Launch member)
            throws FailedException, InterruptedException {
        Cluster cluster = launch(launcher, candidate, members, most, member);
        try {
            cluster.await();
            for (Node node : cluster.nodes) {
                openAll(node);
            }
            return cluster;
        } catch (FailedException | InterruptedException e) {
            cluster.close();
            throw e;
        }
    }

    /** Starts standalone servers without waiting for them. */
    static Cluster launchServers(Launcher launcher, Candidate candidate, int members) throws FailedException {
        return launchServers(launcher, candidate, members, launcher.server(candidate));
    }

    /** Like {@link #launchServers(Launcher, Candidate, int)}, with the given JVM configuration. */
    static Cluster launchServers(Launcher launcher, Candidate candidate, int members, Node.Launch server)
            throws FailedException {
        return launch(launcher, candidate, members, members, server);
    }

    private static Cluster launch(Launcher launcher, Candidate candidate, int members, int most, Node.Launch member)
            throws FailedException {
        try {
            Cluster cluster = new Cluster(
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
            throw new FailedException(candidate.title() + " cannot be started: " + e.getMessage());
        }
    }

    private Node launch(String name, int number, Node.Launch launch) throws IOException {
        Path own = Files.createDirectory(directory.resolve(name.replace(' ', '-')));
        int members = ports.size() / 2;
        Seat seat = new Seat(number, ports.subList(0, members), ports.subList(members, ports.size()), own);
        return new Node(candidate.title() + ", " + name + ",", launch, seat);
    }

    /** Waits until all members serve. */
    void await() throws FailedException, InterruptedException {
        for (Node node : nodes) {
            node.awaitResponse(START);
        }
    }

    /** Kills a member, deletes its directory and starts it again; see {@link #awaitMember}. */
    void restartEmpty(int number, Node.Launch member) throws IOException {
        nodes.get(number).kill();
        Directories.delete(directory.resolve("member-" + number));
        nodes.set(number, launch("member " + number, number, member));
    }

    /** Waits until a restarted member serves. */
    void awaitMember(int number) throws FailedException, InterruptedException {
        nodes.get(number).awaitResponse(START);
    }

    /** Starts another member and waits until it serves. */
    void grow(Node.Launch member) throws FailedException, InterruptedException {
        try {
            Node started = launch("member " + members(), members(), member);
            nodes.add(started);
            started.awaitResponse(START);
            openAll(started);
        } catch (IOException e) {
            throw new FailedException(
                    "another member of " + candidate.title() + " cannot be started: " + e.getMessage());
        }
    }

    private static void openAll(Node node) throws FailedException, InterruptedException {
        for (ValueType type : ValueType.values()) {
            open(node, type);
        }
    }

    private static void open(Node node, ValueType type) throws FailedException, InterruptedException {
        node.ask("open " + type, SHORT);
    }

    /** Returns the client process, starting it on first use. */
    Node client() throws FailedException, InterruptedException {
        Node known = client;
        if (known != null) {
            return known;
        }
        try {
            Node started = launch("client", members(), launcher.client(candidate));
            client = started;
            started.awaitResponse(START);
            for (ValueType type : ValueType.values()) {
                open(started, type);
            }
            return started;
        } catch (IOException e) {
            throw new FailedException("a client of " + candidate.title() + " cannot be started: " + e.getMessage());
        }
    }

    /** Starts one more client, and opens the cache of strings there. */
    Node client(String name, Node.Launch launch) throws FailedException, InterruptedException {
        try {
            Node started = launch(name, members(), launch);
            moreClients.add(started);
            started.awaitResponse(START);
            open(started, ValueType.STRING);
            return started;
        } catch (IOException e) {
            throw new FailedException(name + " of " + candidate.title() + " cannot be started: " + e.getMessage());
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

    Candidate candidate() {
        return candidate;
    }

    int members() {
        return nodes.size();
    }

    /** Fills the cache with values of this type and size, unless the previous fill was identical. */
    void fill(ValueType type, int valueBytes, long keys) throws FailedException, InterruptedException {
        String wanted = type + " " + valueBytes + " " + keys;
        if (!wanted.equals(filled.put(type, wanted))) {
            nodes.get(0).ask("fill " + wanted, FILL);
        }
    }

    /** Runs the task at the given place; {@link Place#ALL} runs it on all members concurrently. */
    TaskResult run(Place place, Task task) throws FailedException, InterruptedException {
        fill(task.type(), task.valueBytes(), task.keys());
        List<Node> chosen = place == Place.ALL ? nodes : List.of(node(place));
        for (Node node : chosen) {
            node.send("run " + task.toLine());
        }
        Histogram latencies = new Histogram(3);
        long operations = 0;
        long nanos = 0;
        int batch = 1;
        for (Node node : chosen) {
            TaskResult done = TaskResult.of(node.awaitResponse(SHORT.plusMillis(task.millis())));
            latencies.add(done.latencies());
            operations += done.operations();
            nanos = Math.max(nanos, done.nanos());
            batch = done.batch();
        }
        return new TaskResult(operations, nanos, batch, latencies);
    }

    /** Sends the command to one member at a time and returns the responses. */
    List<String> askInTurn(String command) throws FailedException, InterruptedException {
        List<String> answers = new ArrayList<>();
        for (Node node : nodes) {
            answers.add(node.ask(command, SHORT));
        }
        return answers;
    }

    /** Runs a command that takes about {@code time} on all members concurrently and returns the responses. */
    List<String> askAll(String command, Duration time) throws FailedException, InterruptedException {
        nodes.forEach(node -> node.send(command));
        List<String> answers = new ArrayList<>();
        for (Node node : nodes) {
            answers.add(node.awaitResponse(SHORT.plus(time)));
        }
        return answers;
    }

    private Node node(Place place) throws FailedException, InterruptedException {
        if (place == Place.ANY) {
            return nodes.get(0);
        }
        if (place == Place.NEWEST) {
            return nodes.get(nodes.size() - 1);
        }
        if (place == Place.CLIENT) {
            return client();
        }
        Role role = place == Place.LEADER ? Role.LEADER : Role.FOLLOWER;
        for (Node node : nodes) {
            if (node.ask("role", SHORT).equals(role.name())) {
                return node;
            }
        }
        throw new FailedException(candidate.title() + " has no " + role.name().toLowerCase(Locale.ROOT));
    }

    /** Returns the first member's used heap. */
    long usedHeap() throws FailedException, InterruptedException {
        return Long.parseLong(nodes.get(0).ask("heap", SHORT));
    }

    /** Returns the total JIT compilation time of all members. */
    long compiledMillis() throws FailedException, InterruptedException {
        long all = 0;
        for (Node node : nodes) {
            all += Long.parseLong(node.ask("compiled", SHORT));
        }
        return all;
    }

    /** Returns the GC pauses of all members since the previous call. */
    GcLog.Pauses pauses() throws FailedException, InterruptedException {
        GcLog.Pauses all = GcLog.Pauses.NONE;
        for (Node node : nodes) {
            all = all.and(GcLog.Pauses.of(node.ask("pauses", SHORT)));
        }
        return all;
    }

    /** Returns the cumulative resource usage of all members. */
    Usage usage() throws IOException {
        return Usage.of(nodes.stream().map(Node::pid).toList());
    }

    /** Returns the cumulative resource usage of all members and clients. */
    Usage usageWithClient() throws IOException {
        return Usage.of(all().stream().map(Node::pid).toList());
    }

    /** Returns the bytes that all members have written to storage. */
    long diskBytes() throws IOException {
        long bytes = 0;
        for (Node node : nodes) {
            bytes += Usage.diskBytes(node.pid());
        }
        return bytes;
    }

    private List<Node> all() {
        Node known = client;
        List<Node> all = new ArrayList<>(moreClients);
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
                .flatMap(node -> Directories.ofMemoryMembers(node.pid()).stream())
                .toList();
        all().forEach(Node::close);
        temporary.stream().filter(Files::exists).forEach(Directories::delete);
        Directories.delete(directory);
        RUNNING.remove(this);
    }

    private void kill() {
        all().forEach(Node::kill);
        try {
            Directories.delete(directory);
        } catch (UncheckedIOException e) {
            // the measuring thread is deleting it concurrently; continue with the other clusters
        }
    }
}
