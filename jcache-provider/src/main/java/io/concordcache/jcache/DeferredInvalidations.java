package io.concordcache.jcache;

import io.concordcache.jcache.operation.ExceptionTranslator;
import io.concordcache.raft.core.CacheInfo;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.log.Log;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreUnavailableException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import javax.cache.CacheException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Retries invalidations that failed after the source of the data had changed. They are retried in the background until
 * the store acknowledges them, and before any other call of this manager on their cache, so this manager never returns
 * the stale entry. Other nodes can read it until then. Pending invalidations are lost if the process exits. No cache
 * writer is called.
 *
 * <p>Obtain a manager's instance with {@code manager.unwrap(DeferredInvalidations.class)}. Thread-safe; no public
 * method blocks on the store or throws its failures.
 */
public final class DeferredInvalidations {
    /** With more keys than this the whole cache is cleared. */
    static final int MAX_KEYS = 10_000;

    private static final Logger LOG = Log.of(DeferredInvalidations.class);

    /** Short, because an attempt sends nothing during an outage. */
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final Object ALL_KEYS = new Object();

    /** Each key has a token that changes when it is deferred again, so that a running attempt does not settle the later failure. */
    private record Pending(Map<Object, Object> keys, ReentrantLock flushing) {}

    private final ConcordCacheManager manager;
    private final Map<String, Pending> byCache = new ConcurrentHashMap<>();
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
        defer(cacheName, Objects.requireNonNull(key, "the key is null"));
    }

    /** Defers the removal of all entries. */
    public void clear(String cacheName) {
        defer(cacheName, ALL_KEYS);
    }

    private void defer(String cacheName, Object key) {
        synchronized (this) {
            Map<Object, Object> keys = byCache.computeIfAbsent(
                            cacheName, name -> new Pending(new ConcurrentHashMap<>(), new ReentrantLock()))
                    .keys();
            keys.put(keys.size() >= MAX_KEYS || keys.containsKey(ALL_KEYS) ? ALL_KEYS : key, new Object());
            hasPending = true;
        }
        retryInBackground();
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

    /** Sends the pending invalidations of a cache, if any. Blocks and fails like a write. */
    void flush(String cacheName) {
        Pending pending = hasPending ? byCache.get(cacheName) : null;
        if (pending == null) {
            return;
        }
        try {
            CacheStore store = manager.node().store();
            lock(store, pending);
            try {
                Map<Object, Object> sent = new HashMap<>(pending.keys());
                sendOrDrop(store, cacheName, sent);
                settle(cacheName, pending, sent);
            } finally {
                pending.flushing().unlock();
            }
        } catch (StoreException e) {
            throw ExceptionTranslator.translate(e, cacheName);
        }
    }

    private static void lock(CacheStore store, Pending pending) {
        String outage = store.outage();
        if (outage != null) {
            throw new StoreUnavailableException("not done: " + outage);
        }
        try {
            if (!pending.flushing().tryLock(store.operationTimeout().toNanos(), TimeUnit.NANOSECONDS)) {
                throw new StoreUnavailableException("not done: earlier invalidations are still being retried");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreUnavailableException("not done: interrupted", e);
        }
    }

    /** Drops invalidations that can never succeed, so that they do not block the cache forever. */
    private void sendOrDrop(CacheStore store, String cacheName, Map<Object, Object> sent) {
        try {
            if (!sent.isEmpty() && (sent.containsKey(ALL_KEYS) || !invalidateKeys(cacheName, sent))) {
                clearNow(store, cacheName);
            }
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
    private boolean invalidateKeys(String cacheName, Map<Object, Object> sent) {
        CacheComponents<?, ?> cache = manager.openCache(cacheName);
        if (cache == null) {
            return false;
        }
        try {
            cache.writes.invalidateAll(sent.keySet());
            return true;
        } catch (CacheRejectedException | ClassCastException | IllegalStateException e) {
            return false;
        }
    }

    private static void clearNow(CacheStore store, String cacheName) {
        try {
            CacheInfo info = store.cache(cacheName);
            if (info != null) {
                var unused = store.execute(new Command.Clear(info.id()));
            }
        } catch (StoreException e) {
            throw ExceptionTranslator.translate(e, cacheName);
        }
    }

    private synchronized void settle(String cacheName, Pending pending, Map<Object, Object> sent) {
        sent.forEach(pending.keys()::remove);
        if (pending.keys().isEmpty()) {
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
