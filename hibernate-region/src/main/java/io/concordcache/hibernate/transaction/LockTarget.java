package io.concordcache.hibernate.transaction;

import io.concordcache.hibernate.store.RegionHandle;
import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.Slot;

/** A key, marker or query space. */
record LockTarget(RoleHandle role, Bytes key) {
    static LockTarget ofSpace(RegionHandle timestamps, Bytes space) {
        return new LockTarget(RoleHandle.ofRegion(timestamps), space);
    }

    RegionHandle region() {
        return role.region();
    }

    Slot slot() {
        return region().slot(key);
    }
}
