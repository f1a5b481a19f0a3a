package io.concordcache.hibernate.check;

import io.concordcache.hibernate.store.StoreConnection;
import io.concordcache.hibernate.transaction.ConnectionChanges;
import io.concordcache.hibernate.transaction.ConnectionLock;
import io.concordcache.raft.store.StoreException;
import java.util.function.BooleanSupplier;
import org.hibernate.cache.CacheException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A soft lock on all roles and query spaces, which keeps the other instances from hits until they have acted on a signal. Thread-safe. */
final class HeldEverything {
    private static final Logger LOG = LoggerFactory.getLogger(HeldEverything.class);

    /** The other instances have compared the fingerprint themselves by then. */
    private static final long MAX_NANOS = 2 * CheckSchedule.COMPARE_NANOS;

    private final StoreConnection store;
    private final CheckedCache cache;
    private @Nullable ConnectionLock lock;
    private long sinceNanos;

    HeldEverything(StoreConnection store, CheckedCache cache) {
        this.store = store;
        this.cache = cache;
    }

    /**
     * Takes the lock unless it is held. A store that refuses it serves no hits either.
     *
     * @param demand makes the condition of {@link #releaseIf} false
     */
    synchronized void holdFor(Runnable demand) {
        try {
            sinceNanos = System.nanoTime();
            ConnectionChanges everything = cache.everything();
            if (lock == null && everything.needsLock() && !store.isClosed()) {
                lock = ConnectionLock.acquire(store, everything, false);
            }
        } catch (CacheException | StoreException e) {
            LOG.debug("Cannot lock the regions until the other instances know of a change", e);
        } finally {
            demand.run();
        }
    }

    synchronized boolean isOverdue() {
        return System.nanoTime() - sinceNanos > MAX_NANOS;
    }

    synchronized void releaseIf(BooleanSupplier condition) {
        ConnectionLock held = lock;
        if (held != null && condition.getAsBoolean()) {
            lock = null;
            held.release(false);
        }
    }
}
