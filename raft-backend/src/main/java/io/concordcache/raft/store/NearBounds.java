package io.concordcache.raft.store;

import java.time.Duration;

/**
 * The limits of one near cache, from which a node without a replica serves reads below {@link ReadLevel#LINEARIZABLE}.
 *
 * @param maxEntries the maximum number of entries; at least 1
 * @param maxStaleness how long after being overwritten an entry may still be served, by this node's monotonic clock;
 *     positive
 */
public record NearBounds(long maxEntries, Duration maxStaleness) {
    public NearBounds {
        if (maxEntries < 1 || maxStaleness.isNegative() || maxStaleness.isZero()) {
            throw new IllegalArgumentException(
                    "the bounds of a near cache must be positive: " + maxEntries + " entries, " + maxStaleness);
        }
    }
}
