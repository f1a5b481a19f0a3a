package io.concordcache.metrics;

import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ClusterStatus.Role;
import io.concordcache.raft.store.EventGaps;
import io.concordcache.raft.store.OutboxLeases;
import io.concordcache.raft.store.RegionUse;
import io.concordcache.raft.store.RoleClears;
import io.concordcache.raft.store.RoleUses;
import io.concordcache.raft.store.SqlChangeSources;
import io.concordcache.raft.store.StoreInstruments;
import io.concordcache.raft.store.StoreMetrics;
import io.concordcache.raft.store.StoreMetrics.CacheMetrics;
import io.concordcache.raft.store.StoreMetrics.MemberMetrics;
import io.concordcache.raft.store.StoreMetrics.Stored;
import io.concordcache.raft.store.admin.MemberUsage;
import io.concordcache.raft.store.metrics.CertificateValidity;
import io.concordcache.raft.store.metrics.EngineMetric;
import io.concordcache.raft.store.metrics.ShardMetrics;
import io.concordcache.raft.store.metrics.StoreObserver;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Exposes the metrics of a store, member or client, as Micrometer meters; {@code docs/admin.md} lists them. Obtain a
 * cache manager's store with {@code manager.unwrap(StoreHolder.class).store()}.
 *
 * <p>Members derive cache metrics from the log, so each reports the total of its shard: aggregate them with max, not
 * sum. The meters of a cache appear no later than the first scrape after its creation, and are removed with it.
 * Thread-safe; reading a meter sends no message.
 */
public final class ConcordMetrics implements MeterBinder, AutoCloseable {
    /** Meters read within this interval share one sample. */
    private static final long FRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Caches beyond this number get their meters at the next scrape, because each refresh iterates over all caches. */
    private static final int EAGER_CACHES = 200;

    /** The first meter that each store registers; shows which tags are in use. */
    private static final String COMMANDS = "concord.commit.commands";

    /** Held while a store chooses unique tags. */
    private static final Object TAG_LOCK = new Object();

    private static final Duration[] BUCKETS = {
        Duration.ofNanos(100_000),
        Duration.ofNanos(500_000),
        Duration.ofMillis(1),
        Duration.ofMillis(2),
        Duration.ofMillis(5),
        Duration.ofMillis(10),
        Duration.ofMillis(20),
        Duration.ofMillis(50),
        Duration.ofMillis(100),
        Duration.ofMillis(200),
        Duration.ofMillis(500),
        Duration.ofSeconds(1),
        Duration.ofSeconds(2),
        Duration.ofSeconds(5)
    };

    /** Ranges from a near-cache hit to a slow write. */
    private static final Duration[] CALL_BUCKETS = Stream.concat(
                    Stream.of(Duration.ofNanos(1_000), Duration.ofNanos(10_000)), Stream.of(BUCKETS))
            .toArray(Duration[]::new);

    private record Sample(
            StoreMetrics metrics,
            Map<String, CacheMetrics> caches,
            Map<EngineKey, Double> engine,
            Map<RoleSeries, Long> roles,
            long nanos) {}

    /** Identifies one Ratis metric. */
    private record EngineKey(
            String registry,
            String name,
            EngineMetric.Kind kind,
            @Nullable Double quantile) {}

    private final CacheStore store;
    private final List<Binding> bindings = new ArrayList<>();
    private volatile @Nullable Sample last;

    /** Creates a binder for this store. Closing the binder does not close the store. */
    public ConcordMetrics(CacheStore store) {
        this.store = store;
    }

    /**
     * Registers the meters, tagged with {@code cluster} and {@code member}; a client has {@code member=client} and an
     * empty {@code cluster}. If another store already uses these tags in the registry, the member name gets the suffix
     * {@code -2} (or higher). Binding to the same registry again does nothing.
     */
    @Override
    public void bindTo(MeterRegistry registry) {
        synchronized (bindings) {
            if (bindings.stream().noneMatch(known -> known.registry.equals(registry))) {
                bindings.add(new Binding(registry));
            }
        }
        refresh();
    }

    /** Samples the store now, so that all current caches have meters. */
    public void refresh() {
        Sample now = take();
        synchronized (bindings) {
            bindings.forEach(binding -> binding.syncMeters(now));
        }
    }

