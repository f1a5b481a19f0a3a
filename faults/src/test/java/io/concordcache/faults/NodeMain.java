package io.concordcache.faults;

import io.concordcache.faults.loads.StaleLoadApplication;
import io.concordcache.jcache.ConcordCache;
import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.raft.client.ClientInternals;
import io.concordcache.raft.cluster.Child;
import io.concordcache.raft.cluster.Skew;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.ExpiryRule;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ClusterStatus;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.definition.Definitions;
import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.cache.CacheException;
import javax.cache.CacheManager;
import javax.cache.Caching;
import org.jspecify.annotations.Nullable;

/**
 * A member or client process that executes commands as a {@link Child}. {@link RollingUpgradeRun} also starts the previous release's
 * version of this class, with the same arguments, commands and journal format.
 */
final class NodeMain {
    /** The system property that says whether the cluster has several shards. */
    static final String SHARDED = "faults.sharded";

    /** High enough that both clients stay on the same keys for a generation, so that slots move while their keys are in use. */
    private static final int OPERATIONS_PER_PARTITIONED_KEY = 20_000;

    private static final String SNAPSHOT_ENTRIES = "400"; // so that a lagging member needs a snapshot
    private static final String OPERATION_TIMEOUT = "2s";
    private static final int JOIN_MILLIS = 10_000;
    private static final int GROWN_AT_ONCE = 2_000;

    /**
     * The command-line arguments of a process.
     *
     * @param role member, join or client
     * @param session the prefix of its workers' names, unique for each start
     * @param directory for a member's log and snapshots
     * @param processes the number of processes that share the keys
     * @param settings additional settings
     */
    record Arguments(
            String role,
            String id,
            String session,
            List<Member> members,
            Path directory,
            Path journals,
            long baseNanos,
            int processes,
            long seed,
            Map<String, String> settings) {
        List<String> words() {
            return List.of(
                    role,
                    id,
                    session,
                    members.stream().map(Member::toString).collect(Collectors.joining(",")),
                    directory.toString(),
                    journals.toString(),
                    String.valueOf(baseNanos),
                    String.valueOf(processes),
                    String.valueOf(seed),
                    settings.entrySet().stream().map(Map.Entry::toString).collect(Collectors.joining(",")));
        }

        static Arguments parse(String... words) {
            return new Arguments(
                    words[0],
                    words[1],
                    words[2],
                    Arrays.stream(words[3].split(",")).map(Member::parse).toList(),
                    Path.of(words[4]),
                    Path.of(words[5]),
                    Long.parseLong(words[6]),
                    Integer.parseInt(words[7]),
                    Long.parseLong(words[8]),
                    Arrays.stream(words[9].split(","))
                            .filter(each -> !each.isEmpty())
                            .map(each -> each.split("="))
                            .collect(Collectors.toMap(each -> each[0], each -> each[1])));
        }
    }

    private final Arguments arguments;
    private final CacheManager manager;
    private final CacheStore store;
    private final ObservedCaches caches;
    private final KeySelector keys;
    private final @Nullable ShardCommands shards;
    /** Numbers the one-off workers. */
    private final AtomicInteger singles = new AtomicInteger();

    /** Numbers the other workers. Written values include the number, so it is never reused. */
    private final AtomicInteger started = new AtomicInteger();

    private final Map<String, Long> unwatched = new ConcurrentHashMap<>();
    private final List<Worker> workers = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();

    private NodeMain(Arguments arguments, CacheManager manager) {
        this.arguments = arguments;
        this.manager = manager;
        boolean sharded = Boolean.getBoolean(SHARDED);
        this.caches = new ObservedCaches(manager, sharded);
        this.store = caches.store();
        this.keys = sharded
                ? new KeySelector(arguments.baseNanos, arguments.processes, OPERATIONS_PER_PARTITIONED_KEY)
                : new KeySelector(arguments.baseNanos, arguments.processes);
        this.shards = sharded
                ? new ShardCommands(store, arguments.journals.resolve(arguments.session + MoveRecorder.SUFFIX))
                : null;
    }

    public static void main(String[] args) throws IOException {
        Arguments arguments = Arguments.parse(args);
        CacheManager manager;
        try {
            manager = open(arguments);
        } catch (CacheException e) {
            Child.refuse(e.getMessage());
            return;
        }
        NodeMain node = new NodeMain(arguments, manager);
        ScheduledExecutorService listener = Executors.newSingleThreadScheduledExecutor();
        var _ = listener.scheduleWithFixedDelay(node::noteListeners, 500, 500, TimeUnit.MILLISECONDS);
        Child.answer(node::answer);
        manager.close();
        System.exit(0);
    }

