package io.concordcache.hibernate.transaction;

import io.concordcache.hibernate.store.RegionHandle;
import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.raft.core.value.Bytes;
import java.util.List;
import java.util.function.Predicate;

/** The uncommitted changes of all sessions in a transaction, which its reads may include. Confined to the session's thread. */
public final class PendingWrites {
    private static final PendingWrites NONE = new PendingWrites(List.of());

    private final List<SessionLocks> writers;

    private PendingWrites(List<SessionLocks> writers) {
        this.writers = writers;
    }

    static PendingWrites of(SharedTransaction<SessionLocks> transaction) {
        return transaction.hasWriters() ? new PendingWrites(transaction.writers()) : NONE;
    }

    public boolean exist() {
        return !writers.isEmpty();
    }

    public boolean cover(RoleHandle role, Bytes key) {
        return exist() && any(each -> each.changedSince(role) == 0 || each.hasLocked(new LockTarget(role, key)));
    }

    public boolean coverSpace(RegionHandle timestamps, Bytes space) {
        return exist() && any(each -> each.hasLockedSpace(LockTarget.ofSpace(timestamps, space)));
    }

    /** Returns whether the transaction has inserted rows of the role, whose keys need no lock. */
    public boolean haveInserts(RoleHandle role) {
        return exist() && any(each -> each.rows().hasInserted(role));
    }

    /** Returns the timestamp from which the transaction may have changed the role's entries without knowing their keys, or {@link Long#MAX_VALUE}. */
    public long since(RoleHandle role) {
        long since = Long.MAX_VALUE;
        for (int i = 0; i < writers.size(); i++) {
            since = Math.min(since, writers.get(i).changedSince(role));
        }
        return since;
    }

    private boolean any(Predicate<SessionLocks> test) {
        for (SessionLocks each : writers) {
            if (test.test(each)) {
                return true;
            }
        }
        return false;
    }
}
