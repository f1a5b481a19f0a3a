package io.concordcache.jcache;

import io.concordcache.raft.core.Amendment;
import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.CacheDefinition;
import io.concordcache.raft.core.CacheInfo;
import io.concordcache.raft.core.Change;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.Entry;
import io.concordcache.raft.core.Outcome;
import io.concordcache.raft.log.Log;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.CacheUse;
import io.concordcache.raft.store.ChangeListener;
import io.concordcache.raft.store.ClusterAdmin;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.MemoryBudget;
import io.concordcache.raft.store.NearBounds;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreMetrics;
import io.concordcache.raft.store.StoreObserver;
import io.concordcache.raft.store.Succession;
import io.concordcache.raft.store.Tracing;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The store as one open cache has it. Thread-safe.
 *
 * <ul>
 *   <li>The store does not keep the cache in memory: what it tells of changes goes by weak references. So an application that
 *       ends without closing its caches can be unloaded.
 *   <li>The cache outlives servers that keep nothing, and members that begin an empty cluster: when they have started anew it is made
 *       again, empty, with another id. The cache goes on to name it by the first.
 * </ul>
 */
final class StoreView implements CacheStore {
    private static final Logger LOG = Log.of(StoreView.class);

    private final CacheStore store;
    private final String name;
    private final long firstId;
    /** Whether a read may need a message. */
    private final boolean isClient;
    /** Whether the caches can end before those who use them. */
    private final boolean canBeLost;

    private final List<HeldListener> listeners = new CopyOnWriteArrayList<>();
    private volatile long id;
    private volatile boolean destroyed;
    private volatile @Nullable CacheDefinition definition;

    StoreView(CacheStore store, String name, long cacheId) {
        this.store = store;
        this.name = name;
        this.firstId = cacheId;
        this.id = cacheId;
        this.isClient = store.metrics().member() == null;
        this.canBeLost = store.canLoseCaches();
    }

    /** Whether it is this cache that the store holds now under its name, and not a later one or none. */
    boolean is(@Nullable CacheInfo info) {
        return info != null && info.id() == id;
    }

    /** Takes the definition by which the cache would be made again; whether it is another than before. */
    synchronized boolean defined(CacheDefinition now) {
        boolean isNew = !now.equals(definition);
        definition = now;
        return isNew;
    }

    /** Whether it was told that somebody has destroyed the cache. */
    boolean isDestroyed() {
        return destroyed;
    }

    /** Whether the cache has been destroyed, as far as reads of this level know of it; false if nobody can tell. */
    boolean isGone(ReadLevel level) {
        if (destroyed || (isClient && level != ReadLevel.LINEARIZABLE)) {
            return destroyed; // such reads may be answered by copies, and a message would be dear
        }
        long now = id; // another thread may make it again meanwhile
        try {
            if (isClient) {
                CacheInfo info = store.cache(name);
                return (info == null || info.id() != now) && !isMadeAgain(now);
            }
            var unused = store.get(now, Bytes.EMPTY, level);
            return false;
        } catch (StoreException e) {
            return isNoCache(e) && !isMadeAgain(now);
        }
    }

    private static boolean isNoCache(StoreException e) {
        return e instanceof RequestRejectedException rejected
                && rejected.reason() == RequestRejectedException.Reason.NO_SUCH_CACHE;
    }

    /**
     * After the store has said that there is no cache of this id: whether there is one again for this view, since the servers
     * have lost all they had. Destroyed by somebody it stays so.
     */
    boolean isMadeAgain(long lostId) {
        return canBeLost && madeAgain(lostId);
    }

    private synchronized boolean madeAgain(long lostId) {
        CacheDefinition last = definition;
        if (id != lostId) {
            return true; // another thread was quicker
        }
        if (destroyed || last == null) {
            return false;
        }
        // An answer to a write comes when all has been heard that was before it: also that the cache was destroyed.
        var unused = store.execute(new Command.Tick());
        if (destroyed || store.caches().stream().anyMatch(info -> info.id() <= lostId)) {
            return false; // what is as old is still there, so nothing was lost
        }
        Outcome made = store.execute(new Command.CreateCache(Amendment.plain(last)));
        long now = made.afterVersion(); // be it made by another client
        store.beganAnew();
        id = now;
        listeners.forEach(listener -> listener.subscribeAnew(now));
        LOG.warn("the cache '{}' was lost, since the members have begun anew without data; it is empty", name);
        return true;
    }

