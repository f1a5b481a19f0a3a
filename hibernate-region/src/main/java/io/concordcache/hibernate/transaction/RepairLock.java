package io.concordcache.hibernate.transaction;

import io.concordcache.hibernate.store.LockClient;
import io.concordcache.hibernate.store.RegionHandle;
import io.concordcache.hibernate.store.StoreConnection;
import io.concordcache.raft.core.value.LockId;
import io.concordcache.raft.store.StoreException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.hibernate.cache.CacheException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A further soft lock, for changes that the database commits outside an ordinary commit. If the store is unavailable, the roles are cleared when it
 * returns.
 *
 * @param mayWait false if the store has just failed this transaction
 */
record RepairLock(StoreConnection store, LockRequest changes, boolean mayWait) {
    private static final Logger LOG = LoggerFactory.getLogger(RepairLock.class);

    /** A transaction may need this lock for many statements, each time with all of its keys. */
    private static final int MAX_KEYS = 10_000;

    /**
     * Returns what releases the lock.
     *
     * @param ifUnavailable may throw, to prevent a commit without the lock
     */
    Runnable acquire(Consumer<LockRequest> ifUnavailable) {
        return acquire(ifUnavailable, () -> false);
    }

    private Runnable acquire(Consumer<LockRequest> ifUnavailable, BooleanSupplier givesUp) {
        LockId id = tryAcquire(givesUp);
        if (id == null) {
            ifUnavailable.accept(bounded());
        }
        return id == null
                ? this::clearLater
                : () -> store.locks()
                        .unlock(new LockClient.Unlock(id, List.of(), Map.of(), changes.marks(), changes.roles()));
    }

    void invalidate() {
        invalidate(() -> false);
    }

    /** @param givesUp whether to stop waiting for the store */
    void invalidate(BooleanSupplier givesUp) {
        acquire(request -> {}, givesUp).run();
    }

    /** Takes a new lock, because the transaction's own may have expired while it waited for the database. */
    void holdUntilExpiry() {
        long blockedMillis = 2 * store.locks().timeoutMillis();
        LOG.warn(
                "The database has not confirmed the end of a transaction, and may still commit it. What it changed in {} is read from the database for {} ms."
                        + " If it may commit even later, evict these regions afterwards (see docs/stale-reads.md)",
                changes.regions().stream().map(RegionHandle::getName).toList(),
                blockedMillis);
        if (tryAcquire(() -> false) == null) {
            clearLater();
            var _ = store.runLater(this::clearLater, Duration.ofMillis(blockedMillis));
        }
    }

    private void clearLater() {
        store.clearLater(changes.roles());
    }

    private @Nullable LockId tryAcquire(BooleanSupplier givesUp) {
        if (!mayWait || store.store().outage() != null) {
            return null;
        }
        LockId id = store.newLockId();
        try {
            bounded().acquire(store, id, givesUp, role -> {});
            return id;
        } catch (StoreException | CacheException e) {
            store.locks().abandon(id);
            return null;
        }
    }

    private LockRequest bounded() {
        return changes.keys().size() > MAX_KEYS ? changes.byRole() : changes;
    }
}
