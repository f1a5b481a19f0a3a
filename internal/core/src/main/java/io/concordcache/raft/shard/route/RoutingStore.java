package io.concordcache.raft.shard.route;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.SlotChunk;
import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.core.value.Amendment;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.shard.plan.ClusterView;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ChangeListener;
import io.concordcache.raft.store.ClusterAdmin;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.InstrumentedStore;
import io.concordcache.raft.store.MemoryBudget;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.ShardHealth;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreInstruments;
import io.concordcache.raft.store.StoreMetrics;
import io.concordcache.raft.store.Succession;
import io.concordcache.raft.store.adapter.Answers;
import io.concordcache.raft.store.memory.NearBounds;
import io.concordcache.raft.store.metrics.EngineMetric;
import io.concordcache.raft.store.metrics.ShardMetrics;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A store that sends the calls on partitioned caches to the shards that own their keys, and everything else to the home shard. It opens no
 * connection and starts no thread until it meets a partitioned cache. Thread-safe.
 */
public final class RoutingStore implements InstrumentedStore, ShardHealth.Source {
    /** How often the topology and the slot owners are refreshed. The coordinator waits longer before it fills a new shard. */
    public static final Duration REFRESH_INTERVAL = ShardDirectory.REFRESH_INTERVAL;

    /** How long the creation of a cache waits for its empty slots to be spread, so that the first writes need not be moved. */
    private static final Duration SPREAD_TIMEOUT = Duration.ofSeconds(2);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** How many caches that the home shard no longer has are kept, so that their readers and listeners resume if they return. */
    private static final int VANISHED_CACHES = 32;

    private final CacheStore home;
    private final StoreInstruments instruments;
    private final ShardConnector connector;
    private final ShardDirectory directory;
    private final LoadStampHistory stamps;
    private final Map<Long, PartitionedCache> partitioned = new ConcurrentHashMap<>();
    private final AtomicBoolean polling = new AtomicBoolean();
    private volatile boolean closed;

    /** @param home is closed with this store */
    public RoutingStore(CacheStore home, ShardConnector connector) {
        this.home = home;
        this.instruments = StoreInstruments.of(home);
        this.connector = connector;
        directory = new ShardDirectory(home, connector);
        stamps = new LoadStampHistory(directory);
        Collection<PartitionedCache> caches = partitioned.values();
        var _ = directory.onRefresh(() -> {
            caches.forEach(PartitionedCache::update);
            caches.stream()
                    .filter(cache -> cache.router.isDestroyed())
                    .sorted(Comparator.comparingLong(cache -> -cache.router.cacheId()))
                    .skip(VANISHED_CACHES)
                    .toList()
                    .forEach(caches::remove);
        });
    }

    /** Returns the store of the home shard. */
    public CacheStore home() {
        return home;
    }

    /** Returns the connections to the shards. */
    public ShardDirectory directory() {
        return directory;
    }

    public ShardConnector connector() {
        return connector;
    }

    private @Nullable PartitionedCache find(long cacheId) {
        PartitionedCache cache = partitioned.isEmpty() ? null : partitioned.get(cacheId);
        if (cache != null) {
            cache.markUsed();
        }
        return cache;
    }

    /** Starts routing a cache, unless it is an ordinary one. A release without shards may have stored the attribute without meaning. */
    private void discover(CacheInfo info) {
        PartitionedCache known = partitioned.get(info.id());
        if (known != null) {
            known.info = info;
        }
        if (!info.definition().isPartitioned() || (known != null && !known.router.isDestroyed())) {
            return;
        }
        if (directory.refreshHome().find(Partition.idOf(info.id())) == null) {
            return;
        }
        PartitionedCache cache = new PartitionedCache(info, directory, stamps);
        Objects.requireNonNullElse(partitioned.putIfAbsent(info.id(), cache), cache)
                .update();
        directory.refreshAll();
        if (polling.compareAndSet(false, true)) {
            directory.executor().execute(this::poll);
        }
    }

    private void poll() {
        while (!closed) {
            LockSupport.parkNanos(REFRESH_INTERVAL.toNanos());
            if (!partitioned.isEmpty()) {
                var _ = stamps.issue(); // a sample for backdated loads
                directory.refreshAll();
            }
        }
    }