    /** Does it once more if the cache was made again meanwhile. */
    private <T extends @Nullable Object> T retried(Function<Long, T> call) {
        long now = id;
        try {
            return call.apply(now);
        } catch (RequestRejectedException e) {
            if (!isNoCache(e) || !isMadeAgain(now)) {
                throw e;
            }
            return call.apply(id);
        }
    }

    // Writing

    private Command renamed(Command command, long now) {
        if (now == firstId) {
            return command;
        }
        if (command instanceof Command.Write write) {
            return renamed(write, now);
        } else if (command instanceof Command.Batch batch) {
            return renamed(batch, now);
        } else if (command instanceof Command.Clear) {
            return new Command.Clear(now);
        } else if (command instanceof Command.FenceLoads fence) {
            return new Command.FenceLoads(now, fence.keys());
        } else if (command instanceof Command.LockKey lock) {
            return new Command.LockKey(now, lock.key(), lock.ttlMillis());
        } else if (command instanceof Command.UnlockKey unlock) {
            return new Command.UnlockKey(now, unlock.key(), unlock.lock());
        }
        return command;
    }

    private static Command.Write renamed(Command.Write write, long now) {
        return new Command.Write(now, write.key(), write.when(), write.then(), write.returning(), write.lock());
    }

    private static Command.Batch renamed(Command.Batch batch, long now) {
        return new Command.Batch(
                now, batch.writes().stream().map(write -> renamed(write, now)).toList());
    }

    @Override
    public CompletableFuture<List<Outcome>> submit(Command command) {
        return store.submit(renamed(command, id));
    }

    @Override
    public CompletableFuture<List<Outcome>> submit(Command.Write write, Succession succession) {
        return store.submit(renamed(write, id), succession);
    }

    @Override
    public Outcome execute(Command command) {
        long now = id;
        Outcome outcome = store.execute(renamed(command, now));
        return outcome.status() == Outcome.Status.NO_CACHE && isMadeAgain(now)
                ? store.execute(renamed(command, id))
                : outcome;
    }

    @Override
    public List<Outcome> executeAll(Command.Batch batch) {
        long now = id;
        List<Outcome> outcomes = store.executeAll(now == firstId ? batch : renamed(batch, now));
        return !outcomes.isEmpty() && outcomes.get(0).status() == Outcome.Status.NO_CACHE && isMadeAgain(now)
                ? store.executeAll(renamed(batch, id))
                : outcomes;
    }

    // Reading

    @Override
    public @Nullable Entry get(long cacheId, Bytes key, ReadLevel level) {
        return this.<@Nullable Entry>retried(now -> store.get(now, key, level));
    }

    @Override
    public List<@Nullable Entry> getAll(long cacheId, List<Bytes> keys, ReadLevel level) {
        return retried(now -> store.getAll(now, keys, level));
    }

    @Override
    public Iterator<Bytes> keys(long cacheId, ReadLevel level) {
        return retried(now -> store.keys(now, level));
    }

    @Override
    public EntryReader reader(long cacheId, @Nullable NearBounds near) {
        return canBeLost ? new Reader(near) : store.reader(cacheId, near);
    }

    /** Reads of the cache as it was made last. */
    private final class Reader implements EntryReader {
        private record Current(long cacheId, EntryReader reader) {}

        private final @Nullable NearBounds near;
        private volatile Current current;

        Reader(@Nullable NearBounds near) {
            this.near = near;
            this.current = opened(id);
        }

        private Current opened(long cacheId) {
            return new Current(cacheId, store.reader(cacheId, near));
        }

        private EntryReader now() {
            Current known = current;
            return known.cacheId == id ? known.reader : renewed();
        }

        private synchronized EntryReader renewed() {
            long now = id;
            if (current.cacheId != now) {
                current.reader.close();
                current = opened(now);
            }
            return current.reader;
        }

