package io.concordcache.hibernate.transaction;

import io.concordcache.hibernate.store.ClearCause;
import io.concordcache.hibernate.store.RegionHandle;
import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.hibernate.store.StoreConnection;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.stream.Collectors;

/** Entries that the database may have contradicted. Confined to the session's thread. */
final class StaleKeys {
    private final StoreConnection store;
    private final Set<LockTarget> keys = new LinkedHashSet<>();
    private final Set<RoleHandle> roles = new LinkedHashSet<>();

    StaleKeys(StoreConnection store) {
        this.store = store;
    }

    void add(LockTarget key) {
        keys.add(key);
    }

    void addAll(RoleHandle role) {
        if (roles.add(role)) {
            keys.removeIf(key -> key.role().equals(role));
        }
    }

    /** Waits a bounded time. Does nothing in an outage. */
    void evict() {
        store.clear(
                roles.stream().filter(role -> store.isUsable(role.region())).collect(Collectors.toSet()),
                ClearCause.TOO_MANY_ROWS);
        keys.stream()
                .collect(Collectors.groupingBy(
                        LockTarget::region, Collectors.mapping(LockTarget::key, Collectors.toList())))
                .forEach(RegionHandle::evictStale);
    }
}