    /** In a partitioned cache, a command that is routed again after a move may be overtaken by one that was submitted while it waited. */
    @Override
    public CompletableFuture<List<Outcome>> submit(Command command) {
        PartitionedCache cache = partitioned.isEmpty() ? null : find(RoutedWrites.cacheOf(command));
        return cache == null ? home.submit(command) : cache.submit(command);
    }

    /** A chain is not pipelined in a partitioned cache, because its writes may go to different shards. */
    @Override
    public CompletableFuture<List<Outcome>> submit(Command.Write write, Succession succession) {
        PartitionedCache cache = find(write.cacheId());
        return cache == null ? home.submit(write, succession) : succession.inTurn(write, this::submit);
    }

    /** Regions are not partitioned. */
    @Override
    public List<CompletableFuture<List<Outcome>>> submitLoads(List<? extends Command> loads) {
        return home.submitLoads(loads);
    }

    @Override
    public Outcome execute(Command command) {
        if (command instanceof ControlCommand.CreateCache create) {
            return create(create);
        }
        if (command instanceof ControlCommand.DestroyCache destroy && find(destroy.cacheId()) != null) {
            return destroy(destroy);
        }
        PartitionedCache cache = partitioned.isEmpty() ? null : find(RoutedWrites.cacheOf(command));
        return cache == null
                ? home.execute(command)
                : Answers.await(cache.submit(command), operationTimeout()).get(0);
    }

    private Outcome create(ControlCommand.CreateCache create) {
        CacheDefinition definition = create.definition();
        boolean isPartitioned = definition.isPartitioned() && Amendment.of(definition) == null;
        if (isPartitioned) {
            var _ = awaitConfirmation(); // a cache of this name may be about to be restored
        }
        Outcome outcome = home.execute(create);
        if (isPartitioned) {
            discover(new CacheInfo(outcome.afterVersion(), definition));
            if (outcome.held()) {
                awaitSpread(Partition.idOf(outcome.afterVersion()));
            }
        }
        return outcome;
    }

    /** Returns the home shard's state once it is not suspended, or after an operation timeout. */
    public ShardState awaitConfirmation() {
        long deadline = System.nanoTime() + operationTimeout().toNanos();
        ShardState state = home.shardState();
        while (state.isSuspended()
                && System.nanoTime() - deadline < 0
                && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(10 * POLL_NANOS);
            state = home.shardState();
        }
        return state;
    }

    private void awaitSpread(long partitionId) {
        long deadline = System.nanoTime() + SPREAD_TIMEOUT.toNanos();
        try {
            while (System.nanoTime() - deadline < 0 && !Thread.currentThread().isInterrupted()) {
                ClusterView view = ClusterView.of(directory.readAll(Duration.ofNanos(deadline - System.nanoTime())));
                if (view.states().size() < directory.connections().size()
                        || view.caches().stream()
                                .allMatch(cache -> cache.info().id() != partitionId || view.isBalanced(cache))) {
                    return;
                }
                LockSupport.parkNanos(POLL_NANOS);
            }
        } catch (StoreException e) {
            // the cache exists, and is spread in the background
        }
    }

    /** The coordinator deletes the partitions of shards that do not respond now. */
    private Outcome destroy(ControlCommand.DestroyCache destroy) {
        long deadline = System.nanoTime() + operationTimeout().toNanos();
        Outcome outcome = home.execute(destroy);
        PartitionedCache cache = partitioned.remove(destroy.cacheId());
        if (cache != null) {
            cache.router.markDestroyed();
        }
        Command partition = new ControlCommand.DestroyCache(Partition.idOf(destroy.cacheId()));
        CompletableFuture<?>[] sent = directory.connections().stream()
                .filter(shard -> shard.shard().id() != Topology.HOME)
                .map(shard -> submitWhenConnected(shard, partition).exceptionally(failure -> List.of()))
                .toArray(CompletableFuture<?>[]::new);
        CompletableFuture.allOf(sent)
                .completeOnTimeout(null, deadline - System.nanoTime(), TimeUnit.NANOSECONDS)
                .join();
        return outcome;
    }

