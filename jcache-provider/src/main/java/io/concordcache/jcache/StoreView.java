package io.concordcache.jcache;

import io.concordcache.raft.commit.ReadDeadline;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.LoadCommand;
import io.concordcache.raft.core.SlotChunk;
import io.concordcache.raft.core.SoftLockCommand;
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
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.InstrumentedStore;
import io.concordcache.raft.store.MemoryBudget;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreInstruments;
import io.concordcache.raft.store.StoreMetrics;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.store.Succession;
import io.concordcache.raft.store.adapter.StoreCacheHandle;
import io.concordcache.raft.store.memory.NearBounds;
import io.concordcache.raft.store.metrics.EngineMetric;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The store as one open cache sees it. Callers keep using the cache's first id; the view substitutes the current one, and retries a call
 * after {@link CacheRecreator} has recreated a lost cache. Subscriptions go through {@link WeakSubscriptions}. Thread-safe.
 */
final class StoreView implements InstrumentedStore {
    private final CacheStore store;
    private final StoreInstruments instruments;
    private final String name;
    private final long firstId;
    /** Whether a read may need a message. */
    private final boolean isClient;

    private final WeakSubscriptions subscriptions;
    private final CacheRecreator recreator;

    StoreView(CacheStore store, String name, long cacheId) {
        this.store = store;
        this.instruments = StoreInstruments.of(store);
        this.name = name;
        this.firstId = cacheId;
        this.isClient = store.metrics().member() == null;
        this.subscriptions = new WeakSubscriptions(store, name);
        this.recreator = new CacheRecreator(store, name, cacheId, subscriptions);
    }

    /** Returns whether {@code info} describes this cache, rather than a later cache of the same name. */
    boolean matches(@Nullable CacheInfo info) {
        return info != null && info.id() == recreator.id();
    }

    /** See {@link CacheRecreator#updateDefinition}. */
    boolean updateDefinition(CacheDefinition now) {
        return recreator.updateDefinition(now);
    }

    /** See {@link CacheRecreator#onListed}. */
    void onListed(long listedId, long rollbacksBefore) {
        recreator.onListed(listedId, rollbacksBefore);
    }

    /** See {@link CacheRecreator#whyGone}. */
    @Nullable
    String whyGone() {
        return recreator.whyGone();
    }

    /** Returns whether the store has reported that the cache was destroyed. */
    boolean isDestroyed() {
        return subscriptions.sawDestroyed();
    }

    /** Returns whether the cache was destroyed, as far as a read at this level can detect; false if the store does not respond. */
    boolean isGone(ReadLevel level) {
        if (isDestroyed() || (isClient && level != ReadLevel.LINEARIZABLE)) {
            return isDestroyed(); // the near cache may serve such reads, so avoid sending a message
        }
        long now = recreator.id(); // another thread may recreate the cache meanwhile
        try {
            if (isClient) {
                CacheInfo info = store.cache(name);
                return (info == null || info.id() != now) && !recreateIfLost(now);
            }
            var _ = store.get(now, Bytes.EMPTY, level);
            return false;
        } catch (StoreException e) {
            return StoreCacheHandle.isMissing(e) && !recreateIfLost(now);
        }
    }

    /** See {@link CacheRecreator#recreateIfLost}. */
    boolean recreateIfLost(long lostId) {
        return recreator.recreateIfLost(lostId);
    }

