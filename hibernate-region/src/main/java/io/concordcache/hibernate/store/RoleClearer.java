package io.concordcache.hibernate.store;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.FeatureLevel;
import io.concordcache.raft.core.LockId;
import io.concordcache.raft.core.Outcome;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.RoleClears;
import io.concordcache.raft.store.StoreException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Clears roles outside transactions, counts all clears, and knows whether the store can lock less than a region. Thread-safe. */
public final class RoleClearer {
    /** For a lock that protects no commit, and so may expire early. A long one would keep entries uncached after a crash. */
    static final long LOCK_MILLIS = 5_000;

    private static final Logger LOG = LoggerFactory.getLogger(RoleClearer.class);
    private static final long RECHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final CacheStore store;
    private final RetryTimer timer;
    private final Supplier<LockId> lockIds;
    private final AtomicBoolean hasWarned = new AtomicBoolean();
    private final AtomicBoolean isCheckQueued = new AtomicBoolean();
    private volatile boolean hasPrefixLocks;
    private volatile boolean isLevelTooLow;
    private volatile long nextCheckNanos = System.nanoTime();

    /** That of any open region; 0 for none. */
    private volatile long cacheId;

    RoleClearer(CacheStore store, RetryTimer timer, Supplier<LockId> lockIds) {
        this.store = store;
        this.timer = timer;
        this.lockIds = lockIds;
    }

    /** Does not block. While the answer is false, the feature level is read again in the background. */
    public boolean hasPrefixLocks() {
        if (isCheckDue() && cacheId != 0 && store.outage() == null && isCheckQueued.compareAndSet(false, true)) {
            var unused = timer.schedule(
                    () -> {
                        isCheckQueued.set(false);
                        readLevel(cacheId);
                    },
                    Duration.ZERO);
        }
        return hasPrefixLocks;
    }

    private boolean isCheckDue() {
        return !hasPrefixLocks && System.nanoTime() - nextCheckNanos >= 0;
    }

    /** Reads the feature level of a region's store, unless it is known to suffice or has just been read. */
    public void readLevel(long regionCacheId) {
        cacheId = regionCacheId;
        if (isCheckDue()) {
            try {
                hasPrefixLocks = store.featureLevel(regionCacheId) >= FeatureLevel.PREFIX_LOCKS;
                isLevelTooLow = !hasPrefixLocks;
            } catch (StoreException e) {
                LOG.debug("Cannot read the feature level", e);
            }
            nextCheckNanos = System.nanoTime() + RECHECK_NANOS;
        }
    }

    /** After a rejected lock, the store may be another one, at a lower level. */
    void forgetLevel() {
        hasPrefixLocks = false;
        nextCheckNanos = System.nanoTime();
    }

    public void count(RoleHandle role, ClearCause cause) {
        role.region().recordClear(role.prefix(), cause);
        if (role.prefix().length() > 0) {
            RoleClears.of(store).record(role.region().cacheName(), role.name(), cause.label());
        }
        if (cause == ClearCause.FEATURE_LEVEL && isLevelTooLow && !hasWarned.getAndSet(true)) {
            LOG.warn(
                    "Writes of single rows clear regions such as {} until the store has feature level {}: run 'concord upgrade finalize', or set feature-level",
                    role.region().getName(),
                    FeatureLevel.PREFIX_LOCKS);
        }
    }

    /**
     * Removes entries, and rejects the role's loads by transactions that are already running.
     *
     * @throws StoreException if the store does not acknowledge that
     */
    Outcome clear(long regionCacheId, RoleHandle role, RoleLock extent, ClearCause cause) {
        LockBuilder builder = new LockBuilder(hasPrefixLocks());
        builder.addRole(regionCacheId, role, extent);
        Command.SoftLock lock = builder.build(lockIds.get(), LOCK_MILLIS, List.of());
        Outcome outcome;
        try {
            outcome = store.execute(lock.prefixes().isEmpty() ? new Command.Clear(regionCacheId) : lock);
        } catch (RequestRejectedException e) {
            forgetLevel();
            throw e;
        }
        if (outcome.held() && (extent.isAll() || lock.prefixes().isEmpty())) {
            count(role, cause);
        }
        if (outcome.held() && !lock.prefixes().isEmpty()) {
            var unused = store.execute(new Command.SoftUnlock(lock.id(), List.of(), List.of()));
        }
        return outcome;
    }
}
