package io.concordcache.hibernate.store;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.SoftLockCommand;
import io.concordcache.raft.core.value.LockId;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.RoleClears;
import io.concordcache.raft.store.StoreException;
import java.util.List;
import java.util.function.Supplier;

/** Clears roles outside transactions, and counts all clears. Thread-safe. */
public final class RoleClearer {
    /** For a lock that protects no commit, and so may expire early. A long one would keep entries uncached after a crash. */
    static final long LOCK_MILLIS = 5_000;

    private final CacheStore store;
    private final Supplier<LockId> lockIds;

    RoleClearer(CacheStore store, Supplier<LockId> lockIds) {
        this.store = store;
        this.lockIds = lockIds;
    }

    public void count(RoleHandle role, ClearCause cause) {
        role.region().recordClear(role.prefix(), cause);
        if (role.prefix().length() > 0) {
            RoleClears.of(store).record(role.region().cacheName(), role.name(), cause.label());
        }
    }

    /**
     * Removes entries, and rejects the role's loads by transactions that are already running.
     *
     * @throws StoreException if the store does not acknowledge that
     */
    Outcome clear(long regionCacheId, RoleHandle role, RoleLock extent, ClearCause cause) {
        LockBuilder builder = new LockBuilder();
        builder.addRole(regionCacheId, role, extent);
        SoftLockCommand.SoftLock lock = builder.build(lockIds.get(), LOCK_MILLIS, List.of());
        Outcome outcome = store.execute(lock.prefixes().isEmpty() ? new Command.Clear(regionCacheId) : lock);
        if (outcome.held() && (extent.isAll() || lock.prefixes().isEmpty())) {
            count(role, cause);
        } else if (outcome.held()) {
            role.region().recordRoleWrite(role.prefix(), false, TracedWrite.endedAt(store.lastStamp() + 1));
        }
        if (outcome.held() && !lock.prefixes().isEmpty()) {
            var _ = store.execute(new SoftLockCommand.SoftUnlock(lock.id(), List.of(), List.of()));
        }
        return outcome;
    }
}
