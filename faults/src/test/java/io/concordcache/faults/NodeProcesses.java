package io.concordcache.faults;

import io.concordcache.raft.cluster.Child;
import io.concordcache.raft.cluster.Commands;
import io.concordcache.raft.cluster.Network;
import io.concordcache.raft.cluster.Skew;
import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs members m1, m2, … and clients c1, c2, … as processes, each on a host of a {@link Network}. Closing it kills
 * them. A replaced member keeps its name here, but gets a new id in the cluster.
 */
final class NodeProcesses implements AutoCloseable {
    static final long START_SECONDS = 120;

    private static final long STATUS_SECONDS = 5;

    /** As {@code bin/concord server} sets it. */
    private static final Map<String, String> ALLOCATOR =
            Map.of("MALLOC_ARENA_MAX", "2", "MALLOC_MMAP_THRESHOLD_", "131072");

    private static final String DISK_SIZE = "size=512m";
    private static final String DISK = "concord-faults-";

    private final Path directory;
    private final Path journals;
    private final Path logs;
    private final int members;
    private final int clients;
    private final int others;
    private final long seed;
    private final Canary canary;
    private final long baseNanos;
    private final Network network;
    private final Path skew;
    private final Path agent;
    private final Path library;
    private final Map<String, Running> running = new ConcurrentHashMap<>();
    private final Map<String, Integer> replaced = new ConcurrentHashMap<>();
    /** For processes that do not run the classes under test. */
    private final Map<String, String> classPaths = new ConcurrentHashMap<>();

    private final Map<String, Map<String, String>> settings = new ConcurrentHashMap<>();

    private final AtomicInteger incarnations = new AtomicInteger();
    /** The offset of all wall clocks, in milliseconds. */
    private volatile long aheadMillis;

    private volatile int heapMegabytes = 160;
    private volatile boolean touchesHeap;
    private volatile boolean comeAndGo;
    /** The members of each Raft group, the home shard first. */
    private volatile List<List<String>> shards;

    /** @param others the number of spare hosts for other processes */
    NodeProcesses(
            Path directory, Path logs, int members, int clients, int others, long seed, Canary canary, long baseNanos)
            throws IOException {
        this.directory = directory;
        this.journals = Files.createDirectories(directory.resolve("journals"));
        this.logs = Files.createDirectories(logs);
        this.members = members;
        this.shards = List.of(members());
        this.clients = clients;
        this.others = others;
        this.seed = seed;
        this.canary = canary;
        this.baseNanos = baseNanos;
        this.skew = Skew.agent(Skew.class, directory);
        this.agent = Skew.agent(Canary.Agent.class, directory);
        this.library = FailingDisk.library(directory);
        Files.writeString(
                directory.resolve("logging.properties"),
                "handlers=java.util.logging.ConsoleHandler\n.level=WARNING\nio.concordcache.level=INFO\n"
                        + "java.util.logging.ConsoleHandler.level=ALL\n"
                        + "java.util.logging.SimpleFormatter.format=%1$tT.%1$tL %4$s %3$s %5$s%6$s%n\n");
        unmountLeftovers();
        this.network = new Network(members + clients + others);
        for (String id : members()) {
            Files.createDirectories(disk(id));
            failingDisk(id).heal();
        }
        Commands.run(
                "mount",
                "-t",
                "tmpfs",
                "-o",
                DISK_SIZE,
                DISK + ProcessHandle.current().pid(),
                disk(smallDisk()).toString());
    }

    private static void unmountLeftovers() throws IOException {
        for (String line : Files.readAllLines(Path.of("/proc/mounts"))) {
            String[] words = line.split(" ");
            if (words[0].startsWith(DISK)
                    && ProcessHandle.of(Long.parseLong(words[0].substring(DISK.length())))
                            .isEmpty()) {
                Commands.run("umount", words[1]);
            }
        }
    }

    List<String> members() {
        return IntStream.rangeClosed(1, members).mapToObj(i -> "m" + i).toList();
    }

    List<String> clients() {
        return IntStream.rangeClosed(1, clients).mapToObj(i -> "c" + i).toList();
    }

