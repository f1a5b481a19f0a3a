package io.concordcache.raft.client;

import io.concordcache.raft.store.ReadCounts;
import java.util.concurrent.atomic.LongAdder;

/** Counts the reads that the near cache of one reader has served. Thread-safe. */
final class NearReadCounter {
    final long cacheId;
    final LongAdder hits = new LongAdder();

    /** Reads of keys that the near cache knew to be absent. */
    final LongAdder misses = new LongAdder();

    private ReadCounts taken = ReadCounts.NONE;

    NearReadCounter(long cacheId) {
        this.cacheId = cacheId;
    }

    long total() {
        return hits.sum() + misses.sum();
    }

    /** Returns the counts since the last call. */
    synchronized ReadCounts take() {
        ReadCounts before = taken;
        taken = new ReadCounts(hits.sum(), misses.sum());
        return new ReadCounts(taken.hits() - before.hits(), taken.misses() - before.misses());
    }
}
