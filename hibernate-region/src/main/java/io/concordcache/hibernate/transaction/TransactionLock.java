package io.concordcache.hibernate.transaction;

import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.hibernate.store.Outbox;
import io.concordcache.hibernate.store.RegionRecovery;
import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.hibernate.store.StoreConnection;
import io.concordcache.raft.core.LockId;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreUnavailableException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.hibernate.cache.CacheException;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.jspecify.annotations.Nullable;

/** Acquires one session's soft lock in the store, and applies the failure policy if it cannot. Confined to the session's thread. */
final class TransactionLock {
    private final SharedSessionContractImplementor session;
    private final StoreConnection store;
    private final Supplier<LockRequest> allLocks;
    private final Consumer<RoleHandle> onCoarsened;
    private @Nullable LockId lock;
    /** The store's generation when the lock was first requested. */
    private long lockGeneration;

    private long lockedAtNanos;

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
            Supplier<LockRequest> allLocks,
            Consumer<RoleHandle> onCoarsened) {
        this.session = session;
        this.store = store;
        this.allLocks = allLocks;
        this.onCoarsened = onCoarsened;
    }

    /** Returns whether there is a lock or an unlocked write to complete. */
    boolean needsRelease() {
        return lock != null || unlocked != null;
    }

    /** Returns null if no lock was acquired, or it was abandoned. */
    @Nullable
    LockId heldId() {
        return unlocked == null ? lock : null;
    }

    boolean isHalfExpired() {
        return lock != null && TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - lockedAtNanos) > timeoutMillis() / 2;
    }

    private long timeoutMillis() {
        return session.getFactory().getCache().getRegionFactory().getTimeout();
    }

    /** Locks for a transaction that has changed nothing, and therefore commits in any case. Returns false if that fails. */
    boolean tryAcquire() {
        LockId id = store.newLockId();
        try {
            acquire(id, allLocks.get());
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
        if (unlocked != null) {
            proceedUnlocked(request);
            return request.checks();
        }
        boolean isFirst = lock == null;
        LockId id = lock == null ? store.newLockId() : lock;
        lock = id;
        if (isFirst) {
            lockGeneration = store.generation();
            lockedAtNanos = System.nanoTime();
        }
        try {
            List<ConflictCheck> failed = acquire(id, request);
            long generation = store.generation();
            if (!isFirst && generation != lockGeneration) {
                acquire(id, allLocks.get()); // a restarted store knows only the keys of the last request
                lockGeneration = generation;
            }
            return failed;
        } catch (StoreException e) {
            if (isFirst) {
                lock = null;
                // In an outage every writer gets here at once, so retry the release only if the lock may be held.
                if (!(e instanceof StoreUnavailableException)) {
                    store.locks().abandon(id);
                }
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

    private List<ConflictCheck> acquire(LockId id, LockRequest request) {
        long began = System.nanoTime();
        try {
            return request.acquire(store, id, timeoutMillis(), onCoarsened);
        } finally {
            request.regions().forEach(region -> region.recordWaitSince(began));
        }
    }

    private void proceedUnlocked(LockRequest request) {
        Outbox outbox = store.outbox();
        if (outbox != null) {
            writeTo(outbox, request);
        }
        if (unlocked == null) {
            unlocked = store.beginUnlockedWrite();
        }
        unlocked.addRoles(request.roles());
    }

    private void writeTo(Outbox outbox, LockRequest request) {
        if (!session.isTransactionInProgress()) {
            throw new CacheException(
                    "the second-level cache did not acknowledge this change, and the outbox cannot record it without a"
                            + " transaction; retry in a transaction (setting " + RegionSettings.PREFIX
                            + "on-unavailable)");
        }
        outbox.write(session, request.toOutboxItems());
    }

    /** Completes an unlocked write, and forgets the lock, which the caller has released. */
    void reset() {
        if (unlocked != null) {
            unlocked.complete();
        }
        lock = null;
        unlocked = null;
    }
}
