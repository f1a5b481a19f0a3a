package io.concordcache.benchmarks;

import io.concordcache.benchmarks.member.Done;
import io.concordcache.benchmarks.member.GcLog;
import io.concordcache.benchmarks.member.Seat;
import io.concordcache.benchmarks.member.Subject.Role;
import io.concordcache.benchmarks.member.Task;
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

/** All members of one system, each a process, and a client if there is one. */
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

    /** As well, with more arguments for the JVM of each. */
    static Cluster start(Launcher launcher, Candidate candidate, int members, String heap, List<String> arguments)
            throws FailedException, InterruptedException {
        return start(launcher, candidate, members, members, launcher.member(candidate, heap, arguments));
    }

    /** As well, with places for so many members at most, which {@link #grow} can start. */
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

    /** Starts members that serve clients alone, and does not wait for them. */
    static Cluster launchServers(Launcher launcher, Candidate candidate, int members) throws FailedException {
        return launchServers(launcher, candidate, members, launcher.server(candidate));
    }

    /** As {@link #launchServers(Launcher, Candidate, int)}, with these JVMs. */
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

    /** Returns when all members serve. */
    void await() throws FailedException, InterruptedException {
        for (Node node : nodes) {
            node.answer(START);
        }
    }

    /** Kills a member, deletes its directory and starts it again; see {@link #awaitMember}. */
    void restartEmpty(int number, Node.Launch member) throws IOException {
        nodes.get(number).kill();
        Directories.delete(directory.resolve("member-" + number));
        nodes.set(number, launch("member " + number, number, member));
    }

    /** Returns when a member that was restarted serves. */
    void awaitMember(int number) throws FailedException, InterruptedException {
        nodes.get(number).answer(START);
    }

    /** Starts another member and waits until it serves. */
    void grow(Node.Launch member) throws FailedException, InterruptedException {
        try {
            Node started = launch("member " + members(), members(), member);
            nodes.add(started);
            started.answer(START);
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

    /** An application that is a client of the members. It starts when it is first asked for. */
    Node client() throws FailedException, InterruptedException {
        Node known = client;
        if (known != null) {
            return known;
        }
        try {
            Node started = launch("client", members(), launcher.client(candidate));
            client = started;
            started.answer(START);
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
            started.answer(START);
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

    /** At the loopback address, one for each member. */
    List<Integer> ports() {
        return ports.subList(0, members());
    }

    Candidate candidate() {
        return candidate;
    }

    int members() {
        return nodes.size();
    }

    /** Writes all keys that are not there yet with values of this type and size. */
    void fill(ValueType type, int valueBytes, long keys) throws FailedException, InterruptedException {
        String wanted = type + " " + valueBytes + " " + keys;
        if (!wanted.equals(filled.put(type, wanted))) {
            nodes.get(0).ask("fill " + wanted, FILL);
        }
    }

    /** Does the task, on all members at once for {@link Place#ALL}. */
    Done run(Place place, Task task) throws FailedException, InterruptedException {
        fill(task.type(), task.valueBytes(), task.keys());
        List<Node> chosen = place == Place.ALL ? nodes : List.of(node(place));
        for (Node node : chosen) {
            node.tell("run " + task.toLine());
        }
        Histogram latencies = new Histogram(3);
        long operations = 0;
        long nanos = 0;
        int batch = 1;
        for (Node node : chosen) {
            Done done = Done.of(node.answer(SHORT.plusMillis(task.millis())));
            latencies.add(done.latencies());
            operations += done.operations();
            nanos = Math.max(nanos, done.nanos());
            batch = done.batch();
        }
        return new Done(operations, nanos, batch, latencies);
    }

    /** The answers of all members, each of which is asked when the one before has answered. */
    List<String> askInTurn(String command) throws FailedException, InterruptedException {
        List<String> answers = new ArrayList<>();
        for (Node node : nodes) {
            answers.add(node.ask(command, SHORT));
        }
        return answers;
    }

    /** The answers of all members to a command that they run together, for about this time. */
    List<String> askAll(String command, Duration time) throws FailedException, InterruptedException {
        nodes.forEach(node -> node.tell(command));
        List<String> answers = new ArrayList<>();
        for (Node node : nodes) {
            answers.add(node.answer(SHORT.plus(time)));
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

    /** The heap in use of the first member. */
    long usedHeap() throws FailedException, InterruptedException {
        return Long.parseLong(nodes.get(0).ask("heap", SHORT));
    }

    /** How long the compilers of all members have worked so far. */
    long compiledMillis() throws FailedException, InterruptedException {
        long all = 0;
        for (Node node : nodes) {
            all += Long.parseLong(node.ask("compiled", SHORT));
        }
        return all;
    }

    /** The pauses of all members since they were last asked for. */
    GcLog.Pauses pauses() throws FailedException, InterruptedException {
        GcLog.Pauses all = GcLog.Pauses.NONE;
        for (Node node : nodes) {
            all = all.and(GcLog.Pauses.of(node.ask("pauses", SHORT)));
        }
        return all;
    }

    /** What all members have used so far. */
    Usage usage() throws IOException {
        return Usage.of(nodes.stream().map(Node::pid).toList());
    }

    /** What all members and the client have used so far. */
    Usage usageWithClient() throws IOException {
        return Usage.of(all().stream().map(Node::pid).toList());
    }

    /** Bytes that all members have written to storage so far. */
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
            // whoever measured here deletes it at the same time; other clusters have to end, too
        }
    }
}