    private Sample take() {
        StoreMetrics metrics = store.metrics();
        Map<String, CacheMetrics> caches = new HashMap<>();
        metrics.caches().forEach(cache -> caches.put(cache.name(), cache));
        Map<EngineKey, Double> engine = new HashMap<>();
        store.engineMetrics()
                .forEach(each -> engine.put(
                        new EngineKey(each.registry(), each.name(), each.kind(), each.quantile()), each.value()));
        Map<RoleSeries, Long> roles = RoleSeries.sample(
                RoleUses.of(store).now(),
                metrics.member() != null && store.admin() instanceof MemberUsage.Source member
                        ? member.clientRoles()
                        : List.of());
        Sample now = new Sample(metrics, caches, engine, roles, System.nanoTime());
        last = now;
        return now;
    }

    private Sample sample() {
        Sample known = last;
        if (known != null && System.nanoTime() - known.nanos < FRESH_NANOS) {
            return known;
        }
        refresh();
        Sample now = last;
        return now == null ? take() : now;
    }

    /** Removes the meters from all registries. */
    @Override
    public void close() {
        synchronized (bindings) {
            bindings.forEach(Binding::close);
            bindings.clear();
        }
    }

    /** The meters in one registry. */
    private final class Binding implements AutoCloseable {
        private static final String CLUSTER = "cluster";
        private static final String MEMBER = "member";
        private static final String CLIENT = "client";

        private final MeterRegistry registry;
        private final Tags tags;
        private final List<Meter> own = new ArrayList<>();
        private final Map<String, List<Meter>> cacheMeters = new HashMap<>();
        private final Map<String, List<Meter>> partitionMeters = new HashMap<>();
        private final Map<ShardMetrics.Kind, List<Meter>> shardMeters = new EnumMap<>(ShardMetrics.Kind.class);
        private final Map<EngineKey, List<Meter>> engineMeters = new HashMap<>();
        private final Map<RoleSeries, List<Meter>> roleMeters = new HashMap<>();
        private final Map<SqlChangeSources, List<Meter>> sqlChangeMeters = new HashMap<>();
        private final Map<OutboxLeases, List<Meter>> leaseMeters = new HashMap<>();
        private final Map<CertificateValidity.Kind, List<Meter>> certificateMeters = new HashMap<>();
        private final Map<String, Map<StoreObserver.Use, Timer>> calls = new ConcurrentHashMap<>();
        private final CacheStore.Subscription observing;
        private final RoleClearMeters roleClears;

        Binding(MeterRegistry registry) {
            this.registry = registry;
            MemberMetrics member = store.metrics().member();
            synchronized (TAG_LOCK) {
                tags = member == null ? uniqueTags("", CLIENT) : uniqueTags(member.cluster(), member.id());
                bindCommit();
            }
            if (member != null) {
                bindMember();
            } else {
                bindClientReads("concord.near", "this client");
            }
            own.addAll(MemoryMeters.register(store.memory(), member != null, tags, registry));
            own.add(counter(
                    "concord.listener.gaps",
                    "Times that listeners in this process may have missed events",
                    tags,
                    EventGaps.of(store)::sum));
            roleClears = new RoleClearMeters(RoleClears.of(store), tags, registry);
            observing = store.observe(new LatencyRecorder(
                    timers("concord.write", "Latency of writes requested by this process"),
                    timers("concord.append", "Latency of log entries appended by this member as the leader"),
                    this::used));
        }

        /**
         * The first call registers all meters of the cache, because a scrape may miss meters that are registered during
         * it.
         */
        private Map<StoreObserver.Use, Timer> used(String cache) {
            Map<StoreObserver.Use, Timer> known = calls.get(cache);
            if (known != null) {
                return known;
            }
            if (calls.size() < EAGER_CACHES) {
                refresh();
                last = null; // not a scrape: the next one must sample again to include this call
            }
            return calls.computeIfAbsent(cache, this::callTimers);
        }

        /**
         * Returns tags that no other store uses in this registry. Clients have the same tag keys as members, as
         * Prometheus requires.
         */
        private Tags uniqueTags(String cluster, String id) {
            Tags free = Tags.of(CLUSTER, cluster, MEMBER, id);
            for (int number = 2; registry.find(COMMANDS).tags(free).meter() != null; number++) {
                free = Tags.of(CLUSTER, cluster, MEMBER, id + "-" + number);
            }
            return free;
        }

