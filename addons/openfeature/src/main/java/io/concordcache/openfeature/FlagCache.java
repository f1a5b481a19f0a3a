package io.concordcache.openfeature;

import io.concordcache.jcache.CacheHandle;
import io.concordcache.jcache.CacheOutcomeUnknownException;
import io.concordcache.jcache.CacheRejectedException;
import io.concordcache.jcache.CacheUnavailableException;
import io.concordcache.jcache.ConcordCache;
import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.jcache.ConcordConfiguration;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.log.DaemonThreads;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ChangeListener;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreHolder;
import io.concordcache.raft.store.concurrent.BackgroundTimer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import javax.cache.CacheException;
import javax.cache.CacheManager;
import javax.cache.configuration.CacheEntryListenerConfiguration;
import javax.cache.configuration.MutableCacheEntryListenerConfiguration;
import javax.cache.expiry.CreatedExpiryPolicy;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A provider's flag cache. Keeps the cache open and observed across outages and destruction, even while no flag is
 * evaluated. Thread-safe.
 */
final class FlagCache implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("io.concordcache.openfeature.ConcordFeatureProvider");
    private static final long RETRY_MILLIS = 1_000;

    /** The events that a provider reports to the SDK. */
    interface Events {
        void changed(List<String> flags);

        void stale(String why);

        void ready();
    }

    private final CacheManager manager;
    private final CacheStore store;
    private final CacheHandle<String, Object> handle;
    private final Events events;
    private final CacheEntryListenerConfiguration<String, Object> listener;
    private final CacheStore.Subscription outages;
    private final KnownFlags known = new KnownFlags();
    private final AtomicBoolean missedChanges = new AtomicBoolean();
    private final AtomicBoolean retryScheduled = new AtomicBoolean();

    /** Has a thread only while there is work. */
    private final ScheduledThreadPoolExecutor worker;

    private volatile @Nullable ConcordCache<String, Object> current;

    /** The subscription of the {@link CacheWatcher}. This and the next field are guarded by this. */
    private CacheStore.@Nullable Subscription watching;

    private long watchedId;

    /** The value of {@link CacheStore#rollbacks} to which the known timestamps belong. */
    private final AtomicLong rollbacks = new AtomicLong();

    /** Confined to the worker thread. */
    private boolean reportedStale;

    private FlagCache(CacheManager manager, String name, Events events) {
        this.manager = manager;
        this.store = manager.unwrap(StoreHolder.class).store();
        this.events = events;
        rollbacks.set(store.rollbacks());
        worker = new BackgroundTimer(DaemonThreads.named("concord-flag-events"), store::tracing);
        worker.setKeepAliveTime(RETRY_MILLIS, TimeUnit.MILLISECONDS);
        worker.allowCoreThreadTimeOut(true);
        listener = new MutableCacheEntryListenerConfiguration<>(
                () -> new FlagListener(known, events::changed, this::reloadSoon, this::refreshLater),
                null,
                false,
                false);
        handle = new CacheHandle<>(
                manager,
                name,
                () -> ConcordConfiguration.builder(String.class, Object.class)
                        .unbounded()
                        // Unlike EternalExpiryPolicy, this overrides a TTL in the settings.
                        .expiry(CreatedExpiryPolicy.factoryOf(javax.cache.expiry.Duration.ETERNAL))
                        .build(),
                this::opened);
        outages = store.onOutageChange(this::reloadSoon);
    }

    /**
     * Opens the cache, or defers that to the background if the store does not respond or is full.
     *
     * @throws CacheException if the store rejects the request
     * @throws IllegalStateException if the manager is closed
     */
    static FlagCache open(CacheManager manager, String name, Events events) {
        manager.unwrap(ConcordCacheManager.class).keepOnHomeShard(name);
        FlagCache flags = new FlagCache(manager, name, events);
        try {
            var _ = flags.reopen();
            flags.warnIfEvictable();
        } catch (CacheUnavailableException | CacheOutcomeUnknownException e) {
            flags.missedChanges.set(true);
        } catch (RuntimeException e) {
            if (!CacheRejectedException.isStoreFull(e)) {
                flags.close();
                throw e;
            }
            flags.missedChanges.set(true);
        }
        if (flags.staleReason() != null) {
            flags.refreshLater(); // not now: the SDK sets the state READY when the initialization returns
        }
        return flags;
    }

    /** The store protects only the default name, and other code may have created the cache with the default bounds. */
    private void warnIfEvictable() {
        CacheInfo info;
        try {
            info = store.cache(handle.name());
        } catch (StoreException e) {
            return; // evaluations report it
        }
        if (info != null && info.definition().isEvictableForBudget()) {
            LOG.warn(
                    "The flag cache '{}' is bounded, so flags may be evicted when the store nears memory.max; run"
                            + " 'concord cache alter {} --max-entries unlimited --max-bytes unlimited'",
                    handle.name(),
                    handle.name());
        }
    }

    private synchronized void opened(ConcordCache<String, Object> cache) {
        if (worker.isShutdown()) {
            return;
        }
        watch();
        cache.registerCacheEntryListener(listener);
        boolean isSuccessor = current != null;
        current = cache;
        if (isSuccessor) {
            reloadSoon();
        }
    }

    /** Subscribes to the current cache of this name, unless already subscribed. */
    private synchronized void watch() {
        try {
            CacheInfo info = store.cache(handle.name());
            if (worker.isShutdown() || info == null || (watching != null && info.id() == watchedId)) {
                return;
            }
            CacheStore.Subscription next = store.subscribe(info.id(), new CacheWatcher());
            if (watching != null) {
                watching.close();
                known.reset();
            }
            watching = next;
            watchedId = info.id();
        } catch (StoreException e) {
            missedChanges.set(true);
            refreshLater();
        }
    }

    /** Observes the changes for which JCache has no events. Runs on the thread that applies the log. */
    private final class CacheWatcher implements ChangeListener {
        @Override
        public void changed(Change change) {
            if (change.kind() == Change.Kind.CLEARED || change.kind() == Change.Kind.DESTROYED) {
                known.cleared(change.stamp());
            }
            if (change.kind() == Change.Kind.CLEARED) {
                schedule(() -> events.changed(List.copyOf(new TreeSet<>(known.names()))), 0);
            } else if (change.kind() == Change.Kind.EVICTED) {
                reloadSoon();
            }
        }

        @Override
        public void missed() {
            reloadSoon();
        }

        @Override
        public boolean isAwaited() {
            return false;
        }

        @Override
        public boolean needsValues() {
            return false;
        }
    }

    private void reloadSoon() {
        missedChanges.set(true);
        schedule(this::refresh, 0);
    }

    private ConcordCache<String, Object> cache() {
        ConcordCache<String, Object> cache = current;
        return cache == null || cache.isClosed() ? reopen() : cache;
    }

    private ConcordCache<String, Object> reopen() {
        // The handle would change the bounds and the TTL of an existing cache.
        var _ = manager.unwrap(ConcordCacheManager.class).getCacheAsDefined(handle.name());
        return handle.get();
    }

    boolean isInOutage() {
        return store.outage() != null;
    }

    /** Returns whether the cache has ever been open. */
    boolean wasOpened() {
        return current != null;
    }

    /** Reads a flag at the cache's level; returns null if there is none. */
    @Nullable
    Flag get(String key) {
        try {
            return read(cache(), key);
        } catch (IllegalStateException e) {
            return read(reopen(), key); // it was destroyed
        }
    }

    private @Nullable Flag read(ConcordCache<String, Object> cache, String key) {
        Object stored = cache.get(key);
        KnownFlags.State last = known.get(key);
        if (last == null ? stored == null : last.has(stored)) {
            return last == null ? null : last.flag(key);
        }
        try {
            return readVersioned(cache, key).flag(key);
        } catch (CacheUnavailableException e) {
            // The outage began between the two reads. The first result has no version, so rank it just above the last.
            known.update(key, new KnownFlags.State(stored, last == null ? 0 : last.stamp() + 1));
            throw e;
        }
    }

    private KnownFlags.State readVersioned(ConcordCache<String, Object> cache, String key) {
        long now = store.rollbacks();
        if (rollbacks.getAndAccumulate(now, Math::max) < now) {
            known.forgetStamps();
        }
        KnownFlags.State last = known.get(key);
        long absentSince = Math.max(store.lastStamp(), last == null ? 0 : last.stamp());
        KnownFlags.State state = cache.getVersioned(key)
                .map(found -> new KnownFlags.State(found.value(), found.version()))
                .orElseGet(() -> new KnownFlags.State(null, absentSince));
        known.update(key, state);
        return state;
    }

    /** Returns the newest state seen by an evaluation or event, or else the state in a replica or near cache. */
    @Nullable
    Flag lastKnown(String key) {
        KnownFlags.State last = known.get(key);
        return (last != null ? last : new KnownFlags.State(cache().get(key, ReadLevel.EVENTUAL), 0)).flag(key);
    }

    private @Nullable String staleReason() {
        String outage = store.outage();
        return outage != null || wasOpened() ? outage : "the cache '" + handle.name() + "' is not open yet";
    }

    private void refresh() {
        try {
            if (!isInOutage()) {
                var _ = cache();
            }
            reportState();
            if (!isInOutage() && missedChanges.getAndSet(false)) {
                events.changed(reload());
            }
        } catch (CacheException | IllegalStateException e) {
            if (!manager.isClosed()) {
                reportState();
                missedChanges.set(true);
                refreshLater();
            }
        }
    }

    /** Reads all flags again, so that the next outage serves no value from before this one. Returns their names. */
    private List<String> reload() {
        Set<String> flags = new TreeSet<>(flagNames());
        flags.addAll(known.names());
        watch();
        for (String flag : flags) {
            try {
                var _ = readVersioned(cache(), flag);
            } catch (CacheRejectedException e) {
                // This node cannot read the value; evaluating the flag reports the error.
            }
        }
        return List.copyOf(flags);
    }

    private List<String> flagNames() {
        List<String> flags = new ArrayList<>();
        ConcordCache<String, Object> cache = cache();
        try {
            cache.forEach(entry -> flags.add(entry.getKey()));
        } catch (CacheUnavailableException e) {
            throw e;
        } catch (CacheException e) {
            // A value that this node cannot read ends the list; a retry would not help, and evaluating the flag reports
            // the error.
        }
        return flags;
    }

    private void reportState() {
        String why = staleReason();
        if (why != null && !reportedStale) {
            events.stale(why);
        } else if (why == null && reportedStale) {
            events.ready();
        }
        reportedStale = why != null;
    }

    private void refreshLater() {
        if (retryScheduled.compareAndSet(false, true)) {
            schedule(
                    () -> {
                        retryScheduled.set(false);
                        refresh();
                    },
                    RETRY_MILLIS);
        }
    }

    private void schedule(Runnable task, long millis) {
        try {
            var _ = worker.schedule(task, millis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            // closed
        }
    }

    /** Stops observing; the cache stays open in its manager. */
    @Override
    public synchronized void close() {
        outages.close();
        worker.shutdownNow();
        if (watching != null) {
            watching.close();
        }
        ConcordCache<String, Object> cache = current;
        try {
            if (cache != null) {
                cache.deregisterCacheEntryListener(listener);
            }
        } catch (IllegalStateException e) {
            // a closed cache has no listeners
        }
    }
}
