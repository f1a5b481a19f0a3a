package io.concordcache.hibernate.store;

import io.concordcache.hibernate.config.LockFailurePolicy;
import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.raft.core.SoftLockCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.LockId;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.Slot;
import io.concordcache.raft.log.Causes;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.hibernate.cache.CacheException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Acquires and releases soft locks in the store. Thread-safe. */
public final class LockClient {
    private static final Logger LOG = LoggerFactory.getLogger(LockClient.class);

    /** A store that restarts without a disk loses its locks. After this time that may have happened, and only the unlock's outcome tells. */
    private static final Duration SHORTEST_RESTART = Duration.ofSeconds(1);

    /** What to do when the store has lost a lock. */
    record Repairs(Consumer<Set<RoleHandle>> clear, Consumer<Set<RoleHandle>> clearLater) {}

    private final CacheStore store;
    private final RegionSettings settings;
    private final RetryTimer timer;
    private final StoreFailures failures;
    private final Repairs repairs;
    private final PendingUnlocks pending;
    private final LeaseGate lease;
    private final CommitPredictor predictor = new CommitPredictor();

    LockClient(CacheStore store, RegionSettings settings, RetryTimer timer, StoreFailures failures, Repairs repairs) {
        this.store = store;
        this.settings = settings;
        this.timer = timer;
        this.failures = failures;
        this.repairs = repairs;
        this.lease = new LeaseGate(store, settings);
        this.pending = new PendingUnlocks(store);
    }

    LeaseGate lease() {
        return lease;
    }

    public long timeoutMillis() {
        return settings.lockTimeout().toMillis();
    }

    public CommitPredictor predictor() {
        return predictor;
    }

    /**
     * Acquires a soft lock, and waits for the outcome.
     *
     * @param failedChecks receives the indexes of the lock's checks that have found a write
     * @param givesUp ends the wait early, if the outbox lease covers commits
     * @throws CacheException if the transaction must be rolled back
     * @throws StoreException if the store does not acknowledge the lock
     */
    public LockResult lock(SoftLockCommand.SoftLock lock, BitSet failedChecks, BooleanSupplier givesUp) {
        try {
            Outcome outcome = lease.execute(lock, givesUp);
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
            throw e;
        }
    }

    /** Releases a soft lock that may be held, without waiting. */
    public void abandon(LockId id) {
        var _ = release(new SoftLockCommand.SoftUnlock(id, List.of(), List.of()), deadline(), Set.of());
    }