        private Map<StoreObserver.Use, Timer> callTimers(String cache) {
            Map<StoreObserver.Use, Timer> timers = new EnumMap<>(StoreObserver.Use.class);
            for (StoreObserver.Use use : StoreObserver.Use.values()) {
                timers.put(
                        use,
                        Timer.builder("concord.cache.call")
                                .description(
                                        "Latency of cache calls by this process; recorded only if the cache has statistics enabled")
                                .tags(tags.and("cache", cache, "call", lower(use)))
                                .serviceLevelObjectives(CALL_BUCKETS)
                                .register(registry));
            }
            return timers;
        }

        private static String lower(Enum<?> word) {
            return word.name().toLowerCase(Locale.ROOT);
        }

        private Map<StoreObserver.Result, Timer> timers(String name, String what) {
            Map<StoreObserver.Result, Timer> timers = new EnumMap<>(StoreObserver.Result.class);
            for (StoreObserver.Result result : StoreObserver.Result.values()) {
                Timer timer = Timer.builder(name)
                        .description(what)
                        .tags(tags.and("result", lower(result)))
                        .serviceLevelObjectives(BUCKETS)
                        .register(registry);
                timers.put(result, timer);
                own.add(timer);
            }
            return timers;
        }

        private void bindMember() {
            for (Role role : Role.values()) {
                if (role != Role.UNREACHABLE) {
                    own.add(gauge(
                            "concord.member.role",
                            "1 for this member's current Raft role, else 0",
                            null,
                            tags.and("role", lower(role)),
                            () -> member(of -> of.role() == role ? 1 : 0)));
                }
            }
            memberGauge(
                    "concord.member.serving",
                    "1 while this member can serve requests, else 0",
                    null,
                    of -> of.serves() ? 1 : 0);
            memberGauge("concord.raft.term", "Current Raft term", null, MemberMetrics::term);
            memberGauge(
                    "concord.raft.last.index",
                    "Index of the last entry in this member's log",
                    null,
                    MemberMetrics::lastIndex);
            memberGauge(
                    "concord.raft.commit.index",
                    "Index of the last entry known to be committed",
                    null,
                    MemberMetrics::commitIndex);
            memberGauge(
                    "concord.raft.applied.index",
                    "Index of the last entry applied by this member",
                    null,
                    MemberMetrics::appliedIndex);
            memberGauge(
                    "concord.raft.lag.entries",
                    "Committed entries that this member has not applied yet",
                    null,
                    MemberMetrics::lagEntries);
            memberGauge(
                    "concord.raft.lag",
                    "Time for which this member may have missed updates",
                    "seconds",
                    of -> seconds(of.lagMillis()));
            memberGauge(
                    "concord.raft.leader.uptime",
                    "Time since this member learned of the current leader; 0 without a leader",
                    "seconds",
                    of -> seconds(of.leaderMillis()));
            own.add(counter(
                    "concord.raft.elections",
                    "Leader changes seen by this member",
                    tags,
                    () -> member(MemberMetrics::elections)));
            memberGauge(
                    "concord.read.leased",
                    "1 while this member serves reads locally under a lease, else 0",
                    null,
                    of -> of.leased() ? 1 : 0);
            own.add(counter(
                    "concord.read.barriers",
                    "Quorum round trips performed for reads",
                    tags,
                    () -> member(MemberMetrics::barriers)));
            memberGauge("concord.read.waiting", "Reads waiting for a quorum", null, MemberMetrics::readers);
            own.add(gauge(
                    "concord.client.connections",
                    "Clients connected to this member, idle ones included",
                    null,
                    tags,
                    () -> sample().metrics.clientActivity().connected()));
            bindClientReads("concord.client", "this member's clients");
            memberGauge(
                    "concord.client.leases",
                    "Clients that hold a read lease from this member",
                    null,
                    of -> of.clients().leases());
            memberGauge(
                    "concord.client.copies",
                    "Keys that clients with a lease may hold in their near caches",
                    null,
                    of -> of.clients().copies());
            own.add(counter(
                    "concord.client.drops",
                    "Near-cache invalidations sent to clients",
                    tags,
                    () -> member(of -> of.clients().drops())));
            memberGauge(
                    "concord.client.drops.waiting",
                    "Near-cache invalidations that clients have not acknowledged yet",
                    null,
                    of -> of.clients().waiting());
            memberGauge("concord.log.size", "Size of the Raft log on disk", "bytes", MemberMetrics::logBytes);
            memberGauge(
                    "concord.snapshot.size", "Size of the snapshots on disk", "bytes", MemberMetrics::snapshotBytes);
        }

