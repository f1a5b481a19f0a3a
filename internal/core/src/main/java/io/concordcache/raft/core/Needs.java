package io.concordcache.raft.core;

import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Role;

/**
 * Collects the permissions that a request requires. The caller must have all of them; a request that reports none is
 * open to all.
 */
public interface Needs {
    void role(Role role, long cacheId);

    void role(Role role, String cacheName);

    /** Requires permission to state an entry's TTL. The read role may suffice if a read has this effect in that cache. */
    default void ttlChange(long cacheId, Mutation change) {
        role(Role.WRITE, cacheId);
    }

    /** Requires any role on any cache. */
    void anyRole();

    /** Requires permission to administer the cluster. */
    void cluster();

    /** Requires the caller to be a member. */
    void membership();

    /** Requires the permissions of the command that this chunk completes. */
    void whole(Command.Part last);
}
