package io.concordcache.hibernate.transaction;

import io.concordcache.hibernate.store.LockClient;
import io.concordcache.hibernate.store.RegionHandle;
import io.concordcache.hibernate.store.RegionRecovery;
import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.hibernate.store.StoreConnection;
import io.concordcache.raft.core.value.LockId;
import io.concordcache.raft.core.value.Slot;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.store.concurrent.LeaseClock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.hibernate.cache.CacheException;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.jspecify.annotations.Nullable;

/** Acquires one session's soft lock in the store, and applies the failure policy if it cannot. Confined to the session's thread. */
final class TransactionLock {
    /** A stateless session may change more rows than one command can lock within the operation timeout. */
    private static final int KEYS_PER_COMMAND = 1_000;

    private static final int RENEWALS_PER_TIMEOUT = 20;

    private final SharedSessionContractImplementor session;
    private final StoreConnection store;
    private final Supplier<SessionConnection> connection;
    private final Supplier<LockRequest> allLocks;
    private final Consumer<RoleHandle> onCoarsened;
    private final Precautions precautions;
    private final LockShape shape;
    private final OutboxWriter outbox;
    private final FlushPlan plan;
    private @Nullable EarlyLock early;

    /** The query spaces of the early lock that the commit has claimed. The unlock restores them, even if they have not changed. */
    private List<Slot> earlyMarks = List.of();

    /** Whether a {@link CommitBarrier} has yet to acquire the lock. */
    private boolean isPostponed;

    /** Keeps a rollback from waiting for a store that has just failed the commit. */
    private boolean hasTriedPostponed;

    /** Whether the store has left a request of this transaction unacknowledged. */
    private boolean hasFailed;

    /** Whether a request of this transaction has checked for conflicts. */
    private boolean hasChecked;

    /** The roles to clear after the transaction, because it has done without the lock of its precautions. */
    private Set<RoleHandle> skipped = Set.of();

    private final Runnable atBarrier = this::acquirePostponed;

    /** Set while the transaction relies on standing locks, in place of its own {@link #lock}. */
    private @Nullable StandingClaim claim;

    private @Nullable LockId lock;
    /** The store's generation when the lock was first requested. */
    private long lockGeneration;

    private long lockedAtNanos;
    private long lastRequestNanos;

    /**
     * Set once the transaction continues without a lock because the store was unavailable. No further locks are
     * acquired.
     */
    private RegionRecovery.@Nullable UnlockedWrite unlocked;

    /**
     * @param allLocks supplies everything that the session has changed so far
     * @param onCoarsened receives the roles that had to be locked as a whole
     */
    TransactionLock(
            SharedSessionContractImplementor session,
            StoreConnection store,
            Supplier<SessionConnection> connection,
            Supplier<LockRequest> allLocks,
            Precautions precautions,
            Consumer<RoleHandle> onCoarsened) {
        this.session = session;
        this.store = store;
        this.connection = connection;
        this.outbox = new OutboxWriter(session, store, connection);
        this.allLocks = allLocks;
        this.precautions = precautions;
        this.onCoarsened = onCoarsened;
        this.shape = new LockShape(store.locks().predictor());
        this.plan = new FlushPlan(store.locks().predictor());
    }

    /** Records a key that need not be locked before the commit. */
    void defer(LockTarget key) {
        shape.add(key);
    }

    FlushPlan plan() {
        return plan;
    }

    /**
     * Sends the lock without waiting, if the commit is likely to follow and to need nothing but known keys. Checks must follow the statements, and
     * a role is too much to lose to a rollback.
     */
    void beforeStatement() {
        if (!store.store().isClustered()) {
            return;
        }
        boolean isLast = shape.beforeStatement();
        LockRequest predicted =
                !plan.isEmpty() && session.getPersistenceContextInternal().isFlushing()
                        ? plan.predict(shape.hash(), allLocks.get(), timestamps())
                        : null;
        if ((predicted != null || isLast)
                && early == null
                && !store.lease().bypassesStore()
                && store.store().outage() == null) {
            LockRequest all = predicted != null ? predicted : allLocks.get();
            if (all.hasOnlyKeys()
                    && !all.keys().isEmpty()
                    && all.regions().stream().allMatch(RegionHandle::isOpen)
                    && !StandingClaim.isAvailable(store, all)) {
                early = new EarlyLock(store, all, timeoutMillis());
            }
        }
    }

    private @Nullable RegionHandle timestamps() {
        return session.getFactory().getCache().getTimestampsCache().getRegion() instanceof RegionHandle region
                ? region
                : null;
    }