    List<String> all() {
        return Stream.concat(members().stream(), clients().stream()).toList();
    }

    List<String> membersBut(String id) {
        return members().stream().filter(other -> !other.equals(id)).toList();
    }

    /** Makes the last members separate Raft groups of these sizes. Call before the first start. */
    void splitIntoShards(List<Integer> addedSizes) {
        int from = members - addedSizes.stream().mapToInt(size -> size).sum();
        List<List<String>> groups = new ArrayList<>(List.of(members().subList(0, from)));
        for (int size : addedSizes) {
            groups.add(members().subList(from, from + size));
            from += size;
        }
        shards = List.copyOf(groups);
    }

    /** Returns the members of each Raft group, the home shard first. */
    List<List<String>> shards() {
        return shards;
    }

    /** Returns the members of a member's Raft group; for a client, those of the home shard. */
    List<String> shardOf(String id) {
        return shards.stream().filter(shard -> shard.contains(id)).findFirst().orElse(shards.get(0));
    }

    /** Returns the member that has a small, dedicated file system. */
    String smallDisk() {
        return "m" + members;
    }

    Path disk(String id) {
        return directory.resolve(id);
    }

    Path data(String id) {
        return disk(id).resolve("data");
    }

    /** Returns the control for a member's disk faults. */
    FailingDisk failingDisk(String id) {
        return new FailingDisk(directory.resolve(id + ".disk"));
    }

    Path directory() {
        return directory;
    }

    Path journals() {
        return journals;
    }

    Network network() {
        return network;
    }

    /** Returns a process's host number. */
    int host(String id) {
        int number = Integer.parseInt(id.substring(1));
        return id.startsWith("c") ? members + number : number;
    }

    /** Returns all host numbers. */
    List<Integer> hosts() {
        return IntStream.rangeClosed(1, members + clients + others).boxed().toList();
    }

    /** Returns the numbers of the spare hosts. */
    List<Integer> otherHosts() {
        return hosts().subList(members + clients, hosts().size());
    }

    /** Returns the member's current identity in the cluster. */
    Member member(String id) {
        Member first = network.member(host(id));
        int times = replaced.getOrDefault(id, 0);
        return times == 0 ? first : new Member(id + "r" + times, first.host(), first.port());
    }

    /** Gives the member a new id in the cluster. */
    void renew(String id) {
        replaced.merge(id, 1, Integer::sum);
    }

    /** Sets the class path for later starts; null selects the classes under test. */
    void setClassPath(String id, @Nullable String classPath) {
        if (classPath == null) {
            classPaths.remove(id);
        } else {
            classPaths.put(id, classPath);
        }
    }

    /** Sets a process's setting for later starts. */
    void set(String id, String setting, String value) {
        settings.computeIfAbsent(id, unused -> new ConcurrentHashMap<>()).put(setting, value);
    }

    /** Enables dynamic membership. Call before the first start. */
    void enableDynamicMembership() {
        comeAndGo = true;
        members().forEach(id -> set(id, "members.voters", "3"));
    }

    boolean hasDynamicMembership() {
        return comeAndGo;
    }

    /** Sets the heap size for later starts. */
    void heap(int megabytes) {
        heapMegabytes = megabytes;
    }

    /** Pre-touches the heap on later starts, so that RSS shows only off-heap growth. */
    void touchHeap() {
        touchesHeap = true;
    }

    long aheadMillis() {
        return aheadMillis;
    }

    void aheadMillis(long millis) {
        aheadMillis = millis;
    }

    // Processes

    /** A process and the prefix of its workers' names. */
    private record Running(String session, Child process) {}