    private static CompletableFuture<List<Outcome>> submitWhenConnected(ShardConnection shard, Command command) {
        CacheStore store = shard.storeOrNull();
        return store != null
                ? store.submit(command)
                : shard.refresh().thenCompose(state -> shard.store().submit(command));
    }

    @Override
    public List<Outcome> executeAll(Command.Batch batch) {
        PartitionedCache cache = find(batch.cacheId());
        return cache == null ? home.executeAll(batch) : Answers.await(cache.submit(batch), operationTimeout());
    }

    @Override
    public @Nullable Entry get(long cacheId, Bytes key, ReadLevel level) {
        PartitionedCache cache = find(cacheId);
        return cache == null
                ? home.get(cacheId, key, level)
                : cache.reads.get(key, shard -> shard.store().get(Partition.idOf(cacheId), key, level));
    }

    @Override
    public EntryReader reader(long cacheId, @Nullable NearBounds near) {
        PartitionedCache cache = find(cacheId);
        return cache == null ? home.reader(cacheId, near) : new RoutedReader(cache.router, cache.reads, near);
    }

    @Override
    public List<@Nullable Entry> getAll(long cacheId, List<Bytes> keys, ReadLevel level) {
        PartitionedCache cache = find(cacheId);
        return cache == null ? home.getAll(cacheId, keys, level) : cache.reads.getAll(keys, level);
    }

    @Override
    public Iterator<Bytes> keys(long cacheId, ReadLevel level) {
        PartitionedCache cache = find(cacheId);
        return cache == null ? home.keys(cacheId, level) : cache.reads.keys();
    }

    @Override
    public boolean isDegraded() {
        return directory.connections().stream().anyMatch(shard -> {
            CacheStore store = shard.storeOrNull();
            return store == null ? shard.failure() != null : (store.outage() != null || shard.isSuspended());
        });
    }

    @Override
    public List<ShardHealth> shardHealth(Duration timeout) {
        return partitioned.isEmpty() && home.metrics().sharding().kind() == ShardMetrics.Kind.NONE
                ? List.of()
                : new ShardHealthCheck(directory, timeout).run();
    }

    @Override
    public boolean dependsOnShards() {
        return partitioned.values().stream().anyMatch(PartitionedCache::isInUse);
    }

    @Override
    public List<SlotSet> slotsByShard(long cacheId) {
        PartitionedCache cache = find(cacheId);
        List<SlotSet> groups = new ArrayList<>(
                cache == null ? List.of() : cache.router.split(SlotSet.ALL).values());
        SlotSet unknown = groups.stream().reduce(SlotSet.ALL, SlotSet::minus);
        if (!unknown.isEmpty()) {
            groups.add(unknown);
        }
        return groups;
    }

    @Override
    public Outcome clearSlots(long cacheId, SlotSet slots) {
        PartitionedCache cache = find(cacheId);
        return cache == null
                ? home.clearSlots(cacheId, slots)
                : Answers.await(cache.writes.clear(slots), operationTimeout()).get(0);
    }

    @Override
    public long size(long cacheId) {
        PartitionedCache cache = find(cacheId);
        return cache == null ? home.size(cacheId) : cache.reads.size();
    }

    @Override
    public Subscription subscribe(long cacheId, ChangeListener listener) {
        PartitionedCache cache = find(cacheId);
        return cache == null ? home.subscribe(cacheId, listener) : cache.subscribe(listener);
    }

    @Override
    public long loadStamp(long cacheId, long lockToken) {
        return find(cacheId) == null ? home.loadStamp(cacheId, lockToken) : stamps.issue();
    }

    @Override
    public boolean isPartitioned(long cacheId) {
        return partitioned.containsKey(cacheId);
    }

    @Override
    public LongUnaryOperator loadStamps() {
        long ordinary = home.loadStamp();
        long issued = partitioned.isEmpty()
                ? ordinary
                : stamps.issue(); // every later one is above the home shard's timestamp
        return cacheId -> find(cacheId) == null ? ordinary : issued;
    }

    @Override
    public @Nullable CacheInfo cache(String name) {
        return discovered(name, home.cache(name));
    }

    @Override
    public @Nullable CacheInfo cache(String name, ReadLevel level) {
        return discovered(name, home.cache(name, level));
    }

    private @Nullable CacheInfo discovered(String name, @Nullable CacheInfo info) {
        if (info == null) {
            return forgotten(name::equals).stream().findFirst().orElse(null);
        }
        discover(info);
        return info;
    }