        /** A client's names differ from a member's, so that a sum over all processes counts no read twice. */
        private void bindClientReads(String prefix, String who) {
            own.add(counter(
                    prefix + ".local.hits",
                    "Keys that " + who + " read from a near cache",
                    tags,
                    () -> sample().metrics.clientActivity().localHits()));
            own.add(counter(
                    prefix + ".remote.reads",
                    "Keys that " + who + " read over the network",
                    tags,
                    () -> sample().metrics.clientActivity().remoteReads()));
            own.add(counter(
                    prefix + ".lapsed.leases",
                    "Read leases of " + who + " that expired or were lost",
                    tags,
                    () -> sample().metrics.clientActivity().lapsedLeases()));
        }

        private static double seconds(long millis) {
            return millis / 1000.0;
        }

        private void bindCommit() {
            own.add(counter(
                    COMMANDS,
                    "Commands that this process submitted to the log, including internal ones",
                    tags,
                    () -> sample().metrics.commit().commands()));
            own.add(counter(
                    "concord.commit.entries",
                    "Log entries that carried this process's commands",
                    tags,
                    () -> sample().metrics.commit().entries()));
            own.add(gauge(
                    "concord.commit.queued",
                    "Commands queued behind an in-flight log entry",
                    null,
                    tags,
                    () -> sample().metrics.commit().queued()));
            own.add(gauge(
                    "concord.outage",
                    "1 while this process cannot reach a quorum and its calls fail fast, else 0",
                    null,
                    tags,
                    () -> store.outage() == null ? 0 : 1));
            own.add(gauge(
                    "concord.fatal.error",
                    "1 after an Error has terminated a thread or task of this store, else 0",
                    null,
                    tags,
                    () -> store.fatalError() == null ? 0 : 1));
        }

        private double member(ToDoubleFunction<MemberMetrics> of) {
            MemberMetrics member = sample().metrics.member();
            return member == null ? Double.NaN : of.applyAsDouble(member);
        }

        private void memberGauge(String name, String what, @Nullable String unit, ToDoubleFunction<MemberMetrics> of) {
            own.add(gauge(name, what, unit, tags, () -> member(of)));
        }

        private interface Value {
            double now();
        }

        private Gauge gauge(String name, String what, @Nullable String unit, Tags with, Value value) {
            return Gauge.builder(name, value, Value::now)
                    .description(what)
                    .baseUnit(unit)
                    .tags(with)
                    .strongReference(true)
                    .register(registry);
        }

        private FunctionCounter counter(String name, String what, Tags with, Value value) {
            // The registry references its state object weakly, so pass the name and let the function capture the value.
            return FunctionCounter.builder(name, name, ignored -> value.now())
                    .description(what)
                    .tags(with)
                    .register(registry);
        }

        /** Registers meters for new caches and Ratis metrics, and removes obsolete ones. */
        void syncMeters(Sample now) {
            calls.forEach((cache, timers) -> {
                if (!now.caches.containsKey(cache) && calls.remove(cache, timers)) {
                    timers.values().forEach(registry::remove);
                }
            });
            syncMeters(
                    cacheMeters, now.caches.keySet(), name -> bindCache(Objects.requireNonNull(now.caches.get(name))));
            syncMeters(engineMeters, now.engine.keySet(), this::bindEngine);
            syncMeters(roleMeters, now.roles.keySet(), this::bindRole);
            ShardMetrics sharding = now.metrics.sharding();
            syncMeters(partitionMeters, sharding.partitions().keySet(), this::bindPartition);
            syncMeters(
                    shardMeters,
                    Set.of(sharding.kind()),
                    kind -> kind == ShardMetrics.Kind.HOME ? bindHomeShard() : List.of());
            SqlChangeSources changes = store.sqlChanges();
            syncMeters(
                    sqlChangeMeters,
                    changes.status() == null ? Set.of() : Set.of(changes),
                    sources -> new SqlChangeMeters(sources, tags).register(registry));
            OutboxLeases leases = StoreInstruments.of(store).outboxLeases();
            syncMeters(
                    leaseMeters,
                    leases.isEmpty() ? Set.of() : Set.of(leases),
                    all -> new OutboxLeaseMeters(all, tags).register(registry));
            StoreInstruments instruments = StoreInstruments.of(store);
            syncMeters(
                    certificateMeters,
                    instruments.certificates().stream()
                            .map(CertificateValidity::kind)
                            .collect(Collectors.toSet()),
                    kind -> new CertificateMeters(instruments, kind, tags).register(registry));
        }

