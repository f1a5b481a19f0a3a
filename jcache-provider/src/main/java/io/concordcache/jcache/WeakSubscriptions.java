package io.concordcache.jcache;

import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.node.DetachedContext;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.CacheStore.Subscription;
import io.concordcache.raft.store.CacheUse;
import io.concordcache.raft.store.ChangeListener;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreUnavailableException;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Subscribes one open cache to the store through weak references, so that an application that does not close its caches can still be
 * unloaded. Thread-safe.
 */
final class WeakSubscriptions {
    private static final Logger LOG = LoggerFactory.getLogger(WeakSubscriptions.class);

    private final CacheStore store;
    private final String name;
    private final List<HeldListener> listeners = new CopyOnWriteArrayList<>();
    private volatile boolean destroyed;

    WeakSubscriptions(CacheStore store, String name) {
        this.store = store;
        this.name = name;
    }

    /** Keeps a listener reachable until it is closed; the store references it only weakly. */
    private final class HeldListener implements Subscription {
        private final ChangeListener listener;
        private @Nullable Subscription subscription;
        private boolean closed;
        private long wantedId;

        HeldListener(ChangeListener listener) {
            this.listener = listener;
        }

        synchronized void start(LongSupplier cacheId) {
            subscription = store.subscribe(cacheId.getAsLong(), new WeakListener(this));
        }

        /** Moves the subscription to the recreated cache, and notifies the listener that it has missed changes. */
        synchronized void resubscribe(long cacheId) {
            if (closed || subscription == null) {
                return; // if it has not started yet, it will read the new id
            }
            subscription.close();
            subscription = () -> {};
            wantedId = cacheId;
            try {
                subscription = store.subscribe(cacheId, new WeakListener(this));
            } catch (StoreUnavailableException e) {
                CompletableFuture.delayedExecutor(
                                1,
                                TimeUnit.SECONDS,
                                task -> DetachedContext.thread("concord-resubscribe", task)
                                        .start())
                        .execute(() -> retry(cacheId));
                return; // the gap is reported where it ends
            } catch (StoreException e) {
                LOG.warn(
                        "a listener of cache '{}' could not resubscribe, and receives no events until the cache is reopened",
                        name,
                        e);
            }
            listener.missed();
        }

        private synchronized void retry(long cacheId) {
            if (wantedId == cacheId) {
                resubscribe(cacheId);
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
            Subscription current;
            synchronized (this) {
                closed = true;
                current = subscription;
            }
            if (current != null) {
                current.close();
            }
        }
    }

    private static final class WeakListener implements ChangeListener {
        private final WeakReference<HeldListener> listener;
        private final boolean isAwaited;
        private final boolean needsValues;
        private final boolean needsEvictedKeys;
        private final Set<Change.Kind> kinds;

        WeakListener(HeldListener listener) {
            this.listener = new WeakReference<>(listener);
            this.isAwaited = listener.listener.isAwaited();
            this.needsValues = listener.listener.needsValues();
            this.needsEvictedKeys = listener.listener.needsEvictedKeys();
            this.kinds = listener.listener.kinds();
        }

        @Override
        public boolean needsEvictedKeys() {
            return needsEvictedKeys;
        }

        @Override
        public Set<Change.Kind> kinds() {
            return kinds;
        }

        @Override
        public boolean needsValues() {
            return needsValues;
        }

        @Override
        public boolean isBacklogged() {
            HeldListener held = listener.get();
            return held != null && held.listener.isBacklogged();
        }

        @Override
        public boolean isSynchronous() {
            HeldListener held = listener.get();
            return held != null && held.listener.isSynchronous();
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

    /** @param cacheId supplies the current id of the cache */
    Subscription subscribe(LongSupplier cacheId, ChangeListener listener) {
        HeldListener held = new HeldListener(listener);
        listeners.add(held); // before the id is read, so that a concurrent recreation finds the listener
        try {
            held.start(cacheId);
        } catch (RuntimeException e) {
            held.close();
            throw e;
        }
        return held;
    }

    /** Moves all listeners to the recreated cache. */
    void resubscribeAll(long cacheId) {
        listeners.forEach(listener -> listener.resubscribe(cacheId));
    }

    /** Returns whether a listener has been notified that the cache was destroyed. */
    boolean sawDestroyed() {
        return destroyed;
    }

    /** Like {@link CacheStore#countUse}, but only the returned subscription keeps the supplier reachable. */
    Subscription countUse(String cache, Supplier<CacheUse> counts) {
        WeakReference<Supplier<CacheUse>> weak = new WeakReference<>(counts);
        Subscription subscription = store.countUse(cache, () -> {
            Supplier<CacheUse> known = weak.get();
            return known == null ? CacheUse.NONE : known.get();
        });
        return new HeldCounts(subscription, counts);
    }

    /** Keeps the supplier reachable for as long as the cache keeps its subscription. */
    private record HeldCounts(Subscription subscription, Supplier<CacheUse> counts) implements Subscription {
        @Override
        public void close() {
            subscription.close();
        }
    }
}
