package io.concordcache.hibernate;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.SlotChunk;
import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.CacheUse;
import io.concordcache.raft.store.ChangeListener;
import io.concordcache.raft.store.ClusterAdmin;
import io.concordcache.raft.store.MemoryBudget;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RoleClears;
import io.concordcache.raft.store.SqlChangeSources;
import io.concordcache.raft.store.StoreMetrics;
import io.concordcache.raft.store.Tracing;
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

/** Forwards calls to a store. Readers use {@link #get} and all asynchronous writes {@link #submit(Command)}, where subclasses intercept them. */
public class ForwardingStore implements CacheStore {
    private final CacheStore store;

    public ForwardingStore(CacheStore store) {
        this.store = store;
    }

    /** Runs before each read and write, and before the calls for the time and the timeout. */
    void beforeCall() {}

    @Override
    public CompletableFuture<List<Outcome>> submit(Command command) {
        beforeCall();
        return store.submit(command);
    }

    @Override
    public Outcome execute(Command command) {
        beforeCall();
        return store.execute(command);
    }

    @Override
    public List<Outcome> executeAll(Command.Batch batch) {
        beforeCall();
        return store.executeAll(batch);
    }

    @Override
    public Entry get(long cacheId, Bytes key, ReadLevel level) {
        beforeCall();
        return store.get(cacheId, key, level);
    }

    @Override
    public List<Entry> getAll(long cacheId, List<Bytes> keys, ReadLevel level) {
        beforeCall();
        return store.getAll(cacheId, keys, level);
    }

    @Override
    public Iterator<Bytes> keys(long cacheId, ReadLevel level) {
        beforeCall();
        return store.keys(cacheId, level);
    }

    @Override
    public long size(long cacheId) {
        beforeCall();
        return store.size(cacheId);
    }

    @Override
    public CacheInfo cache(String name) {
        beforeCall();
        return store.cache(name);
    }

    @Override
    public List<CacheInfo> caches() {
        beforeCall();
        return store.caches();
    }

    @Override
    public Subscription subscribe(long cacheId, ChangeListener listener) {
        beforeCall();
        return store.subscribe(cacheId, listener);
    }

    @Override
    public long nowMillis() {
        beforeCall();
        return store.nowMillis();
    }

    @Override
    public long lastStamp() {
        beforeCall();
        return store.lastStamp();
    }

    @Override
    public Duration operationTimeout() {
        beforeCall();
        return store.operationTimeout();
    }

    @Override
    public void close() {
        store.close();
    }

    @Override
    public boolean isClustered() {
        return store.isClustered();
    }

    @Override
    public CacheInfo cache(String name, ReadLevel level) {
        beforeCall();
        return store.cache(name, level);
    }

    @Override
    public List<CacheInfo> caches(Set<String> names) {
        return store.caches(names);
    }

    @Override
    public boolean hasSameDefinitions(List<CacheInfo> listed) {
        return store.hasSameDefinitions(listed);
    }

    @Override
    public boolean hasSameCaches(List<CacheInfo> listed) {
        return store.hasSameCaches(listed);
    }

    @Override
    public void checkLinearizableRead(Duration timeout) {
        beforeCall();
        store.checkLinearizableRead(timeout);
    }

    @Override
    public CacheDefinition serverDefinition(String name) {
        beforeCall();
        return store.serverDefinition(name);
    }

    @Override
    public String outage() {
        return store.outage();
    }

    @Override
    public boolean isDegraded() {
        return outage() != null || store.isDegraded();
    }

    @Override
    public List<SlotSet> slotsByShard(long cacheId) {
        return store.slotsByShard(cacheId);
    }

    @Override
    public String fatalError() {
        return store.fatalError();
    }

    @Override
    public Subscription onOutageChange(Runnable listener) {
        return store.onOutageChange(listener);
    }

    @Override
    public void preferLeader() {
        store.preferLeader();
    }

    @Override
    public void onLogReset() {
        store.onLogReset();
    }

    @Override
    public boolean canLoseCaches() {
        return store.canLoseCaches();
    }

    @Override
    public long rollbacks() {
        return store.rollbacks();
    }

    @Override
    public long recoveries() {
        return store.recoveries();
    }

    @Override
    public Map<Long, CacheStore> addedShards() {
        return store.addedShards();
    }

    @Override
    public boolean checkLost(long cacheId, long rollbacksBefore, List<CacheInfo> remaining) {
        return store.checkLost(cacheId, rollbacksBefore, remaining);
    }

    @Override
    public long loadStamp() {
        return store.loadStamp();
    }

    @Override
    public long loadStamp(long cacheId, long lockToken) {
        return store.loadStamp(cacheId, lockToken);
    }

    @Override
    public boolean isPartitioned(long cacheId) {
        return store.isPartitioned(cacheId);
    }

    @Override
    public LongUnaryOperator loadStamps() {
        return store.loadStamps();
    }

    @Override
    public ShardState shardState() {
        beforeCall();
        return store.shardState();
    }

    @Override
    public SlotChunk exportSlots(long partitionId, long move, Bytes after) {
        beforeCall();
        return store.exportSlots(partitionId, move, after);
    }

    @Override
    public void copyTo(OutputStream out) throws IOException {
        beforeCall();
        store.copyTo(out);
    }

    @Override
    public ClusterAdmin admin() {
        return store.admin();
    }

    @Override
    public StoreMetrics metrics() {
        return store.metrics();
    }

    @Override
    public MemoryBudget memory() {
        return store.memory();
    }

    @Override
    public List<EngineMetric> engineMetrics() {
        return store.engineMetrics();
    }

    @Override
    public Subscription observe(StoreObserver observer) {
        return store.observe(observer);
    }

    @Override
    public Subscription countUse(String cache, Supplier<CacheUse> counts) {
        return store.countUse(cache, counts);
    }

    @Override
    public SqlChangeSources sqlChanges() {
        return store.sqlChanges();
    }

    @Override
    public RoleClears roleClears() {
        return store.roleClears();
    }

    @Override
    public void used(String cache, StoreObserver.Use use, long nanos) {
        store.used(cache, use, nanos);
    }

    @Override
    public void trace(Tracing tracing) {
        store.trace(tracing);
    }

    @Override
    public Tracing tracing() {
        return store.tracing();
    }
}