        private List<Meter> bindRole(RoleSeries series) {
            return List.of(counter(series.name(), series.description(), tags.and(series.tags()), () -> {
                Long count = sample().roles.get(series);
                return count == null ? Double.NaN : count.doubleValue();
            }));
        }

        private List<Meter> bindHomeShard() {
            return List.of(
                    gauge(
                            "concord.shards",
                            "Number of shards, including the home shard",
                            null,
                            tags,
                            () -> sample().metrics.sharding().shards()),
                    gauge(
                            "concord.rebalance.running",
                            "1 while shards are being added, removed or repaired, or slots move at the home shard, else 0",
                            null,
                            tags,
                            () -> sample().metrics.sharding().rebalancing() ? 1 : 0),
                    gauge(
                            "concord.rebalance.blocked",
                            "1 while the shard coordinator reports a problem, else 0",
                            null,
                            tags,
                            () -> sample().metrics.sharding().blocked() ? 1 : 0));
        }

        private List<Meter> bindPartition(String cache) {
            Tags with = tags.and("cache", cache);
            return List.of(
                    gauge(
                            "concord.cache.slots",
                            "Hash slots of a partitioned cache that this shard owns",
                            null,
                            with,
                            () -> partition(cache, ShardMetrics.PartitionMetrics::slots)),
                    gauge(
                            "concord.cache.moving",
                            "1 while hash slots of a partitioned cache move to or from this shard, else 0",
                            null,
                            with,
                            () -> partition(cache, of -> of.moving() ? 1 : 0)));
        }

        private double partition(String cache, ToDoubleFunction<ShardMetrics.PartitionMetrics> of) {
            ShardMetrics.PartitionMetrics known =
                    sample().metrics.sharding().partitions().get(cache);
            return known == null ? Double.NaN : of.applyAsDouble(known);
        }

        private <K> void syncMeters(Map<K, List<Meter>> bound, Set<K> there, Function<K, List<Meter>> bind) {
            for (Iterator<Map.Entry<K, List<Meter>>> all = bound.entrySet().iterator(); all.hasNext(); ) {
                Map.Entry<K, List<Meter>> each = all.next();
                if (!there.contains(each.getKey())) {
                    each.getValue().forEach(registry::remove);
                    all.remove();
                }
            }
            there.forEach(key -> bound.computeIfAbsent(key, bind));
        }

        private List<Meter> bindEngine(EngineKey key) {
            Tags with = tags.and("registry", key.registry, "name", key.name);
            Value value = () -> sample().engine.getOrDefault(key, Double.NaN);
            return List.of(
                    switch (key.kind) {
                        case COUNT -> counter("concord.ratis.count", "Counters reported by Ratis", with, value);
                        case VALUE -> gauge("concord.ratis.value", "Gauges reported by Ratis", null, with, value);
                        case TIME ->
                            gauge(
                                    "concord.ratis.time",
                                    "Recent latencies reported by Ratis; quantile 1 is the maximum",
                                    "seconds",
                                    with.and("quantile", String.valueOf(key.quantile)),
                                    value);
                    });
        }

