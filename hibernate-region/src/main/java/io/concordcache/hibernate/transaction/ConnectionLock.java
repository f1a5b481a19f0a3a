package io.concordcache.hibernate.transaction;

import io.concordcache.hibernate.store.ClearCause;
import io.concordcache.hibernate.store.LockClient;
import io.concordcache.hibernate.store.Outbox;
import io.concordcache.hibernate.store.RegionRecovery;
import io.concordcache.hibernate.store.StoreConnection;
import io.concordcache.raft.core.value.LockId;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreUnavailableException;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import org.hibernate.cache.CacheException;
import org.jspecify.annotations.Nullable;

/** A soft lock on changes made through JDBC. It renews itself, because a statement in auto-commit mode can run for any time. Thread-safe. */
public final class ConnectionLock {
    private static final int RENEWALS_PER_TIMEOUT = 4;

    private final StoreConnection store;
    private final LockRequest request;
    private final WriteTrace trace = new WriteTrace();
    private final long beganNanos = System.nanoTime();
    private final long generation;

    /** At most one of these three is set. */
    private @Nullable LockId id;

    private @Nullable StandingClaim claim;
    private RegionRecovery.@Nullable UnlockedWrite unlocked;

    private @Nullable Future<?> renewal;
    private boolean mayBeLost;
    private boolean isReleased;

    private ConnectionLock(StoreConnection store, LockRequest request) {
        this.store = store;
        this.request = request;
        generation = store.generation();
    }

    /**
     * Locks the changes so far, and applies the failure policy if the store does not acknowledge that.
     *
     * @param canUseOutbox whether the caller can {@linkplain #writeOutbox record the changes} in their transaction
     * @throws CacheException if the changes must not be committed
     */
    public static ConnectionLock acquire(StoreConnection store, ConnectionChanges changes, boolean canUseOutbox) {
        ConnectionLock lock = new ConnectionLock(store, changes.toRequest());
        lock.trace.addAll(changes.trace());
        lock.trace.publish();
        try {
            lock.acquire(canUseOutbox);
        } catch (RuntimeException e) {
            lock.trace.end(store);
            throw e;
        }
        return lock;
    }

    private synchronized void acquire(boolean canUseOutbox) {
        claim = StandingClaim.tryAcquire(store, request);
        if (claim == null) {
            try {
                send(() -> canUseOutbox && store.lease().bypassesStore());
            } catch (StoreException e) {
                store.locks().checkMayCommitUnlocked(e);
                if (store.outbox() == null ? store.lease().coversCommits() : !canUseOutbox) {
                    throw new CacheException(
                            "the second-level cache did not acknowledge this change, and the outbox cannot record it now; retry in a transaction",
                            e);
                }
                unlocked = store.beginUnlockedWrite();
                unlocked.addRoles(request.roles());
                return;
            }
        }
        scheduleRenewal();
    }

    private void send(BooleanSupplier givesUp) {
        LockId sent = Objects.requireNonNullElseGet(id, store::newLockId);
        long began = System.nanoTime();
        try {
            var _ = request.acquire(store, sent, givesUp, role -> {});
            id = sent;
        } catch (StoreException e) {
            if (id == null && !(e instanceof StoreUnavailableException)) {
                store.locks().abandon(sent);
            }
            throw e;
        } finally {
            request.regions().forEach(region -> region.recordWaitSince(began));
        }
    }

    private void scheduleRenewal() {
        renewal = store.runLater(this::renew, Duration.ofMillis(store.locks().timeoutMillis() / RENEWALS_PER_TIMEOUT));
    }

    /** Does not wait for the store while it holds the monitor, so that a release never waits for a renewal. */
    private void renew() {
        LockId next = store.newLockId();
        boolean isHeld = false;
        try {
            var _ = request.acquire(store, next, () -> false, role -> {});
            isHeld = true;
        } catch (StoreException | CacheException e) {
            store.locks().abandon(next);
        }
        synchronized (this) {
            if (isHeld && isReleased) {
                store.locks().cancel(next, request.marks());
            } else if (isHeld) {
                replaceBy(next);
            } else {
                mayBeLost = true;
            }
            if (!isReleased) {
                scheduleRenewal();
            }
        }
    }

    private void replaceBy(LockId next) {
        if (claim != null) {
            claim.abandon();
            claim = null;
        }
        if (id != null) {
            store.locks().abandon(id);
        }
        id = next;
    }

    /** Returns whether the changes must be {@linkplain #writeOutbox recorded} before they are committed. */
    public synchronized boolean needsOutbox() {
        return unlocked != null && store.outbox() != null;
    }

    /**
     * Records the changes in the connection's transaction, if they are not locked.
     *
     * @throws CacheException if the transaction must be rolled back
     */
    public void writeOutbox(Connection connection) {
        Outbox outbox = store.outbox();
        if (outbox != null && needsOutbox()) {
            outbox.write(connection, request.toOutboxItems());
        }
    }

    /** Ends the lock. The outcome is unknown if the database may still commit the changes. */
    public void release(boolean isOutcomeUnknown) {
        synchronized (this) {
            if (isReleased) {
                return;
            }
            isReleased = true;
            if (renewal != null) {
                renewal.cancel(false);
            }
        }
        if (isOutcomeUnknown) {
            new RepairLock(store, request, unlocked == null).holdUntilExpiry();
        }
        if (unlocked != null) {
            unlocked.complete();
        } else if (claim != null && !isOutcomeUnknown) {
            claim.release();
        } else if (id != null && !isOutcomeUnknown) {
            unlock(id);
        }
        trace.end(store);
    }

    private void unlock(LockId held) {
        request.roleLocks().keySet().forEach(role -> store.clearer().count(role, ClearCause.PLAIN_SQL));
        LockClient.Unlock unlock = new LockClient.Unlock(
                held, List.of(), Map.of(), request.marks(), request.roles(), () -> request.scopeOfUnlock(List.of()));
        if (mayBeLost || generation != store.generation()) {
            store.locks().unlockAndWait(unlock);
        } else {
            store.locks().unlock(unlock, Duration.ofNanos(System.nanoTime() - beganNanos), false);
        }
    }
}