    /** Starts a process; the result is {@code up}, {@code refused …} or {@code ended}. */
    CompletableFuture<String> start(String id, String role) {
        String session = id + "_" + incarnations.incrementAndGet();
        List<Member> list = shardOf(id).stream().map(this::member).toList();
        NodeMain.Arguments arguments = new NodeMain.Arguments(
                role,
                id.startsWith("m") ? member(id).id() : id,
                session,
                list,
                data(id),
                journals,
                baseNanos,
                shards.size() > 1 ? clients : members + clients,
                seed,
                settings.getOrDefault(id, Map.of()));
        List<String> command = new ArrayList<>(network.in(host(id)));
        command.addAll(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-D" + NodeMain.SHARDED + "=" + (shards.size() > 1),
                "-Xms" + heapMegabytes + "m",
                "-Xmx" + heapMegabytes + "m",
                touchesHeap ? "-XX:+AlwaysPreTouch" : "-XX:-AlwaysPreTouch",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Xshare:auto",
                "-Djava.util.logging.config.file=" + directory.resolve("logging.properties"),
                "-javaagent:" + skew + "=" + aheadMillis,
                "-javaagent:" + agent + "=" + canary.name().toLowerCase(Locale.ROOT),
                "-cp",
                classPaths.getOrDefault(id, System.getProperty("java.class.path")),
                NodeMain.class.getName()));
        command.addAll(arguments.words());
        Map<String, String> environment = new TreeMap<>(ALLOCATOR);
        if (id.startsWith("m")) {
            environment.putAll(failingDisk(id).environment(library, data(id)));
        }
        Child process = Child.start(command, logs.resolve(id + ".log"), environment);
        running.put(id, new Running(session, process));
        return process.first(START_SECONDS);
    }

    CompletableFuture<String> start(String id) {
        return start(id, id.startsWith("m") ? "member" : "client");
    }

    /** Returns the prefix of a process's worker names, which changes with each start. */
    String session(String id) {
        return running.get(id).session;
    }

    List<String> sessions() {
        return running.values().stream().map(node -> node.session).toList();
    }

    boolean isAlive(String id) {
        Running node = running.get(id);
        return node != null && node.process.isAlive();
    }

    CompletableFuture<String> begin(String id, String command) {
        return running.get(id).process.begin(command);
    }

    /** Sends a command and returns the response, or {@code late} on timeout. */
    String ask(String id, String command) {
        return running.get(id).process.ask(command);
    }

    void signal(String id, String signal) {
        running.get(id).process.signal(signal);
    }

    /** Shuts a process down gracefully. */
    void end(String id) {
        running.get(id).process.end();
    }

    void kill(String id) {
        running.get(id).process.kill();
    }

    /** Kills all processes at once; their journals remain. */
    void killAll() {
        Child.killAll(running.values().stream().map(Running::process).toList());
    }

    /** A leader as reported by a process. */
    record Leader(String id, long term) {}

    /** Returns the leader of the highest term that any process knows, or null. */
    @Nullable
    Leader leader() {
        return leaderKnownTo(
                Stream.concat(shards.get(0).stream(), clients().stream()).toList());
    }

    /** Returns the leader of the highest term that these processes of one Raft group know, or null. */
    @Nullable
    Leader leaderKnownTo(List<String> ids) {
        Map<String, CompletableFuture<String>> asked = new TreeMap<>();
        for (String id : ids) {
            if (isAlive(id)) {
                asked.put(id, begin(id, "status"));
            }
        }
        return asked.values().stream()
                .map(answer -> Child.await(answer, STATUS_SECONDS))
                .map(this::leader)
                .filter(leader -> leader != null)
                .max(Comparator.comparingLong(Leader::term))
                .orElse(null);
    }

    private @Nullable Leader leader(String status) {
        String[] words = status.split(" ");
        return members().stream()
                .filter(id -> member(id).id().equals(Member.nameOf(words[0])))
                .map(id -> new Leader(id, Long.parseLong(words[1])))
                .findFirst()
                .orElse(null);
    }

    /** Returns the number of member log lines that contain this text. */
    int logged(String what) throws IOException {
        int times = 0;
        for (String id : members()) {
            Path log = logs.resolve(id + ".log");
            if (Files.exists(log)) {
                try (Stream<String> lines = Files.lines(log, StandardCharsets.ISO_8859_1)) {
                    times += (int) lines.filter(line -> line.contains(what)).count();
                }
            }
        }
        return times;
    }

    @Override
    public void close() {
        killAll();
        network.close();
        Commands.run("umount", disk(smallDisk()).toString());
    }
}