        private List<Meter> bindCache(CacheMetrics cache) {
            String name = cache.name();
            Tags with = tags.and("cache", name);
            List<Meter> meters = new ArrayList<>();
            if (cache.stored() != null) {
                meters.add(gauge(
                        "concord.cache.entries", "Number of entries", null, with, () -> stored(name, Stored::entries)));
                meters.add(gauge(
                        "concord.cache.size",
                        "Size of keys and values",
                        "bytes",
                        with,
                        () -> stored(name, Stored::bytes)));
                String served = "Client reads served by this member";
                meters.add(counter(
                        "concord.cache.served", served, with.and("result", "hit"), () -> stored(name, Stored::hits)));
                meters.add(counter(
                        "concord.cache.served",
                        served,
                        with.and("result", "miss"),
                        () -> stored(name, Stored::misses)));
                meters.add(counter("concord.cache.puts", "Values stored", with, () -> stored(name, Stored::puts)));
                meters.add(counter(
                        "concord.cache.removals", "Entries removed", with, () -> stored(name, Stored::removals)));
                meters.add(counter(
                        "concord.cache.evictions", "Entries evicted", with, () -> stored(name, Stored::evictions)));
                meters.add(counter(
                        "concord.cache.expirations", "Entries expired", with, () -> stored(name, Stored::expirations)));
            }
            String gets = "Reads by this process; counted for Hibernate regions and caches with statistics enabled";
            meters.add(counter(
                    "concord.cache.gets",
                    gets,
                    with.and("result", "hit"),
                    () -> used(name, of -> of.use().hits())));
            meters.add(counter(
                    "concord.cache.gets",
                    gets,
                    with.and("result", "miss"),
                    () -> used(name, of -> of.use().misses())));
            String near = "Reads served from a near cache";
            meters.add(counter(
                    "concord.cache.near.hits",
                    near,
                    with.and("by", "value"),
                    () -> used(name, of -> of.use().nearHits())));
            meters.add(counter(
                    "concord.cache.near.hits",
                    near,
                    with.and("by", "copy"),
                    () -> used(name, of -> of.use().copyHits())));
            meters.add(counter(
                    "concord.cache.loads.refused",
                    "Loaded values that were not stored because their key was written, removed or cleared meanwhile",
                    with,
                    () -> used(name, of -> of.use().refusedLoads())));
            if (cache.isRegion()) {
                Supplier<RegionUse> local = () -> region(name, of -> of.use().region());
                meters.addAll(new RegionMeters("concord.region", "this process", with, local).register(registry));
                if (cache.stored() != null) {
                    Supplier<RegionUse> reported = () -> region(name, CacheMetrics::clientUse);
                    meters.addAll(new RegionMeters("concord.client.region", "this member's clients", with, reported)
                            .register(registry));
                }
            }
            return meters;
        }

        private RegionUse region(String cache, Function<CacheMetrics, RegionUse> of) {
            CacheMetrics known = sample().caches.get(cache);
            return known == null ? RegionUse.NONE : of.apply(known);
        }

        private double stored(String cache, ToLongFunction<Stored> of) {
            CacheMetrics known = sample().caches.get(cache);
            Stored stored = known == null ? null : known.stored();
            return stored == null ? Double.NaN : of.applyAsLong(stored);
        }

        private double used(String cache, ToLongFunction<CacheMetrics> of) {
            CacheMetrics known = sample().caches.get(cache);
            return known == null ? Double.NaN : of.applyAsLong(known);
        }

        @Override
        public void close() {
            observing.close();
            roleClears.close();
            own.forEach(registry::remove);
            cacheMeters.values().forEach(meters -> meters.forEach(registry::remove));
            partitionMeters.values().forEach(meters -> meters.forEach(registry::remove));
            shardMeters.values().forEach(meters -> meters.forEach(registry::remove));
            leaseMeters.values().forEach(meters -> meters.forEach(registry::remove));
            certificateMeters.values().forEach(meters -> meters.forEach(registry::remove));
            sqlChangeMeters.values().forEach(meters -> meters.forEach(registry::remove));
            engineMeters.values().forEach(meters -> meters.forEach(registry::remove));
            roleMeters.values().forEach(meters -> meters.forEach(registry::remove));
            calls.values().forEach(timers -> timers.values().forEach(registry::remove));
        }
    }

    private record LatencyRecorder(
            Map<StoreObserver.Result, Timer> writes,
            Map<StoreObserver.Result, Timer> appends,
            Function<String, Map<StoreObserver.Use, Timer>> calls)
            implements StoreObserver {
        @Override
        public void written(long nanos, Result result) {
            time(writes, result, nanos);
        }

        @Override
        public void appended(long nanos, int commands, Result result) {
            time(appends, result, nanos);
        }

        @Override
        public void used(String cache, Use use, long nanos) {
            time(calls.apply(cache), use, nanos);
        }

        private static <K> void time(Map<K, Timer> timers, K which, long nanos) {
            Timer timer = timers.get(which);
            if (timer != null) {
                timer.record(nanos, TimeUnit.NANOSECONDS);
            }
        }
    }
}
