package io.concordcache.raft.store.metrics;

/**
 * Clients that serve linearizable reads from their near caches, under a lease from this member.
 *
 * @param leases the number of clients with a lease
 * @param copies the total number of keys that they may have cached
 * @param drops the number of invalidations sent to them
 * @param waiting the number of unacknowledged invalidations, which delay writes
 */
public record LeasedClients(long leases, long copies, long drops, long waiting) {
    public static final LeasedClients NONE = new LeasedClients(0, 0, 0, 0);
}