    /** Releases a soft lock under which nothing was committed, without waiting. */
    public void cancel(LockId id, List<Slot> marks) {
        pending.add(
                release(new SoftLockCommand.SoftUnlock(id, List.of(), marks), deadline(), Set.of()),
                UnlockIndex.Wait.AT_START,
                UnlockScope.EMPTY,
                List.of());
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
        failures.warn(
                lease.coversCommits()
                        ? "A transaction commits through the outbox, whose lease prevents stale reads. Its request for a soft lock failed"
                        : "A transaction is committing without a lock in the second-level cache",
                e);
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
    public record WrittenValue(RegionHandle region, SoftLockCommand.Fill fill) {
        private int size() {
            return fill.value().length();
        }
    }

    /**
     * What a transaction sends when it has completed.
     *
     * @param versions the lowest row version that the store should accept from a load
     * @param roles are cleared if the store has lost the lock, because others may then have cached the old state
     * @param scope is called at once or never
     */
    public record Unlock(
            LockId id,
            List<WrittenValue> written,
            Map<Slot, Long> versions,
            List<Slot> marks,
            Set<RoleHandle> roles,
            Supplier<UnlockScope> scope) {
        /** Creates an unlock that may concern all keys of its roles. */
        public Unlock(
                LockId id,
                List<WrittenValue> written,
                Map<Slot, Long> versions,
                List<Slot> marks,
                Set<RoleHandle> roles) {
            this(id, written, versions, marks, roles, () -> UnlockScope.ofRoles(roles, marks));
        }

        private boolean concernsOnlyQueries() {
            return roles.stream().allMatch(RoleHandle::isOfQueries);
        }
    }

    /** As {@link #unlockAndWait}, but waits only where the settings require it. A locked key is a miss, so a late unlock is safe. */
    public void unlock(Unlock unlock) {
        unlock(unlock, Duration.ZERO, false);
    }

    /**
     * As {@link #unlock(Unlock)}, for a lock that has been held for this time.
     *
     * @param hadChecks whether the lock has checked for conflicts. The thread's next transaction probably does too, and would take a late unlock for one
     */
    public void unlock(Unlock unlock, Duration held, boolean hadChecks) {
        boolean isAwaited = Objects.requireNonNullElse(
                settings.awaitUnlock(), !store.isClustered() || held.compareTo(SHORTEST_RESTART) > 0);
        boolean waits = isAwaited && (!store.isClustered() || !unlock.written.isEmpty());
        if (waits && !(lease.coversCommits() && store.isClustered())) {
            unlockAndWait(unlock);
            return;
        }
        long began = System.nanoTime();
        CompletableFuture<Void> sent = send(unlock);
        if (waits) {
            var _ = lease.completes(sent, lease::bypassesStore);
            recordWait(unlock, began);
        }
        if (Boolean.TRUE.equals(settings.awaitUnlock()) || !store.isClustered()) {
            UnlockIndex.Wait wait =
                    unlock.concernsOnlyQueries() ? UnlockIndex.Wait.AT_FIRST_QUERY : UnlockIndex.Wait.AT_START;
            pending.add(sent, wait, UnlockScope.EMPTY, List.of());
        } else {
            UnlockIndex.Wait wait = hadChecks ? UnlockIndex.Wait.AT_START : UnlockIndex.Wait.ON_USE;
            pending.add(
                    sent,
                    unlock.concernsOnlyQueries() && !hadChecks ? UnlockIndex.Wait.AT_FIRST_QUERY : wait,
                    unlock.scope.get(),
                    unlock.written.stream().map(each -> each.fill.slot()).toList());
        }
    }

    private CompletableFuture<Void> send(Unlock unlock) {
        List<SoftLockCommand.VersionFloor> floors = floorsOf(unlock);
        List<SoftLockCommand.Fill> fills =
                unlock.written.stream().map(WrittenValue::fill).toList();
        return store.submit(new SoftLockCommand.SoftUnlock(unlock.id, fills, unlock.marks, floors))
                .thenCompose(outcomes ->
                        outcomes.get(0).held() ? CompletableFuture.<Void>completedFuture(null) : repair(unlock.roles))
                .exceptionallyComposeAsync(
                        failure -> {
                            if (Causes.of(failure) instanceof RequestRejectedException) {
                                unlockWithinLimits(unlock);
                            } else {
                                retry(unlock, floors, Causes.of(failure));
                            }
                            return CompletableFuture.completedFuture(null);
                        },
                        timer::execute);
    }

    /** Completes after the first attempt to clear, which runs on the same thread, so that a shutdown waits for that too. */
    private CompletableFuture<Void> repair(Set<RoleHandle> roles) {
        repairs.clearLater.accept(roles);
        return CompletableFuture.runAsync(() -> {}, timer::execute);
    }

    /**
     * Releases a soft lock and caches the written values, except those too large for the store. Waits up to the operation timeout, then retries in
     * the background until the lock expires.
     */
    public void unlockAndWait(Unlock unlock) {
        long began = System.nanoTime();
        unlockWithinLimits(unlock);
        recordWait(unlock, began);
    }

    private static void recordWait(Unlock unlock, long began) {
        unlock.roles.stream().map(RoleHandle::region).distinct().forEach(region -> region.recordWaitSince(began));
    }

    private void unlockWithinLimits(Unlock unlock) {
        List<WrittenValue> largestFirst = new ArrayList<>(unlock.written);
        largestFirst.sort(Comparator.comparingInt(WrittenValue::size).reversed());
        List<SoftLockCommand.VersionFloor> floors = floorsOf(unlock);
        try {
            while (!tryUnlock(unlock.id, largestFirst, floors, unlock.marks, unlock.roles)) {
                if (largestFirst.isEmpty()) {
                    floors = List.of();
                } else {
                    largestFirst.remove(0);
                }
            }
        } catch (StoreException e) {
            retry(unlock, floors, e);
        }
    }

    /** Returns how long after a commit the database may still show an older version of its rows. */
    public long versionFloorMillis() {
        return Math.max(
                settings.lockTimeout().toMillis(),
                settings.visibility().replicaLag().toMillis());
    }

    private List<SoftLockCommand.VersionFloor> floorsOf(Unlock unlock) {
        long millis = versionFloorMillis();
        return unlock.versions.entrySet().stream()
                .map(each -> new SoftLockCommand.VersionFloor(each.getKey(), each.getValue(), millis))
                .toList();
    }

    private void retry(Unlock unlock, List<SoftLockCommand.VersionFloor> floors, Throwable failure) {
        LOG.warn(
                "Releasing a soft lock failed, which does not affect the database transaction; retrying, and reading the locked entries from the database meanwhile: {}",
                failure.getMessage());
        var _ = release(
                new SoftLockCommand.SoftUnlock(unlock.id, List.of(), unlock.marks, floors), deadline(), unlock.roles);
    }

    /** Returns false if the caller should retry without the first value or, if there is none, without the floors. */
    private boolean tryUnlock(
            LockId id,
            List<WrittenValue> written,
            List<SoftLockCommand.VersionFloor> floors,
            List<Slot> marks,
            Set<RoleHandle> roles) {
        try {
            Outcome outcome = store.execute(new SoftLockCommand.SoftUnlock(
                    id, written.stream().map(WrittenValue::fill).toList(), marks, floors));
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

    /** The result completes after the first attempt. */
    private CompletableFuture<?> release(SoftLockCommand.SoftUnlock unlock, long deadline, Set<RoleHandle> roles) {
        return store.submit(unlock).whenComplete((outcomes, failure) -> {
            if (failure != null && System.nanoTime() - deadline < 0) {
                var _ = timer.schedule(
                        () -> {
                            var _ = release(unlock, deadline, roles);
                        },
                        RetryTimer.RETRY_DELAY);
            } else if (failure != null || outcomes.get(0).status() != Outcome.Status.HELD) {
                repairs.clearLater.accept(roles);
            }
        });
    }

    /** See {@link PendingUnlocks#thenRun}. */
    public void afterUnlocks(Runnable action) {
        pending.thenRun(action);
    }

    /** Waits for the pending unlocks, up to the operation timeout. */
    void close() {
        pending.close();
    }
}
