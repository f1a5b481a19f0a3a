package io.concordcache.raft.core;

/**
 * A permission on a cache. No role implies another.
 *
 * @deprecated Internal to Concord; not for use by applications.
 */
@Deprecated(since = "0.3.0")
public enum Role {
    /** Read entries and subscribe to changes. */
    READ,
    /** Write entries. */
    WRITE,
    /** Create and destroy the cache. Granted on all caches, it also permits administering the cluster. */
    ADMIN
}
