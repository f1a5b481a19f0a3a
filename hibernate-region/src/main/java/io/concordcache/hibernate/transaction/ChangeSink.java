package io.concordcache.hibernate.transaction;

import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.raft.core.value.Bytes;
import java.util.Collection;

/** Receives what a statement changes in the cache. */
public interface ChangeSink {
    /** Adds the key of an entry, a marker or a query space. */
    void addKey(RoleHandle role, Bytes key);

    /**
     * Adds the guards of one table, or its query spaces if there are too many by now.
     *
     * @param timestamps the role of all query spaces
     */
    void addGuards(RoleHandle role, Collection<Bytes> guards, RoleHandle timestamps);

    void addRole(RoleHandle role);

    /** A new row needs no lock, but must not be cached before its commit. */
    void addInsert(RoleHandle role);
}