    /** Adds to the lock of a session whose commit Hibernate does not announce: at the barrier if possible, and otherwise now. */
    void acquireOrPostpone(LockRequest request) {
        CommitBarrier barrier = connection.get().barrier();
        if (barrier.isOpen()
                && !needsRelease()
                && session.isTransactionInProgress()
                && !connection.get().isExposed()
                && outbox.mayWaitFor(barrier)) {
            request.keys().forEach(this::defer);
            isPostponed = true;
            barrier.postpone(atBarrier);
        } else if (isPostponed) {
            acquirePostponed();
        } else {
            acquireOrProceed(request);
        }
    }

    /** Makes up for a skipped lock once the transaction needs the store for more than precautions. */
    void acquireSkippedIfNeeded() {
        if (!skipped.isEmpty() && !precautions.areOnlyNeed()) {
            acquireOrPostpone(allLocks.get());
            skipped = Set.of();
        }
    }

    private void acquirePostponed() {
        if (isPostponed) {
            hasTriedPostponed = true;
            for (LockRequest part : allLocks.get().split(KEYS_PER_COMMAND)) {
                if (unlocked == null) {
                    acquireOrProceed(part);
                }
            }
            isPostponed = false;
        }
    }

    /** Keeps a held lock from expiring, as each new key would, while the session writes roles that it has locked instead of their keys. */
    void renew(Set<RoleHandle> escalated) {
        if (isHeld()
                && !escalated.isEmpty()
                && (lockGeneration != store.generation()
                        || TimeUnit.NANOSECONDS.toMillis(LeaseClock.nanos() - lastRequestNanos)
                                > timeoutMillis() / RENEWALS_PER_TIMEOUT)) {
            acquireOrProceed(new LockRequest(
                    escalated.stream()
                            .map(role -> new LockTarget(role, role.marker()))
                            .toList(),
                    Map.of(),
                    List.of()));
        }
    }

    /** Acquires a postponed lock as a best effort, because a procedure or a table without transactions may have kept the changes. */
    void beforeRollbackRelease() {
        if (!isPostponed || hasTriedPostponed || store.store().outage() != null) {
            return;
        }
        lock = store.newLockId();
        markFirstRequest();
        try {
            for (LockRequest part : allLocks.get().split(KEYS_PER_COMMAND)) {
                acquire(lock, part, null, store.lease()::bypassesStore);
            }
        } catch (StoreException | CacheException e) {
            store.locks().abandon(lock);
            lock = null;
        }
    }

    /** Returns whether the store may have lost the lock, which only the unlock's outcome tells. */
    private boolean mayBeLost() {
        return lockGeneration != store.generation() || isHalfExpired();
    }

    /** Returns whether there is a lock or an unlocked write to complete. */
    boolean needsRelease() {
        return lock != null || claim != null || unlocked != null;
    }

    /** Returns false if no lock was acquired, or it was abandoned. */
    boolean isHeld() {
        return (lock != null || claim != null) && unlocked == null;
    }

    /** Returns what releases the lock that is held now, and caches the written state. */
    Runnable releaseWith(LockedEntries entries) {
        StandingClaim claimed = claim;
        if (claimed == null) {
            return releaseOwnWith(entries);
        }
        Runnable own = lock == null ? () -> {} : releaseOwnWith(entries);
        return () -> {
            claimed.release();
            own.run();
        };
    }

    private Runnable releaseOwnWith(LockedEntries entries) {
        LockRequest all = allLocks.get();
        List<LockClient.WrittenValue> written = entries.writtenValues();
        LockClient.Unlock unlock = new LockClient.Unlock(
                Objects.requireNonNull(lock),
                written,
                entries.writtenVersions(),
                withEarlyMarks(all.marks()),
                all.roles(),
                () -> all.scopeOfUnlock(written));
        Duration held = Duration.ofNanos(LeaseClock.nanos() - lockedAtNanos);
        boolean hadChecks = hasChecked;
        return mayBeLost()
                ? () -> store.locks().unlockAndWait(unlock)
                : () -> store.locks().unlock(unlock, held, hadChecks);
    }

    private List<Slot> withEarlyMarks(List<Slot> marks) {
        return marks.containsAll(earlyMarks)
                ? marks
                : Stream.concat(marks.stream(), earlyMarks.stream()).distinct().toList();
    }

    RepairLock repairOf(LockRequest changes) {
        return new RepairLock(store, changes, !hasFailed);
    }

    boolean isHalfExpired() {
        return (lock != null || claim != null)
                && TimeUnit.NANOSECONDS.toMillis(LeaseClock.nanos() - lockedAtNanos) > timeoutMillis() / 2;
    }

    private long timeoutMillis() {
        return store.locks().timeoutMillis();
    }

