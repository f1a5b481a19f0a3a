package io.concordcache.raft.store;

/**
 * What one member allows the replicated data, in bytes of heap. It does not depend on the data, so a leader can apply it for a member that is
 * empty or down. Internal.
 *
 * @param baseBytes the data limit, unless entries that cannot be evicted cost more than the sizing rule assumes
 * @param ceilingBytes how far that surplus may raise the limit; the same as the base unless the budget is the default
 * @param peakBytes what the data and the short-lived copies of large commands may never exceed together
 */
public record DataBounds(long baseBytes, long ceilingBytes, long peakBytes) {
    /** The data limit for entries with this {@link io.concordcache.raft.core.Footprint#surplusBytes surplus}. */
    public long limit(long surplusBytes) {
        return Math.min(ceilingBytes, baseBytes + Math.max(0, surplusBytes));
    }
}
