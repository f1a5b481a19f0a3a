package io.concordcache.hibernate.transaction;

import io.concordcache.hibernate.store.RegionHandle;
import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Slot;
import java.util.Objects;

/** A key, marker or query space. */
record LockTarget(RoleHandle role, Bytes key) {
    static LockTarget ofSpace(RegionHandle timestamps, Bytes space) {
        return new LockTarget(RoleHandle.ofRegion(timestamps), space);
    }

    /** The key begins with its role's name, and remembers its hash code. */
    @Override
    public int hashCode() {
        return key.hashCode();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof LockTarget that && key.equals(that.key) && Objects.equals(role, that.role);
    }

    RegionHandle region() {
        return role.region();
    }

    Slot slot() {
        return region().slot(key);
    }
}
