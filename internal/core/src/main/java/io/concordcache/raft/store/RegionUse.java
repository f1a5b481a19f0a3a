package io.concordcache.raft.store;

/**
 * How the lookups in a Hibernate region were served, and how long its callers waited for the store. No count is negative.
 *
 * @param localHits values that were found in the application's JVM
 * @param remoteHits values that were fetched from a server
 * @param misses lookups that found no usable value
 * @param waits awaited round trips, each for any number of keys
 * @param waitedNanos their total duration
 */
public record RegionUse(long localHits, long remoteHits, long misses, long waits, long waitedNanos) {
    /** All counts zero. */
    public static final RegionUse NONE = new RegionUse(0, 0, 0, 0, 0);

    public RegionUse {
        if ((localHits | remoteHits | misses | waits | waitedNanos) < 0) {
            throw new IllegalArgumentException("the counts of a region must not be negative");
        }
    }

    /** Returns the sums, which stop at {@link Long#MAX_VALUE}. */
    public RegionUse plus(RegionUse other) {
        return new RegionUse(
                sum(localHits, other.localHits),
                sum(remoteHits, other.remoteHits),
                sum(misses, other.misses),
                sum(waits, other.waits),
                sum(waitedNanos, other.waitedNanos));
    }

    /** Returns the increase of each count, or 0 where it has decreased. */
    public RegionUse since(RegionUse earlier) {
        return new RegionUse(
                Math.max(0, localHits - earlier.localHits),
                Math.max(0, remoteHits - earlier.remoteHits),
                Math.max(0, misses - earlier.misses),
                Math.max(0, waits - earlier.waits),
                Math.max(0, waitedNanos - earlier.waitedNanos));
    }

    static long sum(long a, long b) {
        return a + Math.min(b, Long.MAX_VALUE - a);
    }
}