    /** Returns the partitioned caches with these names, which the home shard has not listed, if that may be due to a rollback. */
    private List<CacheInfo> forgotten(Predicate<String> names) {
        Supplier<List<CacheInfo>> routed = () -> partitioned.values().stream()
                .filter(cache -> !cache.router.isDestroyed())
                .map(cache -> cache.info)
                .filter(info -> names.test(info.definition().name()))
                .toList();
        if (routed.get().isEmpty()) {
            return List.of();
        }
        var _ = directory.refreshHome();
        return routed.get();
    }

    @Override
    public boolean hasSameCaches(List<CacheInfo> listed) {
        return home.hasSameCaches(listed);
    }

    @Override
    public List<CacheInfo> caches() {
        return withForgotten(home.caches(), name -> true);
    }

    @Override
    public boolean hasSameDefinitions(List<CacheInfo> listed) {
        return home.hasSameDefinitions(listed);
    }

    @Override
    public List<CacheInfo> caches(Set<String> names) {
        return withForgotten(home.caches(names), names::contains);
    }

    private List<CacheInfo> withForgotten(List<CacheInfo> all, Predicate<String> asked) {
        all.forEach(this::discover);
        if (partitioned.isEmpty()) {
            return all;
        }
        Set<String> listed = all.stream().map(info -> info.definition().name()).collect(Collectors.toSet());
        return Stream.concat(all.stream(), forgotten(name -> asked.test(name) && !listed.contains(name)).stream())
                .toList();
    }

    @Override
    public void close() {
        closed = true;
        home.close();
        directory.close();
    }

    // Plain delegation to the home shard

    @Override
    public void checkLinearizableRead(Duration timeout) {
        home.checkLinearizableRead(timeout);
    }

    @Override
    public CacheDefinition serverDefinition(String name) {
        return home.serverDefinition(name);
    }

    @Override
    public @Nullable String outage() {
        return home.outage();
    }

    @Override
    public @Nullable String fatalError() {
        return home.fatalError();
    }

    @Override
    public Subscription onOutageChange(Runnable listener) {
        return home.onOutageChange(listener);
    }

    @Override
    public void preferLeader() {
        home.preferLeader();
    }

    @Override
    public void onLogReset() {
        home.onLogReset();
    }

    /** Only the home shard defines caches. The client of each other shard handles the rollbacks of its own log. */
    @Override
    public long rollbacks() {
        return home.rollbacks();
    }

    @Override
    public long recoveries() {
        return home.recoveries();
    }

    @Override
    public Map<Long, CacheStore> addedShards() {
        return directory.addedStores();
    }

    @Override
    public boolean checkLost(long cacheId, long rollbacksBefore, List<CacheInfo> remaining) {
        return remaining.stream().noneMatch(info -> info.id() == cacheId) // the other shards may restore it
                && home.checkLost(cacheId, rollbacksBefore, remaining);
    }

    @Override
    public boolean isClustered() {
        return home.isClustered();
    }

    @Override
    public boolean canLoseCaches() {
        return home.canLoseCaches();
    }

    @Override
    public long nowMillis() {
        return home.nowMillis();
    }

    @Override
    public long lastStamp() {
        return home.lastStamp();
    }

    @Override
    public long loadStamp() {
        return home.loadStamp();
    }

    @Override
    public ShardState shardState() {
        return home.shardState();
    }

    @Override
    public @Nullable SlotChunk exportSlots(long partitionId, long move, @Nullable Bytes after) {
        return home.exportSlots(partitionId, move, after);
    }

    @Override
    public void copyTo(OutputStream out) throws IOException {
        home.copyTo(out);
    }

    @Override
    public ClusterAdmin admin() {
        return home.admin();
    }

    @Override
    public StoreMetrics metrics() {
        return home.metrics();
    }

    @Override
    public MemoryBudget memory() {
        return home.memory();
    }

    @Override
    public List<EngineMetric> engineMetrics() {
        return home.engineMetrics();
    }

    @Override
    public StoreInstruments instruments() {
        return instruments;
    }

    @Override
    public Duration operationTimeout() {
        return home.operationTimeout();
    }
}
