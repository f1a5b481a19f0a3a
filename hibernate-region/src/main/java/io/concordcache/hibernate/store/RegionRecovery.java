package io.concordcache.hibernate.store;

import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.store.CacheStore;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Invalidates changes that were committed without a soft lock, by clearing their roles or replaying the
 * {@link Outbox}. After a rollback of the store, which has lost invalidations, it clears all regions. This node does not read the cache until that is done. Outages are detected by the store, not here.
 * Thread-safe.
 */
public final class RegionRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(RegionRecovery.class);

    /** The change of a region that is cleared because of a rollback. */
    private static final Object ROLLBACK = new Object();

    private final CacheStore store;
    private final RoleClearer clearer;
    private final RetryTimer timer;
    private final Duration lockTimeout;

    /** The number of transactions without a lock that may commit at any moment. */
    private final AtomicInteger inFlight = new AtomicInteger();

    /** Roles to clear. A new value marks a change that a clear in flight may not cover. */
    private final Map<RoleHandle, Object> dirty = new ConcurrentHashMap<>();

    /** A recovery covers the requests that were counted before it began. */
    private final AtomicLong requested = new AtomicLong();

    private final AtomicBoolean scheduled = new AtomicBoolean();
    private volatile long covered;
    private volatile long coveredRollbacks;
    private volatile Supplier<List<? extends RegionHandle>> regions = List::of;
    private volatile @Nullable Outbox outbox;

    /** Whether the last attempt failed. Guarded by this. */
    private boolean failing;

    RegionRecovery(CacheStore store, RoleClearer clearer, RetryTimer timer, Duration lockTimeout) {
        this.store = store;
        this.clearer = clearer;
        this.timer = timer;
        this.lockTimeout = lockTimeout;
        coveredRollbacks = store.rollbacks();
    }

    /**
     * Returns whether the cache may be read. The order of the checks matters: a transaction requests a recovery before
     * it leaves {@link #inFlight}.
     */
    boolean isComplete() {
        return store.outage() == null && inFlight.get() == 0 && covered == requested.get() && coversRollbacks();
    }

    /** Returns false, and requests a recovery, if the store has lost writes since the last one. Does not block. */
    boolean coversRollbacks() {
        boolean isCovered = coveredRollbacks == store.rollbacks();
        if (!isCovered) {
            request();
        }
        return isCovered;
    }

    void setRegions(Supplier<List<? extends RegionHandle>> all) {
        regions = all;
    }

    @Nullable
    Outbox outbox() {
        return outbox;
    }

    void setOutbox(Outbox table) {
        outbox = table;
        if (requested.get() > 0) {
            request(); // an outage during startup may have ended without a replay
        }
    }

    /** Suspends reads until a recovery that starts after this call has succeeded. Does not block. */
    void request() {
        requested.incrementAndGet();
        schedule(Duration.ZERO);
    }

    /** Like {@link #request}, for a recovery that also clears this role. */
    void requestClear(RoleHandle role) {
        dirty.put(role, new Object());
        request();
    }

    private void schedule(Duration delay) {
        if (scheduled.compareAndSet(false, true)) {
            var _ = timer.schedule(
                    () -> {
                        scheduled.set(false);
                        recover();
                    },
                    delay);
        }
    }

    private synchronized void recover() {
        long target = requested.get();
        if (covered == target || store.outage() != null) {
            return; // the end of an outage triggers another request
        }
        try {
            long rollbacks = store.rollbacks();
            if (rollbacks != coveredRollbacks) {
                regions.get().forEach(region -> dirty.putIfAbsent(RoleHandle.ofRegion(region), ROLLBACK));
            }
            Map.copyOf(dirty).forEach(this::clear);
            coveredRollbacks = rollbacks;
            Outbox table = outbox;
            if (table != null) {
                table.recover();
            }
            covered = target;
            failing = false;
        } catch (SQLException | RuntimeException e) {
            if (!failing) {
                LOG.warn(
                        "Changes made without a lock are not invalidated yet; retrying, and reading from the database meanwhile: {}",
                        e.getMessage());
            }
            failing = true;
            schedule(RetryTimer.RETRY_DELAY);
        }
    }

    /**
     * Finds the cache by name, because the region may have been recreated. A cache created later rejects loads that
     * started before it.
     */
    private void clear(RoleHandle role, Object change) {
        String cacheName = role.region().cacheName();
        CacheInfo cache = store.cache(cacheName);
        if (cache != null) {
            var _ = clearer.clear(cache.id(), role, RoleLock.ALL, ClearCause.OUTAGE);
            if (!ROLLBACK.equals(change)) { // of which the client has warned
                LOG.warn(
                        "Cleared {}, which transactions changed without a lock",
                        role.isAlone() ? cacheName : role.name() + " in " + cacheName);
            }
        }
        dirty.remove(role, change);
    }

    /** Makes a last attempt to clear, after the timer has stopped. Blocks on the store unless there is an outage. */
    void close() {
        if (!dirty.isEmpty()) {
            recover();
        }
        if (!dirty.isEmpty()) {
            LOG.warn(
                    "The session factory is closing before it could clear {}, which transactions changed without a lock."
                            + " Other nodes may read stale entries until they expire; clear these caches to prevent that",
                    dirty.keySet().stream()
                            .map(role -> role.region().cacheName())
                            .distinct()
                            .toList());
        }
    }

    /** Registers a transaction that is about to commit without a lock. */
    UnlockedWrite begin() {
        return new UnlockedWrite();
    }

    /**
     * A transaction without a lock. Like a soft lock, it expires after the lock timeout in case its completion is never
     * reported.
     */
    public final class UnlockedWrite {
        private final Set<RoleHandle> roles = ConcurrentHashMap.newKeySet();
        private final AtomicBoolean counted = new AtomicBoolean(true);
        private final Future<?> timeout;

        private UnlockedWrite() {
            inFlight.incrementAndGet();
            timeout = timer.schedule(this::invalidate, lockTimeout);
        }

        public void addRoles(Set<RoleHandle> changed) {
            roles.addAll(changed);
        }

        /** Reports that the transaction has committed or rolled back. */
        public void complete() {
            timeout.cancel(false);
            invalidate();
        }

        private void invalidate() {
            if (outbox == null) {
                roles.forEach(role -> dirty.put(role, new Object()));
            }
            request();
            if (counted.getAndSet(false)) {
                inFlight.decrementAndGet();
            }
        }
    }
}