    /** Locks for a transaction that has changed nothing, and therefore commits in any case. Returns false if that fails. */
    boolean tryAcquire() {
        LockId id = store.newLockId();
        markFirstRequest();
        try {
            acquire(id, allLocks.get(), null, store.lease()::bypassesStore);
            lock = id;
            return true;
        } catch (StoreException e) {
            if (!(e instanceof StoreUnavailableException)) {
                store.locks().abandon(id);
            }
            store.clearLater(allLocks.get().roles()); // a refresh may follow a change outside Hibernate
            return false;
        }
    }

    /**
     * Adds to the lock. If the store does not acknowledge that, continues unlocked or throws, as the failure policy requires.
     *
     * @return the checks that have failed or could not be made
     */
    List<ConflictCheck> acquireOrProceed(LockRequest request) {
        StandingClaim earlier = claim;
        if (earlier != null) {
            List<ConflictCheck> failed = acquireOwnOrProceed(earlier.addTo(request));
            earlier.abandon();
            claim = null;
            return failed;
        }
        claim = needsRelease() ? null : StandingClaim.tryAcquire(store, request);
        if (claim == null) {
            return acquireOwnOrProceed(request);
        }
        shape.finish(true);
        plan.finish(request);
        markFirstRequest();
        return List.of();
    }

    private List<ConflictCheck> acquireOwnOrProceed(LockRequest request) {
        if (unlocked != null) {
            proceedUnlocked(request);
            return request.checks();
        }
        boolean isFirst = lock == null;
        shape.finish(request.hasOnlyKeys());
        plan.finish(request);
        EarlyLock sent = early != null && early.claim() ? early : null;
        early = null;
        if (sent != null) {
            earlyMarks = sent.marks();
        }
        LockId id = sent != null ? sent.id() : Objects.requireNonNullElseGet(lock, store::newLockId);
        lock = id;
        if (isFirst) {
            markFirstRequest();
        }
        try {
            List<ConflictCheck> failed = acquire(id, request, sent, outbox::isPreferred);
            long generation = store.generation();
            if (!isFirst && generation != lockGeneration) {
                // A restarted store knows only the keys of the last request.
                acquire(id, allLocks.get(), null, outbox::isPreferred);
                lockGeneration = generation;
            }
            return failed;
        } catch (CacheException e) {
            if (sent == null) {
                throw e;
            }
            store.locks().abandon(id); // a pause or a clock jump may have expired the early lock
            lock = null;
            return acquireOwnOrProceed(request);
        } catch (StoreException e) {
            if (isFirst) {
                lock = null;
                // In an outage every writer gets here at once, so retry the release only if the lock may be held.
                if (sent != null || !(e instanceof StoreUnavailableException)) {
                    store.locks().abandon(id);
                }
            }
            if (precautions.areOnlyNeed() && (store.outbox() == null || !session.isTransactionInProgress())) {
                skipped = allLocks.get().roles();
                if (!isFirst) {
                    store.locks().abandon(id);
                    lock = null;
                }
                return request.checks();
            }
            store.locks().checkMayCommitUnlocked(e);
            // Abandoning the lock also gives up all the keys that it already held.
            proceedUnlocked(allLocks.get());
            if (!isFirst) {
                store.locks().abandon(id);
            }
            return request.checks();
        }
    }

    OutboxWriter outbox() {
        return outbox;
    }

    private void markFirstRequest() {
        lockGeneration = store.generation();
        lockedAtNanos = LeaseClock.nanos();
    }

    private List<ConflictCheck> acquire(
            LockId id, LockRequest request, @Nullable EarlyLock sent, BooleanSupplier givesUp) {
        long began = System.nanoTime();
        lastRequestNanos = LeaseClock.nanos();
        hasChecked |= !request.checks().isEmpty();
        try {
            return sent != null && sent.satisfies(request, givesUp)
                    ? List.of()
                    : request.acquire(store, id, givesUp, onCoarsened);
        } catch (StoreException e) {
            hasFailed = true;
            throw e;
        } finally {
            request.regions().forEach(region -> region.recordWaitSince(began));
        }
    }

    private void proceedUnlocked(LockRequest request) {
        outbox.write(request);
        if (unlocked == null) {
            unlocked = store.beginUnlockedWrite();
        }
        unlocked.addRoles(request.roles());
    }

    /** Completes an unlocked write, and forgets the lock, which the caller has released. */
    void reset() {
        shape.finish(false);
        plan.reset();
        earlyMarks = List.of();
        outbox.reset();
        hasTriedPostponed = false;
        hasFailed = false;
        hasChecked = false;
        isPostponed = false;
        if (early != null) {
            early.release();
            early = null;
        }
        if (unlocked != null) {
            unlocked.complete();
        }
        if (!skipped.isEmpty()) {
            store.clearLater(skipped);
            skipped = Set.of();
        }
        lock = null;
        claim = null;
        unlocked = null;
    }
}