    private static CacheManager open(Arguments a) {
        Properties properties = new Properties();
        properties.put("operation-timeout", OPERATION_TIMEOUT);
        String uri = "concord:local";
        if (a.role.equals("client")) {
            uri = "concord://" + a.members.stream().map(Member::address).collect(Collectors.joining(","));
        } else {
            properties.put("members", a.members.stream().map(Member::toString).collect(Collectors.joining(",")));
            properties.put("member", a.id);
            properties.put("join", String.valueOf(a.role.equals("join")));
            properties.put("durability", "disk");
            properties.put("directory", a.directory.toString());
            properties.put("plaintext", "allowed"); // the network is isolated
            properties.put("snapshot.entries", SNAPSHOT_ENTRIES);
        }
        properties.putAll(a.settings);
        return Caching.getCachingProvider(ConcordCachingProvider.class.getName())
                .getCacheManager(URI.create(uri), NodeMain.class.getClassLoader(), properties);
    }

    private String answer(String[] words) {
        try {
            return switch (words[1]) {
                case "load" ->
                    load(
                            Integer.parseInt(words[2]),
                            Long.parseLong(words[3]),
                            words.length > 4 ? OperationMix.Profile.valueOf(words[4]) : OperationMix.Profile.ORDINARY);
                case "application" -> application(words[2], Path.of(words[3]));
                case "stop" -> stop();
                case "idle" -> setIdle(Boolean.parseBoolean(words[2]));
                case "server" -> ClientInternals.server(store).address();
                case "lapsed-leases" -> "ok " + ClientInternals.lapsedLeases(store);
                case "write-warm" ->
                    single(caller -> caller.writeWarm(
                            Long.parseLong(words[2]), Integer.parseInt(words[3]), Integer.parseInt(words[4])));
                case "read-warm" ->
                    single(caller -> caller.readWarm(Long.parseLong(words[2]), Integer.parseInt(words[3])));
                case "probe" -> probe();
                case "status" -> status();
                case "cluster-id" -> "id " + store.admin().status().id();
                case "feature-level" -> "level " + store.admin().status().featureLevel();
                case "late-load" -> lateLoad();
                case "members" ->
                    "members "
                            + store.admin().status().members().stream()
                                    .map(each -> each.member().id())
                                    .collect(Collectors.joining(","));
                case "transfer" -> {
                    store.admin().transferLeadership(words[2]);
                    yield "ok";
                }
                case "add" -> {
                    store.admin().addMember(Member.parse(words[2]));
                    yield "ok";
                }
                case "remove" -> {
                    store.admin().removeMember(words[2]);
                    yield "ok";
                }
                case "recover" -> {
                    store.admin().recover();
                    yield "ok";
                }
                case "clock" -> {
                    Skew.set(Long.parseLong(words[2]));
                    yield "ok";
                }
                case "alter" -> alter(words[2], Long.parseLong(words[3]));
                case "destroy" -> destroy(words[2]);
                case "fill" -> fill(Integer.parseInt(words[2]), Integer.parseInt(words[3]));
                case "burst" -> burst(Integer.parseInt(words[2]), Integer.parseInt(words[3]));
                case "grow" -> grow(words[2], Integer.parseInt(words[3]), Integer.parseInt(words[4]));
                case "recall" -> single(caller -> caller.readWrittenSince(Long.parseLong(words[2])));
                case "read" ->
                    single(caller -> caller.read(
                            Long.parseLong(words[2]), Integer.parseInt(words[3]), Integer.parseInt(words[4])));
                case "large" ->
                    single(caller -> caller.writeLarge(Integer.parseInt(words[2]), Integer.parseInt(words[3])));
                case "snapshot" -> {
                    store.admin().snapshot(words[2]);
                    yield "ok";
                }
                case "hash" -> hash();
                case "heard" -> heard();
                case "sample" -> sample();
                case "threads" -> threads();
                default -> shards == null ? "unknown command " + words[1] : shards.answer(words);
            };
        } catch (StoreException | CacheException e) {
            return "failed " + e.getMessage().replace('\n', ' ');
        } catch (RuntimeException e) {
            return "broken " + e.toString().replace('\n', ' ');
        }
    }

    private Worker worker(String session, long pauseNanos, OperationMix.Profile profile) {
        Worker.Context place =
                new Worker.Context(caches, keys, arguments.role.equals("client"), arguments.journals, pauseNanos);
        return new Worker(
                session, place, new OperationMix(arguments.seed + session.hashCode(), profile, started.get()));
    }

