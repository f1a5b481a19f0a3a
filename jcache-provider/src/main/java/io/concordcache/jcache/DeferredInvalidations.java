package io.concordcache.jcache;

import io.concordcache.jcache.operation.ExceptionTranslator;
import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreUnavailableException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import javax.cache.CacheException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Retries invalidations that failed after the source of the data had changed. They are retried in the background until
 * the store acknowledges them, and before any other call of this manager on their cache, so this manager never returns
 * the stale entry. Other nodes can read it until then. Pending invalidations are lost if the process exits. No cache
 * writer is called. In a partitioned cache each shard is retried by itself, and only calls on the affected keys depend on it.
 *
 * <p>Obtain a manager's instance with {@code manager.unwrap(DeferredInvalidations.class)}. Thread-safe; no public
 * method blocks on the store or throws its failures.
 */
public final class DeferredInvalidations {
    /** Beyond this number of keys the whole cache is cleared, or the hash slot of each further key of a partitioned cache. */
    static final int MAX_KEYS = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger(DeferredInvalidations.class);

    /** Short, because an attempt sends nothing during an outage. */
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** The number of keys of one shard that an attempt encodes before it finds out whether the shard is back. */
    private static final int CHUNK = 256;

    private final ConcordCacheManager manager;
    private final Map<String, PendingInvalidations> byCache = new ConcurrentHashMap<>();
    private final AtomicBoolean retrying = new AtomicBoolean();

    /** Read by every cache call; written under the lock of this. */
    private volatile boolean hasPending;

    DeferredInvalidations(ConcordCacheManager manager) {
        this.manager = manager;
    }

    /**
     * Returns whether a cache call failed because the store did not respond, so that a retry may succeed; false for
     * null.
     */
    public static boolean isTransient(@Nullable Throwable failure) {
        return failure instanceof CacheUnavailableException || failure instanceof CacheOutcomeUnknownException;
    }

    /**
     * Defers the removal of a key. If this manager does not have the cache open by then, the cache is cleared instead.
     *
     * @param key must not change afterwards
     */
    public void invalidate(String cacheName, Object key) {
        int slot = slotOf(cacheName, Objects.requireNonNull(key, "the key is null"));
        Object copy = AnnotationSupport.copyKey(manager, cacheName, key);
        defer(cacheName, pending -> pending.add(copy, slot));
    }

    /** Defers the removal of all entries. */
    public void clear(String cacheName) {
        defer(cacheName, pending -> pending.addClear(SlotSet.ALL));
    }

    /** Returns the hash slot of a key of an open partitioned cache, otherwise {@link PendingInvalidations#ANY_SLOT}. */
    private int slotOf(String cacheName, @Nullable Object key) {
        CacheComponents<?, ?> cache = manager.openCache(cacheName);
        try {
            return cache == null || key == null || !cache.isPartitioned
                    ? PendingInvalidations.ANY_SLOT
                    : cache.codec.slotOf(key);
        } catch (RuntimeException e) {
            return PendingInvalidations.ANY_SLOT; // the cache cannot encode the key
        }
    }

    private void defer(String cacheName, Consumer<PendingInvalidations> addition) {
        synchronized (this) {
            addition.accept(byCache.computeIfAbsent(cacheName, name -> new PendingInvalidations(MAX_KEYS)));
            hasPending = true;
        }
        retryInBackground();
    }

    boolean hasPending() {
        return hasPending;
    }

    private void retryInBackground() {
        if (hasPending && !manager.isClosed() && retrying.compareAndSet(false, true)) {
            try {
                manager.executor().execute(this::retry);
            } catch (RejectedExecutionException e) {
                retrying.set(false); // the manager is closing, and reports what is left
            }
        }
    }

    private void retry() {
        try {
            while (!flushAll() && !manager.isClosed()) {
                LockSupport.parkNanos(RETRY_NANOS);
            }
        } finally {
            retrying.set(false);
        }
        retryInBackground();
    }

    /** Returns true if nothing is pending any more. */
    private boolean flushAll() {
        for (String cacheName : byCache.keySet()) {
            try {
                flush(cacheName);
            } catch (CacheException e) {
                LOG.debug("Deferred invalidations failed again", e);
            }
        }
        return !hasPending;
    }

    /** As {@link #flush(String)}, but fails only if an invalidation that may concern these keys remains. */
    void flush(String cacheName, Collection<?> keys) {
        if (concerns(cacheName, keys)) {
            try {
                flush(cacheName);
            } catch (CacheException e) {
                if (concerns(cacheName, keys)) {
                    throw e;
                }
            }
        }
    }

    private boolean concerns(String cacheName, Collection<?> keys) {
        PendingInvalidations pending = hasPending ? byCache.get(cacheName) : null;
        return pending != null && keys.stream().anyMatch(key -> pending.concerns(slotOf(cacheName, key)));
    }