        @Override
        public @Nullable Entry get(Bytes key, ReadLevel level) {
            return StoreView.this.<@Nullable Entry>retried(unused -> now().get(key, level));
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
        public @Nullable Entry copy(Bytes key, ReadLevel level) {
            return now().copy(key, level);
        }

        @Override
        public long copyHits() {
            return current.reader.copyHits();
        }

        @Override
        public synchronized void close() {
            current.reader.close();
        }
    }

    @Override
    public long size(long cacheId) {
        return store.size(id);
    }

    // Listening

    /** A listener of the cache, which the store knows by a weak reference and this view keeps. */
    private final class HeldListener implements Subscription {
        private final ChangeListener listener;
        private @Nullable Subscription subscription;
        private boolean closed;

        HeldListener(ChangeListener listener) {
            this.listener = listener;
        }

        synchronized void start() {
            subscription = store.subscribe(id, new Weak(this));
        }

        /** From now on of the cache that was made again; what was in it before is missing. */
        synchronized void subscribeAnew(long cacheId) {
            if (closed) {
                return;
            }
            if (subscription != null) {
                subscription.close();
            }
            try {
                subscription = store.subscribe(cacheId, new Weak(this));
                listener.missed();
            } catch (StoreException e) {
                LOG.warn("who listens to cache '{}' hears no more of it until it is opened again", name, e);
            }
        }

        void changed(Change change) {
            if (change.kind() == Change.Kind.DESTROYED) {
                destroyed = true;
            }
            listener.changed(change);
        }

        void missed() {
            listener.missed();
        }

        @Override
        public void close() {
            listeners.remove(this);
            Subscription ending;
            synchronized (this) {
                closed = true;
                ending = subscription;
            }
            if (ending != null) {
                ending.close();
            }
        }
    }

    private static final class Weak implements ChangeListener {
        private final WeakReference<HeldListener> listener;
        private final boolean isAwaited;
        private final boolean needsValues;

        Weak(HeldListener listener) {
            this.listener = new WeakReference<>(listener);
            this.isAwaited = listener.listener.isAwaited();
            this.needsValues = listener.listener.needsValues();
        }

        @Override
        public boolean needsValues() {
            return needsValues;
        }

        @Override
        public boolean isAwaited() {
            return isAwaited;
        }

        @Override
        public void changed(Change change) {
            HeldListener held = listener.get();
            if (held != null) {
                held.changed(change);
            }
        }

        @Override
        public void missed() {
            HeldListener held = listener.get();
            if (held != null) {
                held.missed();
            }
        }
    }

    @Override
    public Subscription subscribe(long cacheId, ChangeListener listener) {
        HeldListener held = new HeldListener(listener);
        held.start();
        listeners.add(held);
        return held;
    }

    /** As the counts are asked for while the cache is there. */
    @Override
    public Subscription countUse(String cache, Supplier<CacheUse> counts) {
        WeakReference<Supplier<CacheUse>> weak = new WeakReference<>(counts);
        Subscription subscription = store.countUse(cache, () -> {
            Supplier<CacheUse> known = weak.get();
            return known == null ? CacheUse.NONE : known.get();
        });
        return new Counting(subscription, counts);
    }

    /** Keeps the counts for as long as the cache keeps its subscription. */
    private record Counting(Subscription subscription, Supplier<CacheUse> counts) implements Subscription {
        @Override
        public void close() {
            subscription.close();
        }
    }

    // As the store does

    @Override
    public @Nullable CacheInfo cache(String cacheName) {
        return store.cache(cacheName);
    }

    @Override
    public List<CacheInfo> caches() {
        return store.caches();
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
    public @Nullable String fatalError() {
        return store.fatalError();
    }

    @Override
    public Subscription onOutageChange(Runnable listener) {
        return store.onOutageChange(listener);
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
        return store.loadStamp();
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
    public Subscription observe(StoreObserver observer) {
        return store.observe(observer);
    }

    @Override
    public void used(String cache, StoreObserver.Use use, long nanos) {
        store.used(cache, use, nanos);
    }

    @Override
    public @Nullable Tracing tracing() {
        return store.tracing();
    }

    @Override
    public Duration operationTimeout() {
        return store.operationTimeout();
    }

    /** Ends nothing: the store has other users. */
    @Override
    public void close() {}
}
