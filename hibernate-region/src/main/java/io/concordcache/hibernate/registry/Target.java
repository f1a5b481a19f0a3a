package io.concordcache.hibernate.registry;

import io.concordcache.hibernate.store.RegionHandle;
import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.raft.core.value.Bytes;

/**
 * A role or a query space, named so that an instance without its mapping can lock it.
 *
 * @param role empty for a query space
 * @param key the prefix of the role's keys, or the key of the space
 */
record Target(String cacheName, String role, Bytes key) {
    static Target of(RoleHandle role) {
        return new Target(role.region().cacheName(), role.name(), role.prefix());
    }

    static Target ofSpace(RegionHandle timestamps, Bytes space) {
        return new Target(timestamps.cacheName(), "", space);
    }

    boolean isSpace() {
        return role.isEmpty();
    }
}
