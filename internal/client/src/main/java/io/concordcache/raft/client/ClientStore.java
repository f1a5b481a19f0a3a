package io.concordcache.raft.client;

import io.concordcache.raft.commit.FatalErrors;
import io.concordcache.raft.commit.StoreThreads;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.SlotChunk;
import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ChangeListener;
import io.concordcache.raft.store.ClusterAdmin;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.InstrumentedStore;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.MemoryBudget;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RemoteGroup;
import io.concordcache.raft.store.StartException;
import io.concordcache.raft.store.StoreInstruments;
import io.concordcache.raft.store.StoreMetrics;
import io.concordcache.raft.store.Succession;
import io.concordcache.raft.store.admin.ShardChange;
import io.concordcache.raft.store.memory.NearBounds;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.StreamRequest;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The store of a client of a remote cluster. Writes go to the leader under the client's own session, through another
 * member if the leader is unreachable. Reads and change streams use one member, and fail over to another. After
 * {@link #preferLeader} that member is usually the leader.
 */
public final class ClientStore implements InstrumentedStore, RemoteGroup, ShardChange.Handler {

    private final ClientComponents components;
    private final ClientLifecycle lifecycle;
    private final ServerPool servers;

    /** A generation of the log whose reset is complete. It spares {@link #rollbacks} a lock, because hits call it. */
    private volatile long resetGeneration;

    private final RemoteReader reads;

    private ClientStore(ClientComponents components) {
        this.components = components;
        this.lifecycle = new ClientLifecycle(components);
        this.servers = components.servers;
        this.reads = components.reads;
    }

    /**
     * Connects to a cluster and waits until it is available. With {@link ClientSettings#startWithoutServers} it returns
     * after the operation timeout in any case, in an {@link #outage}.
     *
     * @throws StartException if no server responds within the timeout, or the servers belong to another cluster,
     *     reject this client or are below {@link FeatureLevel#MINIMUM}
     */
    public static ClientStore connect(ClientSettings settings) {
        return connect(settings, null, null).withMinimumLevel();
    }

    /** As {@link #connect}, but also to a cluster below {@link FeatureLevel#MINIMUM}, which an operator may have to back up or finalize. */
    static ClientStore connectForOperator(ClientSettings settings) {
        return connect(settings, null, null);
    }

    private ClientStore withMinimumLevel() {
        lifecycle.awaitMinimumLevel();
        return this;
    }

    /**
     * Connects to an added shard, with nothing shared with another client.
     *
     * @param shard the name that log lines use
     * @throws StartException as {@link #connect}
     */
    public static ClientStore connectShard(String shard, ClientSettings settings) {
        return connect(settings, shard, null).withMinimumLevel();
    }

    /**
     * Connects to another shard with this client's credentials, memory budget, observers and tracing, and through this client's
     * servers if necessary. Close it no later than this client.
     *
     * @param shard the name that log lines use
     * @throws StartException as {@link #connect}
     */
    public ClientStore connectShard(String shard, List<Member> shardServers) {
        ClientSettings settings = components.settings;
        ClientStore store = connect(
                        new ClientSettings(
                                settings.clusterName(),
                                shardServers,
                                settings.tls(),
                                settings.token(),
                                settings.operationTimeout(),
                                settings.limits(),
                                settings.readLease(),
                                false,
                                settings.readLeaseKeepAlive()),
                        shard,
                        components)
                .withMinimumLevel();
        components.meters.include(store.counters());
        return store;
    }

    private static ClientStore connect(
            ClientSettings settings, @Nullable String shard, @Nullable ClientComponents home) {
        FatalErrors errors = home == null ? new FatalErrors() : home.errors;
        ClientStore store = new ClientStore(
                StoreThreads.ownedBy(errors, () -> new ClientComponents(settings, errors, shard, home)));
        store.lifecycle.start(shard);
        return store;
    }

    @Override
    public CompletableFuture<List<Outcome>> submit(Command command) {
        return components.writes.submit(command);
    }

    @Override
    public CompletableFuture<List<Outcome>> submit(Command.Write write, Succession succession) {
        return components.writes.submit(write, succession);
    }

    @Override
    public List<CompletableFuture<List<Outcome>>> submitLoads(List<? extends Command> loads) {
        return components.writes.submitAll(loads);
    }

    @Override
    public Outcome execute(Command command) {
        return components.writes.execute(command);
    }

    @Override
    public List<Outcome> executeAll(Command.Batch batch) {
        return components.writes.executeAll(batch);
    }

    @Override
    public @Nullable Entry get(long cacheId, Bytes key, ReadLevel level) {
        return level == ReadLevel.LINEARIZABLE
                ? components.joined.read(cacheId, key)
                : reads.read(cacheId, List.of(key), level).entries().get(0);
    }

    @Override
    public List<@Nullable Entry> getAll(long cacheId, List<Bytes> keys, ReadLevel level) {
        return reads.read(cacheId, keys, level).entries();
    }

    @Override
    public EntryReader reader(long cacheId, @Nullable NearBounds near) {
        return near == null
                ? new UncachedReader(this, cacheId, components.readerContext.absenceSampler(cacheId))
                : new NearCacheReader(cacheId, near, components.readerContext);
    }

    private record UncachedReader(CacheStore store, long cacheId, AbsenceSampler absences) implements EntryReader {
        @Override
        public @Nullable Entry get(Bytes key, ReadLevel level) {
            return store.get(cacheId, key, level);
        }

        @Override
        public Change.@Nullable Kind absenceCause(Bytes prefix, Bytes key) {
            return absences.causeOf(prefix, key);
        }

        @Override
        public boolean isLocal(Bytes key) {
            return false;
        }

        @Override
        public @Nullable Entry peek(Bytes key) {
            return null;
        }
    }

    /** All keys are fetched at once. */
    @Override
    public Iterator<Bytes> keys(long cacheId, ReadLevel level) {
        components.checkOpen();
        return reads.fromOneLog(
                level,
                operationTimeout(),
                (left, check) ->
                        components.bulkReads.keys(new StreamRequest.Keys(cacheId, level, reads.minIndex(level)), check),
                keys -> {});
    }

    @Override
    public void copyTo(OutputStream out) throws IOException {
        components.checkOpen();
        components.bulkReads.copyTo(out);
    }

    @Override
    public long size(long cacheId) {
        return components.catalog.size(cacheId);
    }

    @Override
    public @Nullable CacheInfo cache(String name) {
        return components.catalog.cache(name);
    }

    @Override
    public CacheDefinition serverDefinition(String name) {
        return components.catalog.serverDefinition(name);
    }

    @Override
    public List<CacheInfo> caches(Set<String> names) {
        return components.catalog.caches(names);
    }

    @Override
    public boolean hasSameDefinitions(List<CacheInfo> listed) {
        return !components.closed.get() && components.catalog.hasSameDefinitions(listed);
    }

    @Override
    public boolean hasSameCaches(List<CacheInfo> listed) {
        return !components.closed.get() && components.catalog.hasSameCaches(listed);
    }

    @Override
    public List<CacheInfo> caches() {
        return components.catalog.caches();
    }

    @Override
    public ShardState shardState() {
        return components.shardReads.shardState();
    }

    @Override
    public List<String> changeShards(ShardChange change) {
        return components.admin.changeShards(change);
    }

    @Override
    public @Nullable SlotChunk exportSlots(long partitionId, long move, @Nullable Bytes after) {
        return components.shardReads.exportSlots(partitionId, move, after);
    }

    /** Leaves time to fail over to a second member, as a read would. */
    @Override
    public void checkLinearizableRead(Duration timeout) {
        var _ = servers.read(new Request.Fence(), ReadLevel.LINEARIZABLE, timeout, timeout.dividedBy(2));
    }

    @Override
    public @Nullable String outage() {
        return components.breaker.outage();
    }

    @Override
    public @Nullable String fatalError() {
        return components.errors.problem();
    }

    @Override
    public Subscription onOutageChange(Runnable listener) {
        return components.breaker.onChange(listener);
    }

    @Override
    public long rollbacks() {
        long generation = resetGeneration;
        if (generation != servers.log().newestGeneration()) {
            generation = servers.logGeneration();
            resetGeneration = generation;
        }
        return generation;
    }

    @Override
    public long recoveries() {
        return servers.log().clusterId().epoch();
    }

    @Override
    public boolean checkLost(long cacheId, long rollbacksBefore, List<CacheInfo> remaining) {
        return servers.log().hasUndone(cacheId, rollbacksBefore)
                || (!servers.log().hasEpochs()
                        && InstrumentedStore.super.checkLost(cacheId, rollbacksBefore, remaining));
    }

    @Override
    public void preferLeader() {
        lifecycle.preferLeader();
    }

    @Override
    public boolean isClustered() {
        return true;
    }

    @Override
    public boolean canLoseCaches() {
        return true;
    }

    @Override
    public void onLogReset() {
        reads.reset();
    }

    @Override
    public Subscription subscribe(long cacheId, ChangeListener listener) {
        components.checkOpen();
        long began = System.nanoTime();
        return components.feeds.subscribe(
                cacheId, listener, operationTimeout(), () -> servers.checkAvailable(ReadLevel.EVENTUAL, began));
    }

    @Override
    public boolean hasEnded(Subscription subscription) {
        return !components.feeds.isOpen(subscription);
    }

    @Override
    public boolean isRelayed() {
        return components.channels.isRelayed(servers.current())
                || components.channels.isRelayed(servers.leaderOrCurrent());
    }

    @Override
    public void pin(Runnable onReplaced) {
        servers.log().pin(onReplaced);
    }

    @Override
    public ClusterAdmin admin() {
        return components.admin;
    }

    @Override
    public long nowMillis() {
        return reads.clock().estimate();
    }

    @Override
    public long lastStamp() {
        return reads.lastStamp();
    }

    @Override
    public long loadStamp() {
        return reads.loadStamp();
    }

    /** Returns the member that serves this client's reads. */
    Member memberInUse() {
        return servers.current();
    }

    public ClientCounters counters() {
        return components.counters;
    }

    @Override
    public StoreMetrics metrics() {
        return components.meters.metrics();
    }

    @Override
    public StoreInstruments instruments() {
        return components.instruments;
    }

    @Override
    public Duration operationTimeout() {
        return components.settings.operationTimeout();
    }

    @Override
    public MemoryBudget memory() {
        return components.memory;
    }

    @Override
    public void close() {
        lifecycle.stop();
    }
}
