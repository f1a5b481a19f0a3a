package io.concordcache.raft.core.value;

/**
 * A permission on a cache. No role implies another.
 */
public enum Role {
    /** Read entries and subscribe to changes. */
    READ,
    /** Write entries. */
    WRITE,
    /** Create and destroy the cache. Granted on all caches, it also permits administering the cluster. */
    ADMIN
}
