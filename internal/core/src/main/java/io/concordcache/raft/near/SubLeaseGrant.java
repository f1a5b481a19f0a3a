package io.concordcache.raft.near;

import org.jspecify.annotations.Nullable;

/**
 * The result of a client's lease request.
 *
 * @param lease the lease number; a new number invalidates all entries of the previous lease. {@link #NO_LEASE} if no
 *     lease was granted
 * @param nanos the duration, from the time that the client took before sending the request; 0 if the lease is not
 *     extended. Without a lease, the delay before retrying
 * @param surplus entries that the client must invalidate before it relies on this grant: those that changed while the lease had
 *     lapsed, or more than this member tracks; null for none
 */
public record SubLeaseGrant(
        long lease, long nanos, @Nullable Invalidation surplus) {
    /** The lease number that means no lease. */
    public static final long NO_LEASE = 0;
}