    /** Runs a task on a one-off worker. */
    private String single(Function<Worker, String> task) {
        Worker worker = worker(arguments.session + "t" + singles.incrementAndGet(), 0, OperationMix.Profile.ORDINARY);
        try {
            return task.apply(worker);
        } finally {
            worker.close();
        }
    }

    private synchronized String load(int count, long pauseNanos, OperationMix.Profile profile) {
        for (int i = 1; i <= count; i++) {
            String session = arguments.session + "w" + started.incrementAndGet();
            Worker worker = worker(session, pauseNanos, profile);
            Thread thread = new Thread(worker, session);
            workers.add(worker);
            threads.add(thread);
            thread.start();
        }
        return "ok";
    }

    private String application(String database, Path ledger) {
        try {
            StaleLoadApplication.start(manager, database, ledger);
            return "ok";
        } catch (SQLException e) {
            return "failed " + e.getMessage().replace('\n', ' ');
        }
    }

    private synchronized String setIdle(boolean idle) {
        workers.forEach(worker -> worker.setIdle(idle));
        return "ok";
    }

    private synchronized String stop() {
        workers.forEach(Worker::end);
        for (Thread thread : threads) {
            try {
                thread.join(JOIN_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            if (thread.isAlive()) {
                return "failed: " + thread.getName() + " hangs in " + Arrays.toString(thread.getStackTrace());
            }
        }
        workers.clear();
        threads.clear();
        return "ok";
    }

    /** Performs a linearizable read; the cache need not exist. */
    private String probe() {
        var _ = store.cache("probe");
        if (shards != null) {
            shards.probe();
        }
        return "ok";
    }

    private String status() {
        ClusterStatus status = store.admin().status();
        return status.leader() + " " + status.term();
    }

    /** Loads a key that is removed meanwhile, and one that is not: {@code refused} if only the latter is stored. */
    private String lateLoad() {
        ConcordCache<String, String> cache = (ConcordCache<String, String>) caches.jcache("late-load");
        String removed = arguments.session + "k" + singles.incrementAndGet();
        String untouched = removed + "u";
        var _ = cache.get(removed, key -> {
            cache.remove(key);
            return "stale";
        });
        var _ = cache.get(untouched, key -> "current");
        if (!cache.containsKey(untouched)) {
            return "failed to store an undisturbed load";
        }
        return cache.containsKey(removed) ? "stored" : "refused";
    }

    /** Grows the log while keeping the state small. */
    private String fill(int count, int size) {
        long cache = caches.id("fill");
        Bytes value = Worker.bytes("x".repeat(size));
        for (int i = 0; i < count; i++) {
            var _ = store.execute(new Command.Write(
                    cache, Worker.bytes("key" + i % 4), Condition.ANY, new Mutation.Put(value, Expiry.ETERNAL)));
        }
        return "ok";
    }

    /** Writes this many values in one log entry. */
    private String burst(int count, int size) {
        var _ = putAll(unwatched("burst"), 0, count, size);
        return "ok";
    }

    /** Fills a separate cache, so that snapshots are slow. */
    private String grow(String cache, int count, int size) {
        long id = unwatched(cache);
        for (int from = 0; from < count; from += GROWN_AT_ONCE) {
            var _ = putAll(id, from, GROWN_AT_ONCE, size);
        }
        return "ok";
    }

    /** Returns the id of a filler cache without a listener, creating it on first use. */
    private long unwatched(String cache) {
        return unwatched.computeIfAbsent(cache, name -> {
            Outcome created = store.execute(new ControlCommand.CreateCache(CacheDefinition.named(name)));
            return created.held() ? created.afterVersion() : created.beforeVersion();
        });
    }

    private List<Outcome> putAll(long cache, int from, int count, int size) {
        Mutation put = new Mutation.Put(Worker.bytes("x".repeat(size)), Expiry.ETERNAL);
        return store.executeAll(new Command.Batch(
                cache,
                IntStream.range(from, from + count)
                        .mapToObj(i -> new Command.Write(cache, Worker.bytes("key" + i), Condition.ANY, put))
                        .toList()));
    }

    /** Gives new entries a TTL that updates keep. A bound would let the memory budget evict entries. */
    private String alter(String name, long days) {
        ExpiryRule rule =
                new ExpiryRule(Expiry.after(TimeUnit.DAYS.toMillis(days)), Expiry.UNCHANGED, Expiry.UNCHANGED);
        var _ = Definitions.change(
                store,
                name,
                now -> new CacheDefinition(name, rule, now.maxEntries(), now.maxBytes(), now.attributes()),
                arguments::session);
        return "ok";
    }

    private String destroy(String name) {
        caches.forget(name); // first: if this node is unavailable, another one destroys the cache
        CacheInfo info = store.cache(name);
        if (info != null) {
            var _ = Definitions.destroy(store, info);
        }
        return "ok";
    }

    /** Hashes this replica's current contents. */
    private String hash() {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            long entries = 0;
            List<CacheInfo> infos = new ArrayList<>(
                    shards == null
                            ? store.caches()
                            : store.shardState().partitions().stream()
                                    .map(each -> each.info())
                                    .toList());
            infos.sort(Comparator.comparing(info -> info.definition().name()));
            for (CacheInfo info : infos) {
                Map<Bytes, Entry> sorted = new TreeMap<>(Comparator.comparing(Worker::text));
                for (Iterator<Bytes> keys = store.keys(info.id(), ReadLevel.EVENTUAL); keys.hasNext(); ) {
                    Bytes key = keys.next();
                    Entry entry = store.get(info.id(), key, ReadLevel.EVENTUAL);
                    if (entry != null) {
                        sorted.put(key, entry);
                    }
                }
                digest.update((info.definition().name() + info.id()).getBytes(StandardCharsets.UTF_8));
                sorted.forEach((key, entry) -> {
                    digest.update(key.unwrap());
                    digest.update(entry.value().unwrap());
                    digest.update(ByteBuffer.allocate(2 * Long.BYTES)
                            .putLong(entry.version())
                            .putLong(entry.expiresAtMillis())
                            .array());
                });
                entries += sorted.size();
            }
            return HexFormat.of().formatHex(digest.digest(), 0, 8) + " " + entries;
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    // Listeners

    /** Writes the listeners' findings to a journal. */
    private void noteListeners() {
        List<String> wrong = new ArrayList<>();
        caches.all().values().forEach(open -> wrong.addAll(open.watch().takeFindings()));
        if (!wrong.isEmpty()) {
            try (OperationJournal journal =
                    new OperationJournal(arguments.journals.resolve(arguments.session + "listeners.ops"))) {
                wrong.forEach(journal::violation);
            }
        }
    }

    /** Returns {@code ok EVENTS GAPS}, or describes a key whose last change was not received. */
    private String heard() {
        long events = 0;
        long gaps = 0;
        for (Map.Entry<String, ObservedCaches.Open> each : caches.all().entrySet()) {
            ListenerChecker watch = each.getValue().watch();
            events += watch.events();
            gaps += watch.gaps();
            List<Map.Entry<Bytes, Long>> known = List.copyOf(watch.versions().entrySet());
            List<Bytes> keys = known.stream().map(Map.Entry::getKey).toList();
            List<@Nullable Entry> entries = store.getAll(each.getValue().id(), keys, ReadLevel.LINEARIZABLE);
            for (int i = 0; i < keys.size(); i++) {
                Entry entry = entries.get(i);
                long is = entry == null ? 0 : entry.version();
                if (is != known.get(i).getValue()) {
                    return "cache " + each.getKey() + " " + Worker.text(keys.get(i)) + " version "
                            + known.get(i).getValue() + " was received last, but the current version is " + is;
                }
            }
        }
        return "ok " + events + " " + gaps;
    }

    // Resource usage

    /** See {@code FaultRun.SAMPLES}. */
    private String sample() {
        System.gc();
        long heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
        long direct = ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                .mapToLong(BufferPoolMXBean::getMemoryUsed)
                .sum();
        long code = ManagementFactory.getMemoryMXBean().getNonHeapMemoryUsage().getCommitted();
        int threadCount = ManagementFactory.getThreadMXBean().getThreadCount();
        try (Stream<Path> handles = Files.list(Path.of("/proc/self/fd"));
                Stream<String> status = Files.lines(Path.of("/proc/self/status"))) {
            long resident = status.filter(line -> line.startsWith("VmRSS:"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10)
                    .sum();
            return heap + " " + resident + " " + direct + " " + code + " " + size(arguments.directory) + " "
                    + threadCount + " " + handles.count();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Writes a thread dump to the log. */
    private static String threads() {
        Thread.getAllStackTraces()
                .forEach((thread, stack) -> System.err.println(thread + " " + thread.getState() + "\n    "
                        + Arrays.stream(stack).map(StackTraceElement::toString).collect(Collectors.joining("\n    "))));
        return "ok";
    }

    private static long size(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return 0;
        }
        try (Stream<Path> files = Files.walk(directory)) {
            return files.mapToLong(
                            file -> file.toFile().isFile() ? file.toFile().length() : 0)
                    .sum();
        }
    }
}