    /** Sends the pending invalidations of a cache, if any. Blocks and fails like a write. */
    void flush(String cacheName) {
        PendingInvalidations pending = hasPending ? byCache.get(cacheName) : null;
        if (pending == null) {
            return;
        }
        try {
            CacheStore store = manager.node().store();
            CacheComponents<?, ?> cache = manager.openCache(cacheName);
            lock(store, pending, cache != null && cache.isPartitioned);
            try {
                send(store, cacheName, cache, pending);
            } finally {
                pending.flushing.unlock();
                forgetIfEmpty(cacheName, pending);
            }
        } catch (StoreException e) {
            throw ExceptionTranslator.translate(e, cacheName);
        }
    }

    /** @param isPartitioned whether the cache may be available during an outage of the home shard */
    private static void lock(CacheStore store, PendingInvalidations pending, boolean isPartitioned) {
        String outage = isPartitioned ? null : store.outage();
        if (outage != null) {
            throw new StoreUnavailableException("not done: " + outage);
        }
        try {
            if (!pending.flushing.tryLock(store.operationTimeout().toNanos(), TimeUnit.NANOSECONDS)) {
                throw new StoreUnavailableException("not done: earlier invalidations are still being retried");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreUnavailableException("not done: interrupted", e);
        }
    }

    /** Tries every shard, and then throws the last failure. */
    private void send(
            CacheStore store, String cacheName, @Nullable CacheComponents<?, ?> cache, PendingInvalidations pending) {
        boolean isRouted = cache != null && cache.isPartitioned;
        CacheException failure = null;
        for (SlotSet shard : slotsByShard(store, cacheName, cache)) {
            try {
                invalidateKeys(cacheName, cache, pending, shard);
                SlotSet clear = pending.takeClear(shard);
                if (clear != null) {
                    sendOrDrop(cacheName, () -> clearNow(store, cacheName, isRouted ? cache : null, clear));
                    pending.settle(clear);
                }
            } catch (CacheException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    private List<SlotSet> slotsByShard(CacheStore store, String cacheName, @Nullable CacheComponents<?, ?> cache) {
        if (cache != null) {
            return cache.client.store().slotsByShard(cache.client.cacheId());
        }
        try {
            CacheInfo info = store.cache(cacheName);
            return info == null ? List.of(SlotSet.ALL) : store.slotsByShard(info.id());
        } catch (RequestRejectedException e) {
            return List.of(SlotSet.ALL); // the clear reports it
        }
    }

    /** Replaces the keys that cannot be removed individually with a clear. */
    private void invalidateKeys(
            String cacheName, @Nullable CacheComponents<?, ?> cache, PendingInvalidations pending, SlotSet shard) {
        List<PendingInvalidations.Key> keys = pending.keysIn(shard);
        for (int from = 0; from < keys.size(); from += CHUNK) {
            List<PendingInvalidations.Key> chunk = keys.subList(from, Math.min(keys.size(), from + CHUNK));
            sendOrDrop(cacheName, () -> {
                if (cache == null || !invalidate(cache, chunk)) {
                    pending.addClearOf(chunk);
                }
            });
            pending.settle(chunk);
        }
    }

    /** Drops invalidations that can never succeed, so that they do not block the cache forever. */
    private void sendOrDrop(String cacheName, Runnable sending) {
        try {
            sending.run();
        } catch (RuntimeException e) {
            if (isTransient(e)) {
                throw e;
            }
            if (manager.isClosed()) {
                throw new CacheException("not done: the cache manager is closed", e); // closing reports what is left
            }
            LOG.error(
                    "Cache '{}' may hold stale entries, because their invalidation was rejected; clear it",
                    cacheName,
                    e);
        }
    }

    /** Returns false if the keys cannot be removed individually. */
    private static boolean invalidate(CacheComponents<?, ?> cache, List<PendingInvalidations.Key> keys) {
        try {
            cache.writes.invalidateAll(
                    keys.stream().map(PendingInvalidations.Key::key).toList());
            return true;
        } catch (CacheRejectedException | ClassCastException | IllegalStateException e) {
            return false;
        }
    }

    /** @param routed the open partitioned cache, which needs no lookup on the home shard; otherwise null */
    private void clearNow(CacheStore store, String cacheName, @Nullable CacheComponents<?, ?> routed, SlotSet slots) {
        try {
            if (routed != null
                    && routed.client
                            .store()
                            .clearSlots(routed.client.cacheId(), slots)
                            .held()) {
                return;
            }
            CacheInfo info = store.cache(cacheName);
            // An instance keeps a cache that was claimed while it had it open.
            CacheComponents<?, ?> open = manager.openCache(cacheName);
            if (info != null
                    && ((open != null && open.matches(info))
                            || manager.ownership(cacheName).admits(info.definition()))) {
                var _ = store.clearSlots(info.id(), slots);
            }
        } catch (StoreException e) {
            throw ExceptionTranslator.translate(e, cacheName);
        }
    }

    private synchronized void forgetIfEmpty(String cacheName, PendingInvalidations pending) {
        if (pending.isEmpty()) {
            byCache.remove(cacheName, pending);
            hasPending = !byCache.isEmpty();
        }
    }

    /** Makes a last attempt before the manager closes its caches. */
    void close() {
        if (hasPending && !flushAll()) {
            LOG.error(
                    "The caches {} may hold stale entries, because the store was unavailable when they were to be invalidated;"
                            + " clear them",
                    byCache.keySet());
        }
    }
}
