package io.concordcache.raft.core;

/**
 * A permission on a cache. No role implies another.
 *
 * <p><b>Internal to Concord; not for use by applications.</b>
 */
public enum Role {
    /** Read entries and subscribe to changes. */
    READ,
    /** Write entries. */
    WRITE,
    /** Create and destroy the cache. Granted on all caches, it also permits administering the cluster. */
    ADMIN
}
