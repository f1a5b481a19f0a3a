package io.concordcache.hibernate.region;

import io.concordcache.hibernate.store.RegionHandle;
import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.raft.core.value.Bytes;

/** Tells whether the commits of all instances invalidate a role or a query space. Must be asked before the store is read. Thread-safe. */
public interface WriterGate {
    /** For a store that has no other user. */
    WriterGate OPEN = new WriterGate() {
        @Override
        public boolean allows(RoleHandle role) {
            return true;
        }

        @Override
        public boolean allowsSpace(RegionHandle timestamps, Bytes space) {
            return true;
        }

        @Override
        public boolean knowsLayouts() {
            return true;
        }
    };

    boolean allows(RoleHandle role);

    boolean allowsSpace(RegionHandle timestamps, Bytes space);

    /** Returns whether this instance's commits lock the query spaces that others read with other layouts, so that it may write by guards. */
    boolean knowsLayouts();
}
