package io.concordcache.raft.store.memory;

/**
 * One member's limits on replicated data, in bytes of heap. They do not depend on the data, so a leader can apply them
 * for a member that is empty or down.
 *
 * @param baseBytes the data limit, unless entries that cannot be evicted cost more than the sizing rule assumes
 * @param ceilingBytes how far that surplus may raise the limit; equal to the base unless the budget is the default
 * @param peakBytes the hard limit on the data plus the temporary copies of large commands
 */
public record DataBounds(long baseBytes, long ceilingBytes, long peakBytes) {
    /**
     * Returns the data limit for entries with this {@link io.concordcache.raft.core.Footprint#surplusBytes surplus}.
     */
    public long limit(long surplusBytes) {
        return Math.min(ceilingBytes, baseBytes + Math.max(0, surplusBytes));
    }
}
