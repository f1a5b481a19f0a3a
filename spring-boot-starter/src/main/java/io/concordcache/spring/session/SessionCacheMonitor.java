package io.concordcache.spring.session;

import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.OutcomeUnknownException;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreUnavailableException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the session cache open on a background thread, so that an instance without requests also publishes events after the store
 * has become available or the cache was replaced. Thread-safe.
 */
final class SessionCacheMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SessionCacheMonitor.class);

    /** The check interval while the cache is missing or the store is unavailable. */
    private static final long RETRY_MILLIS = 250;

    /** The normal check interval. A subscription can end silently when the cluster is replaced. */
    private static final long CHECK_MILLIS = 5_000;

    private final SessionEntries entries;
    private final Semaphore requests;
    private volatile boolean isClosed;

    /** @param requests each permit triggers an immediate check */
    SessionCacheMonitor(SessionEntries entries, Semaphore requests) {
        this.entries = entries;
        this.requests = requests;
    }

    /**
     * Opens the cache now, or in the background if the store is unavailable or full.
     *
     * @throws RequestRejectedException if the application may not use or create the cache
     * @throws io.concordcache.raft.config.ConfigurationException if the cache belongs to another application
     */
    void start() {
        CacheStore store = entries.store();
        long pauseMillis = check();
        Thread thread = new Thread(() -> run(store, pauseMillis), "concord-sessions-monitor");
        thread.setDaemon(true);
        thread.start();
    }

    /** Returns the milliseconds until the next check. */
    private long check() {
        try {
            long cacheId = entries.store().outage() == null ? entries.refresh() : 0;
            return cacheId == 0 ? RETRY_MILLIS : CHECK_MILLIS;
        } catch (StoreUnavailableException | OutcomeUnknownException e) {
            LOG.debug("The session cache is unavailable: {}", e.getMessage());
            return RETRY_MILLIS;
        } catch (RequestRejectedException e) {
            if (e.reason() != RequestRejectedException.Reason.STORE_FULL) {
                throw e;
            }
            LOG.debug(
                    "There is no room for the session cache yet: {}",
                    e.getMessage()); // new sessions fail with the reason
            return CHECK_MILLIS;
        }
    }

    private void run(CacheStore store, long firstPauseMillis) {
        CacheStore.Subscription outages = store.onOutageChange(requests::release);
        long pauseMillis = firstPauseMillis;
        boolean isFailing = false;
        try (outages) {
            while (awaitCheck(pauseMillis)) {
                try {
                    pauseMillis = check();
                    isFailing = false;
                } catch (RuntimeException e) {
                    if (!isFailing && !isClosed && !isStoreClosed(e)) {
                        LOG.warn("The session cache cannot be opened, so session events may be missed; retrying", e);
                    }
                    isFailing = true;
                    pauseMillis = CHECK_MILLIS;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** False once the monitor is closed. */
    private boolean awaitCheck(long millis) throws InterruptedException {
        if (!isClosed && requests.tryAcquire(millis, TimeUnit.MILLISECONDS)) {
            requests.drainPermits();
        }
        return !isClosed;
    }

    private static boolean isStoreClosed(RuntimeException failure) {
        return failure instanceof RequestRejectedException rejected
                && rejected.reason() == RequestRejectedException.Reason.STORE_CLOSED;
    }

    @Override
    public void close() {
        isClosed = true;
        requests.release();
    }
}
