package io.concordcache.raft.store;

/** How many reads of a cache found an entry, and how many found none. No count is negative. Internal to Concord. */
public record ReadCounts(long hits, long misses) {
    /** Both counts zero. */
    public static final ReadCounts NONE = new ReadCounts(0, 0);

    public ReadCounts {
        if ((hits | misses) < 0) {
            throw new IllegalArgumentException("the counts of reads must not be negative");
        }
    }

    /** Returns the lookups in a Hibernate region. */
    public static ReadCounts of(RegionUse region) {
        return new ReadCounts(RegionUse.sum(region.localHits(), region.remoteHits()), region.misses());
    }

    /** Returns the sums, which stop at {@link Long#MAX_VALUE}. */
    public ReadCounts plus(ReadCounts other) {
        return new ReadCounts(RegionUse.sum(hits, other.hits), RegionUse.sum(misses, other.misses));
    }
}
