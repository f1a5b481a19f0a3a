package io.concordcache.hibernate.config;

/**
 * Decides what happens to a transaction whose soft lock the store does not acknowledge. Without the lock, other nodes
 * may read stale data.
 */
public enum LockFailurePolicy {
    /** Rolls the transaction back. This is the default. */
    FAIL,
    /**
     * Commits, and records the changed keys in an outbox table within the same transaction. Any node with this policy
     * that can reach the store invalidates them. Other nodes may read stale data for {@code outbox-poll}, and for as
     * long as no such node runs, unless all nodes have {@code outbox-lease}.
     */
    OUTBOX,
    /**
     * Commits. Other nodes may read stale data until it expires, or until the store is back and this node has cleared
     * the affected regions. If this JVM exits first, only expiry removes the data, so every region must have a TTL.
     */
    DEGRADE
}
