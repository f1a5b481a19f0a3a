package io.concordcache.hibernate.store;

import io.concordcache.hibernate.config.LockFailurePolicy;
import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.FeatureLevel;
import io.concordcache.raft.core.LockId;
import io.concordcache.raft.core.Outcome;
import io.concordcache.raft.core.Slot;
import io.concordcache.raft.log.Log;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.hibernate.cache.CacheException;
import org.slf4j.Logger;

/** Acquires and releases soft locks in the store. Thread-safe. */
public final class LockClient {
    private static final Logger LOG = Log.of(LockClient.class);

    /** What to do when the store has lost a lock, or has been replaced by one with a lower feature level. */
    record Repairs(Consumer<Set<RoleHandle>> clear, Consumer<Set<RoleHandle>> clearLater, Runnable forgetLevel) {}

    private final CacheStore store;
    private final RegionSettings settings;
    private final RetryTimer timer;
    private final StoreFailures failures;
    private final Repairs repairs;

    LockClient(CacheStore store, RegionSettings settings, RetryTimer timer, StoreFailures failures, Repairs repairs) {
        this.store = store;
        this.settings = settings;
        this.timer = timer;
        this.failures = failures;
        this.repairs = repairs;
    }

    /**
     * Acquires a soft lock, and waits for the outcome.
     *
     * @param failedChecks receives the indexes of the lock's checks that have found a write
     * @throws CacheException if the transaction must be rolled back
     * @throws StoreException if the store does not acknowledge the lock
     */
    public LockResult lock(Command.SoftLock lock, BitSet failedChecks) {
        try {
            Outcome outcome = store.execute(lock);
            Bytes failed = outcome.beforeValue();
            if (failed != null) {
                failedChecks.or(BitSet.valueOf(failed.unwrap()));
            }
            return switch (outcome.status()) {
                case HELD -> LockResult.YES;
                case NO_CACHE -> LockResult.NO_REGION;
                case FAILED, LOCKED, MOVED ->
                    throw new CacheException("this transaction's soft lock expired before the commit, after "
                            + settings.lockTimeout().toMillis() + " ms; it must be rolled back" + " (setting "
                            + RegionSettings.PREFIX + "lock-timeout)");
            };
        } catch (RequestRejectedException e) {
            if (StoreFailures.isTooLarge(e)
                    || StoreFailures.isFull(e)) { // a full store rejects only a lock that needs several log entries
                return LockResult.TOO_LARGE;
            }
            if (e.reason() == RequestRejectedException.Reason.NOT_UNDERSTOOD
                    && lock.level() == FeatureLevel.PREFIX_LOCKS) {
                repairs.forgetLevel.run();
                return LockResult.NO_REGION;
            }
            throw e;
        }
    }

    /** Releases a soft lock that may be held, without waiting. */
    public void abandon(LockId id) {
        release(new Command.SoftUnlock(id, List.of(), List.of()), deadline(), Set.of());
    }

    /**
     * Applies the failure policy to a transaction whose lock was not acknowledged.
     *
     * @throws CacheException if the transaction must be rolled back
     */
    public void checkMayCommitUnlocked(StoreException e) {
        if (settings.onUnavailable() == LockFailurePolicy.FAIL) {
            throw new CacheException(
                    "the second-level cache did not acknowledge this transaction's changes, and other nodes might"
                            + " read stale data, so it must be rolled back; retry the transaction (setting "
                            + RegionSettings.PREFIX + "on-unavailable): " + e.getMessage(),
                    e);
        }
        failures.warn("A transaction is committing without a lock in the second-level cache", e);
    }

    /** The result of a soft lock request. */
    public enum LockResult {
        YES,
        /** A region was destroyed, or the store was replaced; nothing is locked. */
        NO_REGION,
        /** A key, or the request as a whole, exceeds the store's limits; nothing is locked. */
        TOO_LARGE
    }

    private long deadline() {
        return System.nanoTime() + settings.lockTimeout().toNanos();
    }

    /** A value that a transaction wrote, to be cached when its lock is released. */
    public record WrittenValue(RegionHandle region, Command.Fill fill) {
        private int size() {
            return fill.value().length();
        }
    }

    /**
     * Releases a soft lock and caches the written values, except those too large for the store. Waits up to the
     * operation timeout, then retries in the background until the lock expires.
     *
     * @param versions the lowest row version that the store should accept from a load
     * @param roles are cleared if the store has lost the lock, because others may then have cached the old state
     */
    public void unlock(
            LockId id, List<WrittenValue> written, Map<Slot, Long> versions, List<Slot> marks, Set<RoleHandle> roles) {
        List<WrittenValue> largestFirst = new ArrayList<>(written);
        largestFirst.sort(Comparator.comparingInt(WrittenValue::size).reversed());
        long floorMillis = Math.max(
                settings.lockTimeout().toMillis(),
                settings.visibility().replicaLag().toMillis());
        List<Command.VersionFloor> floors = new ArrayList<>();
        versions.forEach((slot, version) -> floors.add(new Command.VersionFloor(slot, version, floorMillis)));
        long began = System.nanoTime();
        try {
            while (!tryUnlock(id, largestFirst, floors, marks, roles)) {
                if (largestFirst.isEmpty()) {
                    floors.clear();
                } else {
                    largestFirst.remove(0);
                }
            }
        } catch (StoreException e) {
            LOG.warn(
                    "Releasing a soft lock failed; retrying, and reading the locked entries from the database meanwhile: {}",
                    e.getMessage());
            release(new Command.SoftUnlock(id, List.of(), marks, List.copyOf(floors)), deadline(), roles);
        }
        roles.stream().map(RoleHandle::region).distinct().forEach(region -> region.recordWaitSince(began));
    }

    /** Returns false if the caller should retry without the first value or, if there is none, without the floors. */
    private boolean tryUnlock(
            LockId id,
            List<WrittenValue> written,
            List<Command.VersionFloor> floors,
            List<Slot> marks,
            Set<RoleHandle> roles) {
        try {
            Outcome outcome = store.execute(new Command.SoftUnlock(
                    id, written.stream().map(WrittenValue::fill).toList(), marks, List.copyOf(floors)));
            if (outcome.status() != Outcome.Status.HELD) {
                repairs.clear.accept(roles);
            }
            return true;
        } catch (RequestRejectedException e) {
            if (written.isEmpty() && !floors.isEmpty()) {
                return false;
            }
            if (written.isEmpty() || !(StoreFailures.isTooLarge(e) || StoreFailures.isFull(e))) {
                throw e;
            }
            if (StoreFailures.isFull(e)) { // the leader drops the fills itself, unless they need several log entries
                written.subList(1, written.size()).clear();
                return false;
            }
            failures.warnTooLarge(written.get(0).region, e);
            if (e.reason() == RequestRejectedException.Reason.BATCH_TOO_LARGE) {
                written.subList(1, written.size() / 2 + 1).clear(); // too large in total, so drop half at once
            }
            return false;
        }
    }

    private void release(Command.SoftUnlock unlock, long deadline, Set<RoleHandle> roles) {
        var unused = store.submit(unlock).whenComplete((outcomes, failure) -> {
            if (failure != null && System.nanoTime() - deadline < 0) {
                var unusedToo = timer.schedule(() -> release(unlock, deadline, roles), RetryTimer.RETRY_DELAY);
            } else if (failure != null || outcomes.get(0).status() != Outcome.Status.HELD) {
                repairs.clearLater.accept(roles);
            }
        });
    }
}
