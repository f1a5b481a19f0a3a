package io.concordcache.jcache;

import io.concordcache.jcache.management.CacheStatistics;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.CacheStore.Subscription;
import io.concordcache.raft.store.ChangeListener;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Subscribes an open cache to its destruction, and to its evictions once statistics are enabled. Thread-safe. */
final class CacheWatcher {
    private static final Logger LOG = LoggerFactory.getLogger(CacheWatcher.class);

    private final CacheStore store;
    private final long cacheId;
    private final CacheStatistics statistics;
    private final Runnable onDestroyed;

    // Guarded by this.
    private final List<Subscription> subscriptions = new ArrayList<>();
    private boolean isCounting;
    private boolean closed;

    /** @throws StoreException if the store does not respond */
    CacheWatcher(CacheStore store, long cacheId, CacheStatistics statistics, Runnable onDestroyed) {
        this.store = store;
        this.cacheId = cacheId;
        this.statistics = statistics;
        this.onDestroyed = onDestroyed;
        isCounting = statistics.isEnabled();
        subscribe(isCounting ? Set.of(Change.Kind.DESTROYED, Change.Kind.EVICTED) : Set.of(Change.Kind.DESTROYED));
    }

    /** Starts counting evictions if statistics were enabled. May block; if the store does not respond, the next call tries again. */
    synchronized void update() {
        if (statistics.isEnabled() && !isCounting && !closed) {
            try {
                subscribe(Set.of(Change.Kind.EVICTED));
                isCounting = true;
            } catch (StoreException e) {
                LOG.debug("the evictions of cache {} cannot be counted now", cacheId, e);
            }
        }
    }

    /** A user without read permission receives no changes. */
    private void subscribe(Set<Change.Kind> kinds) {
        try {
            subscriptions.add(store.subscribe(cacheId, new Listener(kinds)));
        } catch (RequestRejectedException e) {
            if (e.reason() != RequestRejectedException.Reason.FORBIDDEN) {
                throw e;
            }
        }
    }

    synchronized void close() {
        closed = true;
        subscriptions.forEach(Subscription::close);
    }

    private final class Listener implements ChangeListener {
        private final Set<Change.Kind> kinds;

        Listener(Set<Change.Kind> kinds) {
            this.kinds = kinds;
        }

        @Override
        public void changed(Change change) {
            if (change.kind() == Change.Kind.DESTROYED) {
                onDestroyed.run();
            } else if (change.kind() == Change.Kind.EVICTED && kinds.contains(change.kind())) {
                statistics.evicted();
            }
        }

        @Override
        public Set<Change.Kind> kinds() {
            return kinds;
        }

        @Override
        public boolean needsEvictedKeys() {
            return false;
        }

        @Override
        public boolean needsValues() {
            return false;
        }

        @Override
        public boolean isAwaited() {
            return false;
        }
    }
}
