package io.concordcache.raft.store;

/**
 * Access statistics of a cache in this JVM. Clearing the cache's statistics resets them to 0.
 *
 * @param hits reads that found an entry
 * @param misses reads that found no entry
 * @param nearHits reads that reused an already decoded value
 * @param copyHits reads that a client served from its near cache, without a request
 * @param refusedLoads loaded values that were not stored because their key was concurrently written, removed or cleared
 * @param region the counts of a Hibernate region; all zero for other caches
 */
public record CacheUse(long hits, long misses, long nearHits, long copyHits, long refusedLoads, RegionUse region) {
    /** All counts zero. */
    public static final CacheUse NONE = new CacheUse(0, 0, 0, 0, 0);

    /** Creates the statistics of a cache that is no Hibernate region. */
    public CacheUse(long hits, long misses, long nearHits, long copyHits, long refusedLoads) {
        this(hits, misses, nearHits, copyHits, refusedLoads, RegionUse.NONE);
    }

    /** Creates the statistics of a Hibernate region. */
    public CacheUse(RegionUse region) {
        this(region.localHits() + region.remoteHits(), region.misses(), 0, 0, 0, region);
    }

    CacheUse plus(CacheUse other) {
        return new CacheUse(
                hits + other.hits,
                misses + other.misses,
                nearHits + other.nearHits,
                copyHits + other.copyHits,
                refusedLoads + other.refusedLoads,
                region.plus(other.region));
    }
}
