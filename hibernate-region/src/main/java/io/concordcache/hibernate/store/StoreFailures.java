package io.concordcache.hibernate.store;

import io.concordcache.raft.log.Causes;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.RequestRejectedException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Classifies the store's failures, and logs them at a bounded rate. Thread-safe. */
public final class StoreFailures {
    private static final Logger LOG = LoggerFactory.getLogger(StoreFailures.class);
    private static final long WARNING_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final CacheStore store;
    private final AtomicLong nextWarningNanos = new AtomicLong(System.nanoTime());
    private final Set<RegionHandle> tooLarge = ConcurrentHashMap.newKeySet();

    StoreFailures(CacheStore store) {
        this.store = store;
    }

    /** Logs at most one warning a minute, and none during an outage, which the store logs itself. */
    void warn(String what, Throwable why) {
        long now = System.nanoTime();
        long next = nextWarningNanos.get();
        if (store.outage() == null
                && now - next >= 0
                && nextWarningNanos.compareAndSet(next, now + WARNING_INTERVAL_NANOS)) {
            LOG.warn("{}: {}", what, why.getMessage());
        }
    }

    /** Returns whether a command failed because the store has reached its budget. */
    public static boolean isFull(Throwable failure) {
        return Causes.of(failure) instanceof RequestRejectedException e
                && e.reason() == RequestRejectedException.Reason.STORE_FULL;
    }

    public static boolean isTooLarge(RequestRejectedException e) {
        return switch (e.reason()) {
            case KEY_TOO_LARGE, VALUE_TOO_LARGE, BATCH_TOO_LARGE -> true;
            case NO_SUCH_CACHE,
                    NO_CLUSTER,
                    STORE_CLOSED,
                    UNAUTHENTICATED,
                    FORBIDDEN,
                    TOO_MANY_CACHES,
                    PARTITIONED,
                    NOT_OWNER,
                    NOT_UNDERSTOOD,
                    STORE_FULL -> false;
        };
    }

    void warnTooLarge(RegionHandle region, RequestRejectedException e) {
        if (tooLarge.add(region)) {
            LOG.warn(
                    "An entry of region {} is too large for the store and is read from the database each time: {}."
                            + " Raise the limit, or do not cache it",
                    region.getName(),
                    e.getMessage());
        }
    }
}
