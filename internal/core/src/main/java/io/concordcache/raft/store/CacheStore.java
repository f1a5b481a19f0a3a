package io.concordcache.raft.store;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.SlotChunk;
import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.store.memory.NearBounds;
import io.concordcache.raft.store.metrics.EngineMetric;
import io.concordcache.raft.store.metrics.StoreObserver;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Byte-level access to the replicated caches from this JVM. Thread-safe. Unless stated otherwise, a blocking call
 * returns or throws a {@link StoreException} within {@link #operationTimeout()} plus half a second.
 *
 * <p>Applications pass a store to Concord's other types, and may call {@link #outage}, {@link #fatalError} and {@link #trace}. The
 * other methods are internal and can change in any release, so do not implement this interface.
 */
public interface CacheStore extends AutoCloseable {

    /**
     * Submits a command to the log without blocking. The future completes once the command is applied and visible to
     * reads, with one outcome per key (a single outcome for a command without keys), or fails with a
     * {@link StoreException}. It is completed on a store thread, so dependent actions must not block.
     */
    CompletableFuture<List<Outcome>> submit(Command command);

    /** As {@link #submit(Command)} for each load or query result of a Hibernate region, in as few log entries as possible. */
    default List<CompletableFuture<List<Outcome>>> submitLoads(List<? extends Command> loads) {
        return loads.stream().map(this::submit).toList();
    }

    /**
     * Like {@link #submit(Command)}, for a pipelined write of one key. The first write of a chain keeps its condition;
     * each later one instead requires the version that its predecessor stored.
     */
    default CompletableFuture<List<Outcome>> submit(Command.Write write, Succession succession) {
        return succession.inTurn(write, this::submit);
    }

    /** Submits a command that has a single outcome, and waits for it. See {@link #submit}. */
    Outcome execute(Command command);

    /**
     * Submits a {@link Command.Batch} and waits for its outcomes, one per write. In a partitioned cache each shard applies its writes
     * separately, so some may be locked, or fail, while others are applied.
     */
    List<Outcome> executeAll(Command.Batch batch);

    /**
     * Returns the unexpired entry of a key, or null. May block for a network round trip unless the level is
     * {@link ReadLevel#EVENTUAL}. Records an access for eviction, but does not extend the TTL.
     *
     * @throws RequestRejectedException if there is no such cache
     */
    @Nullable
    Entry get(long cacheId, Bytes key, ReadLevel level);

    /**
     * Returns a reader for repeated reads of one cache, which is faster than {@link #get}. The caller must close it.
     *
     * @param near the near-cache limits on a node without a replica; null for no near cache
     */
    default EntryReader reader(long cacheId, @Nullable NearBounds near) {
        return (key, level) -> get(cacheId, key, level);
    }

    /**
     * Like {@link #get} for several keys, with results in key order. A multi-key command is seen entirely or not at
     * all.
     */
    List<@Nullable Entry> getAll(long cacheId, List<Bytes> keys, ReadLevel level);

    /**
     * Returns a weakly consistent iterator over the keys of a cache: a key that exists throughout is returned exactly
     * once. A returned key may since have expired or been removed.
     */
    Iterator<Bytes> keys(long cacheId, ReadLevel level);

    /** Returns the number of entries, including expired ones that have not been removed yet. */
    long size(long cacheId);

    /** Returns the cache with this name, or null. Linearizable. */
    @Nullable
    CacheInfo cache(String name);

    /**
     * Like {@link #cache(String)}, at the given read level. Below {@link ReadLevel#LINEARIZABLE} a member needs no
     * quorum to find a cache that its replica has.
     */
    default @Nullable CacheInfo cache(String name, ReadLevel level) {
        return cache(name);
    }

    /** Returns all caches, oldest first. */
    List<CacheInfo> caches();

    /**
     * Returns true if a periodic caller need not repeat the call of {@link #caches} that returned this list. Costs the cluster much less,
     * but may overlook a recent change. False if in doubt; blocks for half a second at most.
     */
    default boolean hasSameCaches(List<CacheInfo> listed) {
        return false;
    }

    /** Returns the caches with these names that exist, in any order. Unlike that of {@link #caches()}, its cost need not depend on the others. */
    default List<CacheInfo> caches(Set<String> names) {
        return caches().stream()
                .filter(cache -> names.contains(cache.definition().name()))
                .toList();
    }

    /** Like {@link #hasSameCaches}, for a result of {@link #caches(Set)}: returns true if these caches exist and have the same definitions. */
    default boolean hasSameDefinitions(List<CacheInfo> listed) {
        return false;
    }

    /**
     * Checks that this store can serve a linearizable read now, by making one that returns no data. {@link Health} uses it.
     *
     * @param timeout replaces the operation timeout for this call
     * @throws StoreException if the read fails or times out; the message says why
     */
    default void checkLinearizableRead(Duration timeout) {
        var _ = caches();
    }

    /**
     * Returns the definition that a server's settings give the named cache, which need not exist. The
     * {@linkplain io.concordcache.raft.store.definition.CacheProperty#origin origins} show which values the settings specify: none for an embedded
     * member. Blocks on a client.
     *
     * @param name not null and not empty
     * @throws StoreException if no server responds
     */
    default CacheDefinition serverDefinition(String name) {
        return CacheDefinition.named(name);
    }

    /**
     * Returns why this node cannot reach a quorum; null unless it has failed to for a whole operation timeout. During
     * an outage writes and linearizable reads fail fast, until a background probe finds that the quorum is back. Does
     * not block.
     */
    default @Nullable String outage() {
        return null;
    }

    /** Returns whether there is an {@linkplain #outage outage}, or one of a shard. Does not block. */
    default boolean isDegraded() {
        return outage() != null;
    }

    /** Splits all hash slots of a cache into groups that fail together, as far as this node knows their shards. Does not block. */
    default List<SlotSet> slotsByShard(long cacheId) {
        return List.of(SlotSet.ALL);
    }

    /**
     * Clears these hash slots of a partitioned cache; any other cache is cleared entirely. Blocks and fails like {@link #execute}.
     */
    default Outcome clearSlots(long cacheId, SlotSet slots) {
        return execute(new Command.Clear(cacheId));
    }

    /**
     * Describes the first {@link Error} that killed a thread or task of this store, with the thread and the remedy;
     * null if there was none. The store keeps serving as well as it can, but stays unhealthy until the process is
     * restarted, so a liveness probe should fail when this is not null. Does not block.
     */
    default @Nullable String fatalError() {
        return null;
    }

    /**
     * Calls the listener whenever an {@link #outage} starts or ends.
     *
     * @param listener runs on the probe thread, and must not block
     */
    default Subscription onOutageChange(Runnable listener) {
        return () -> {};
    }

    /**
     * Notifies a client that the servers restarted with an empty log, as in-memory servers do, so that it discards what
     * it knew of the old log. Other stores ignore this.
     */
    default void onLogReset() {}

    /**
     * Returns whether all caches can disappear while this store is open, because the members restarted without their
     * data.
     */
    default boolean canLoseCaches() {
        return false;
    }

    /** Returns whether this store is a client or a member of a cluster, so that calls may wait for the network. Does not block. */
    default boolean isClustered() {
        return false;
    }

    /**
     * Makes a client read from the leader from now on, unless the leader has enough such clients. Writes of the keys that it has cached
     * then take one round trip less. Hibernate's regions call it; other stores ignore it. Blocks for a second at most, and never fails.
     */
    default void preferLeader() {}

    /**
     * Returns a number that grows whenever this node finds that the store may have lost writes that it had seen. Versions and timestamps
     * are comparable only while it stays the same, as it does through restarts and failovers that lose nothing.
     */
    default long rollbacks() {
        return 0;
    }

    /** Returns how often the cluster has been recovered from quorum loss, as far as the members that served this node know. Does not block. */
    default long recoveries() {
        return 0;
    }

    /** Returns the stores of the shards other than the home shard that this store has connected to, by shard id. Does not block. */
    default Map<Long, CacheStore> addedShards() {
        return Map.of();
    }

    /**
     * Decides whether a missing cache was lost in a rollback, rather than destroyed. A store that cannot detect every rollback assumes
     * one unless an older cache remains, and then calls {@link #onLogReset}.
     *
     * @param rollbacksBefore the value of {@link #rollbacks} when the cache was opened
     * @param remaining the result of {@link #caches} after the cache was found to be missing
     */
    default boolean checkLost(long cacheId, long rollbacksBefore, List<CacheInfo> remaining) {
        boolean isLost = remaining.stream().noneMatch(info -> info.id() <= cacheId);
        if (isLost) {
            onLogReset();
        }
        return isLost;
    }

    /**
     * Subscribes to the changes of a cache. The listener is called in log order on a thread that applies or replicates
     * the log, so it must return quickly and must not call the store. It receives every change applied after this method
     * returns, once no linearizable read can return an older value.
     */
    Subscription subscribe(long cacheId, ChangeListener listener);

    /**
     * Returns this node's estimate of the replicated clock, in milliseconds since the epoch; never ahead of the
     * leader's.
     */
    long nowMillis();

    /**
     * Returns the latest timestamp that this node has seen applied. Sends no request, so it may lag: a transaction that
     * starts now starts after at least everything applied up to this timestamp.
     */
    long lastStamp();

    /**
     * Returns the timestamp for the {@link io.concordcache.raft.core.value.Condition.AbsentSince} of a load that starts now,
     * which is always positive. Sends no request. It is safe to use at any time, and after a linearizable read of a key it is not
     * behind any acknowledged write of that key.
     */
    long loadStamp();

    /**
     * Like {@link #loadStamp()}, for a cache that may be partitioned. The result is valid only for this cache and this store.
     *
     * @param lockToken the token of the key lock that the caller has acquired; 0 for none
     */
    default long loadStamp(long cacheId, long lockToken) {
        return Math.max(loadStamp(), lockToken);
    }

    /** Returns whether this store routes the cache to shards, whose versions are not comparable with its load timestamps. */
    default boolean isPartitioned(long cacheId) {
        return false;
    }

    /** Returns the {@linkplain #loadStamp(long, long) load timestamps} of all caches as of now, by cache id. Sends no request. */
    default LongUnaryOperator loadStamps() {
        long stamp = loadStamp();
        return cacheId -> stamp;
    }

    /**
     * Returns the partitions of this store's Raft group. Linearizable. For Concord's router and coordinator.
     *
     * @throws RequestRejectedException if the store does not support shards
     */
    default ShardState shardState() {
        throw new RequestRejectedException(
                RequestRejectedException.Reason.NOT_UNDERSTOOD, "this store does not support shards");
    }

    /**
     * Returns the next chunk of a move, or null if the move is not frozen. For Concord's coordinator.
     *
     * @param after the last key of the previous chunk; null for the first
     */
    default @Nullable SlotChunk exportSlots(long partitionId, long move, @Nullable Bytes after) {
        return null;
    }

    /**
     * Writes a point-in-time snapshot of all caches, no older than this call, in the format of
     * {@link io.concordcache.raft.wire.SnapshotCodec}. Not bounded by the operation timeout; fails if no data arrives
     * for a minute. It lacks the entries of partitioned caches, which {@code Backup.take} adds.
     *
     * @param out is not closed
     * @throws IOException if the stream fails
     * @throws RequestRejectedException if this store does not support backups
     */
    default void copyTo(OutputStream out) throws IOException {
        throw new RequestRejectedException(
                RequestRejectedException.Reason.NO_CLUSTER, "this store does not support backups");
    }

    /**
     * Returns the administration interface of this store's cluster.
     *
     * @throws RequestRejectedException if the store has no cluster
     */
    default ClusterAdmin admin() {
        throw new RequestRejectedException(
                RequestRejectedException.Reason.NO_CLUSTER,
                "this store is a single node; there is no cluster to administer");
    }

    /** Returns the current local metrics. Sends no request. */
    default StoreMetrics metrics() {
        return StoreMetrics.NONE;
    }

    /**
     * Returns the heap budget that the near caches of this store share. A store without one returns a new default
     * budget.
     */
    default MemoryBudget memory() {
        return MemoryBudget.unshared();
    }

    /** Returns the Raft library's own metrics for the member in this JVM; empty for a client. Sends no request. */
    default List<EngineMetric> engineMetrics() {
        return List.of();
    }

    /** Registers an observer of latencies. A store without metrics never calls it. */
    default Subscription observe(StoreObserver observer) {
        return () -> {};
    }

    /**
     * Registers access statistics of a cache in this JVM, to be included in {@link #metrics}.
     *
     * @param counts called from any thread; must not block
     */
    default Subscription countUse(String cache, Supplier<CacheUse> counts) {
        return () -> {};
    }

    /**
     * Returns the registry through which session factories publish their lag behind the database. For Concord's
     * adapters. A store without metrics returns a new, empty one.
     */
    default SqlChangeSources sqlChanges() {
        return new SqlChangeSources();
    }

    /** Returns this JVM's counts of cleared Hibernate roles. For Concord's adapters. A wrapper returns those of its delegate. */
    default RoleClears roleClears() {
        return StoreInstruments.ofCustomStore(this).roleClears();
    }

    /** Reports the latency of a cache operation, in nanoseconds, to the {@linkplain #observe observers}. */
    default void used(String cache, StoreObserver.Use use, long nanos) {}

    /** Sets the tracing of this store; null disables it. Cache managers read it when they open a cache. */
    default void trace(@Nullable Tracing tracing) {}

    /** Returns the tracing of this store, or null if it is disabled. */
    default @Nullable Tracing tracing() {
        return null;
    }

    /** Returns the timeout of blocking calls. */
    Duration operationTimeout();

    /** Closes the store. In-flight and later calls fail with an exception. Idempotent, and never throws. */
    @Override
    void close();

    /** A registration that is cancelled by closing it. A notification in flight may still arrive afterwards. */
    interface Subscription extends AutoCloseable {
        @Override
        void close();
    }
}
