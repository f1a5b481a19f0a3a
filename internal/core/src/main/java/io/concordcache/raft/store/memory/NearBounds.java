package io.concordcache.raft.store.memory;

import io.concordcache.raft.core.value.CacheDefinition;
import java.time.Duration;

/**
 * The limits of one near cache, from which a node without a replica serves reads below {@link io.concordcache.raft.store.ReadLevel#LINEARIZABLE}.
 *
 * @param maxEntries the maximum number of entries; at least 1
 * @param maxStaleness how long after being overwritten an entry may still be served, by this node's monotonic clock;
 *     positive
 */
public record NearBounds(long maxEntries, Duration maxStaleness) {
    /** The default bound, which is so high that bytes usually bound a near cache first. */
    public static final long DEFAULT_MAX_ENTRIES = 1_000_000;

    private static final long MIN_DEFAULT_DECODED = 10_000;

    public NearBounds {
        if (maxEntries < 1 || maxStaleness.isNegative() || maxStaleness.isZero()) {
            throw new IllegalArgumentException(
                    "the bounds of a near cache must be positive: " + maxEntries + " entries, " + maxStaleness);
        }
    }

    /**
     * Returns how many decoded values to keep for a cache. They stay when their entries are evicted, so by default the cache's own bound
     * limits them too.
     */
    public long maxDecoded(CacheDefinition cache) {
        return maxEntries == DEFAULT_MAX_ENTRIES
                ? Math.min(maxEntries, Math.max(MIN_DEFAULT_DECODED, cache.maxEntries()))
                : maxEntries;
    }
}
