package io.concordcache.hibernate.transaction;

import io.concordcache.hibernate.store.ClearCause;
import io.concordcache.hibernate.store.RoleClearer;
import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.hibernate.store.RoleLock;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The roles that one transaction locks, as a whole or in part. Confined to the session's thread. */
final class RoleLocks {
    /** Each may cost a pass over the region. */
    private static final int MAX_IDS = 200;

    private final RoleClearer clearer;
    private final Map<RoleHandle, RoleLock> locks = new LinkedHashMap<>();
    private final Map<RoleHandle, ClearCause> cleared = new HashMap<>();

    RoleLocks(RoleClearer clearer) {
        this.clearer = clearer;
    }

    Map<RoleHandle, RoleLock> asMap() {
        return locks;
    }

    /** Returns the role's lock if it has grown, and otherwise null. */
    @Nullable
    RoleLock addAll(RoleHandle role, ClearCause cause) {
        cleared.putIfAbsent(role, cause);
        return put(role, RoleLock.ALL);
    }

    /** As {@link #addAll}. */
    @Nullable
    RoleLock addPart(RoleHandle role, RoleLock part) {
        RoleLock both = locks.getOrDefault(role, part).union(part);

        return both.ids().size() > MAX_IDS ? addAll(role, ClearCause.TOO_MANY_ROWS) : put(role, both);
    }

    private @Nullable RoleLock put(RoleHandle role, RoleLock lock) {
        return lock.equals(locks.put(role, lock)) ? null : lock;
    }

    boolean isCleared(RoleHandle role) {
        return cleared.containsKey(role);
    }

    /** Returns the timestamp from which the role's entries may be locked, or {@link Long#MAX_VALUE}. */
    long lockedSince(RoleHandle role) {
        RoleLock lock = locks.get(role);
        if (lock == null) {
            return Long.MAX_VALUE;
        }
        return lock.ids().isEmpty() ? lock.since() : 0;
    }

    void restore(Map<RoleHandle, RoleLock> earlier) {
        locks.clear();
        locks.putAll(earlier);
        cleared.keySet().removeIf(role -> !RoleLock.ALL.equals(locks.get(role)));
    }

    void countClears() {
        cleared.forEach(clearer::count);
    }
}
