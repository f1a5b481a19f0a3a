package io.concordcache.raft.backup;

import io.concordcache.raft.store.CacheStore;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Counts the restored entries that bounded caches no longer hold, although they have not expired. Not thread-safe. */
final class EvictionCounter {
    /** Longer TTLs are capped at this value, which bounds the maps. */
    private static final long MAX_SECONDS = TimeUnit.HOURS.toSeconds(24);

    private final long beganNanos = System.nanoTime();

    /** Per cache id, a histogram of remaining TTLs in seconds since the restore started. */
    private final Map<Long, NavigableMap<Long, Long>> ttlHistograms = new HashMap<>();

    /** Starts counting the entries of a cache. */
    void watch(long cacheId) {
        ttlHistograms.put(cacheId, new TreeMap<>());
    }

    void restored(long cacheId, long millisLeft) {
        NavigableMap<Long, Long> ofCache = ttlHistograms.get(cacheId);
        if (ofCache != null) {
            ofCache.merge(Math.min(MAX_SECONDS, TimeUnit.MILLISECONDS.toSeconds(millisLeft)), 1L, Long::sum);
        }
    }

    /**
     * Returns the number of evicted entries; an estimate if applications write concurrently. Blocks for one read per
     * cache.
     */
    long count(CacheStore store) {
        var _ = store.caches(); // linearizable, so that the sizes include the last writes
        long evicted = 0;
        for (Map.Entry<Long, NavigableMap<Long, Long>> cache : ttlHistograms.entrySet()) {
            long size = store.size(cache.getKey());
            long elapsed = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - beganNanos);
            long unexpired = cache.getValue().tailMap(elapsed, false).values().stream()
                    .mapToLong(Long::longValue)
                    .sum();
            evicted += Math.max(0, unexpired - size);
        }
        return evicted;
    }
}