    /** Recreates the cache if it was lost, and returns when its listeners have followed. Blocks; leaves failures to the next call. */
    void followRecreation() {
        if (!recreator.canBeLost()) {
            return;
        }
        // A change stream may reconnect just before the outage ends.
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
        while (System.nanoTime() - deadline < 0 && !Thread.currentThread().isInterrupted()) {
            try {
                long now = recreator.id();
                if (!matches(store.cache(name))) {
                    var _ = recreateIfLost(now);
                } else if (recreator.id() != firstId) {
                    var _ = recreateIfLost(firstId); // waits for a recreation by another thread
                }
                return;
            } catch (StoreUnavailableException e) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
            } catch (StoreException e) {
                return;
            }
        }
    }

    /** Runs a call with the current cache id, and retries once if the cache was lost and has been recreated. */
    private <T extends @Nullable Object> T withRetry(LongFunction<T> call) {
        long now = recreator.id();
        try {
            return call.apply(now);
        } catch (RequestRejectedException e) {
            if (!StoreCacheHandle.isMissing(e) || !ReadDeadline.exempt(() -> recreateIfLost(now))) {
                throw e;
            }
            return call.apply(recreator.id());
        }
    }

    // Writing

    private Command withCacheId(Command command, long now) {
        if (now == firstId) {
            return command;
        }
        if (command instanceof Command.Write write) {
            return withCacheId(write, now);
        } else if (command instanceof Command.Batch batch) {
            return withCacheId(batch, now);
        } else if (command instanceof Command.Clear) {
            return new Command.Clear(now);
        } else if (command instanceof LoadCommand.FenceLoads fence) {
            return new LoadCommand.FenceLoads(now, fence.keys());
        } else if (command instanceof SoftLockCommand.BeginUpdate begin) {
            return new SoftLockCommand.BeginUpdate(
                    now, begin.id(), begin.ttlMillis(), begin.wholeCache(), begin.keys());
        } else if (command instanceof SoftLockCommand.EndUpdate end) {
            return new SoftLockCommand.EndUpdate(
                    now,
                    end.id(),
                    end.wholeCache(),
                    end.writes().stream().map(write -> withCacheId(write, now)).toList());
        } else if (command instanceof Command.LockKey lock) {
            return new Command.LockKey(now, lock.key(), lock.ttlMillis());
        } else if (command instanceof Command.UnlockKey unlock) {
            return new Command.UnlockKey(now, unlock.key(), unlock.lock());
        }
        return command;
    }

    private static Command.Write withCacheId(Command.Write write, long now) {
        return new Command.Write(now, write.key(), write.when(), write.then(), write.returning(), write.lock());
    }

    private static Command.Batch withCacheId(Command.Batch batch, long now) {
        return new Command.Batch(
                now,
                batch.writes().stream().map(write -> withCacheId(write, now)).toList());
    }

    @Override
    public CompletableFuture<List<Outcome>> submit(Command command) {
        return store.submit(withCacheId(command, recreator.id()));
    }

    @Override
    public CompletableFuture<List<Outcome>> submit(Command.Write write, Succession succession) {
        return store.submit(withCacheId(write, recreator.id()), succession);
    }

    @Override
    public Outcome execute(Command command) {
        long now = recreator.id();
        Outcome outcome = store.execute(withCacheId(command, now));
        return outcome.status() == Outcome.Status.NO_CACHE && recreateIfLost(now)
                ? store.execute(withCacheId(command, recreator.id()))
                : outcome;
    }

    @Override
    public List<Outcome> executeAll(Command.Batch batch) {
        long now = recreator.id();
        List<Outcome> outcomes = store.executeAll(now == firstId ? batch : withCacheId(batch, now));
        return !outcomes.isEmpty() && outcomes.get(0).status() == Outcome.Status.NO_CACHE && recreateIfLost(now)
                ? store.executeAll(withCacheId(batch, recreator.id()))
                : outcomes;
    }

    // Reading

    @Override
    public @Nullable Entry get(long cacheId, Bytes key, ReadLevel level) {
        return this.<@Nullable Entry>withRetry(now -> store.get(now, key, level));
    }

    @Override
    public List<@Nullable Entry> getAll(long cacheId, List<Bytes> keys, ReadLevel level) {
        return withRetry(now -> store.getAll(now, keys, level));
    }

    @Override
    public Iterator<Bytes> keys(long cacheId, ReadLevel level) {
        return withRetry(now -> store.keys(now, level));
    }

    @Override
    public EntryReader reader(long cacheId, @Nullable NearBounds near) {
        return recreator.canBeLost() ? new Reader(near) : store.reader(cacheId, near);
    }

    private record OpenReader(long cacheId, EntryReader reader) implements StoreCacheHandle.Resources {
        @Override
        public void close() {
            reader.close();
        }
    }

    /** A reader that reopens itself after the cache was recreated. Extends the handle to save an indirection on each hit. */
    private final class Reader extends StoreCacheHandle<OpenReader> implements EntryReader {
        private final @Nullable NearBounds near;

        Reader(@Nullable NearBounds near) {
            this.near = near;
            var _ = now();
        }

        private EntryReader now() {
            OpenReader known = current();
            return known != null && known.cacheId == recreator.id() ? known.reader : reopen(this::open).reader;
        }

        private OpenReader open(@Nullable OpenReader known) {
            long id = recreator.id();
            return known != null && known.cacheId == id ? known : new OpenReader(id, store.reader(id, near));
        }

        @Override
        public @Nullable Entry get(Bytes key, ReadLevel level) {
            return StoreView.this.<@Nullable Entry>withRetry(_ -> now().get(key, level));
        }

        @Override
        public @Nullable List<@Nullable Entry> getAll(List<Bytes> keys, ReadLevel level) {
            return StoreView.this.<@Nullable List<@Nullable Entry>>withRetry(_ -> now().getAll(keys, level));
        }

        @Override
        public @Nullable CompletableFuture<List<@Nullable Entry>> getAllAsync(List<Bytes> keys, ReadLevel level) {
            return now().getAllAsync(keys, level);
        }

        @Override
        public long revision(Bytes key) {
            return now().revision(key);
        }

        @Override
        public boolean isAt(Bytes key, long revision, long expiresAtMillis, ReadLevel level) {
            return now().isAt(key, revision, expiresAtMillis, level);
        }

        @Override
        public BooleanSupplier watchAbsence(Bytes key) {
            return withRetry(_ -> now().watchAbsence(key));
        }

        @Override
        public @Nullable Entry copy(Bytes key, ReadLevel level) {
            return now().copy(key, level);
        }

        @Override
        public long copyHits() {
            OpenReader known = current();
            return known == null ? 0 : known.reader.copyHits();
        }
    }

    @Override
    public long size(long cacheId) {
        return store.size(recreator.id());
    }

    // Listening

    @Override
    public Subscription subscribe(long cacheId, ChangeListener listener) {
        return subscriptions.subscribe(recreator::id, listener);
    }

    @Override
    public Subscription countUse(String cache, Supplier<CacheUse> counts) {
        return subscriptions.countUse(cache, counts);
    }

    // Plain delegation

    @Override
    public @Nullable CacheInfo cache(String cacheName) {
        return store.cache(cacheName);
    }

    @Override
    public @Nullable CacheInfo cache(String cacheName, ReadLevel level) {
        return store.cache(cacheName, level);
    }

    @Override
    public CacheDefinition serverDefinition(String cacheName) {
        return store.serverDefinition(cacheName);
    }

    @Override
    public List<CacheInfo> caches() {
        return store.caches();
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
        store.checkLinearizableRead(timeout);
    }

    @Override
    public @Nullable String outage() {
        return store.outage();
    }

    @Override
    public boolean isDegraded() {
        return store.isDegraded();
    }

    @Override
    public List<SlotSet> slotsByShard(long cacheId) {
        return store.slotsByShard(recreator.id());
    }

    @Override
    public Outcome clearSlots(long cacheId, SlotSet slots) {
        return store.clearSlots(recreator.id(), slots);
    }

    @Override
    public @Nullable String fatalError() {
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
    public boolean isClustered() {
        return store.isClustered();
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
        return store.checkLost(recreator.id(), rollbacksBefore, remaining);
    }

    @Override
    public long nowMillis() {
        return store.nowMillis();
    }

    @Override
    public long lastStamp() {
        return store.lastStamp();
    }

    @Override
    public long loadStamp() {
        return loadStamp(firstId, 0);
    }

    @Override
    public boolean isPartitioned(long cacheId) {
        return store.isPartitioned(recreator.id());
    }

    @Override
    public long loadStamp(long cacheId, long lockToken) {
        return store.loadStamp(recreator.id(), lockToken);
    }

    @Override
    public ShardState shardState() {
        return store.shardState();
    }

    @Override
    public @Nullable SlotChunk exportSlots(long partitionId, long move, @Nullable Bytes after) {
        return store.exportSlots(partitionId, move, after);
    }

    @Override
    public void copyTo(OutputStream out) throws IOException {
        store.copyTo(out);
    }

    @Override
    public ClusterAdmin admin() {
        return store.admin();
    }

    @Override
    public MemoryBudget memory() {
        return store.memory();
    }

    @Override
    public StoreMetrics metrics() {
        return store.metrics();
    }

    @Override
    public List<EngineMetric> engineMetrics() {
        return store.engineMetrics();
    }

    @Override
    public StoreInstruments instruments() {
        return instruments;
    }

    @Override
    public Duration operationTimeout() {
        return store.operationTimeout();
    }

    /** Does nothing, because the store is shared. */
    @Override
    public void close() {}
}
