package io.concordcache.hibernate.region;

import io.concordcache.raft.core.value.CacheDefinition;

/** The eviction bounds of a region, each of which may be {@link CacheDefinition#UNBOUNDED}, and the TTL of a new entry. */
record RegionBounds(long maxEntries, long maxBytes, long ttlMillis) {
    static RegionBounds of(CacheDefinition region) {
        return new RegionBounds(
                region.maxEntries(),
                region.maxBytes(),
                region.expiry().onCreation().millis());
    }

    boolean isUnbounded() {
        return maxEntries == CacheDefinition.UNBOUNDED && maxBytes == CacheDefinition.UNBOUNDED;
    }

    /** Returns how many entries of a mean size the region holds. A size of 0 is unknown. */
    long capacity(long entryBytes) {
        return entryBytes == 0 ? maxEntries : Math.min(maxEntries, maxBytes / entryBytes);
    }

    /** Returns the setting that determines the {@link #capacity}, with its value. */
    String describe(long entryBytes) {
        return capacity(entryBytes) == maxEntries ? "max-entries=" + maxEntries : describeBytes();
    }

    String describeBytes() {
        return "max-bytes=" + maxBytes;
    }
}
