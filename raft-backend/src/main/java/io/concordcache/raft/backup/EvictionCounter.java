package io.concordcache.raft.backup;

import io.concordcache.raft.store.CacheStore;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Counts the restored entries that bounded caches no longer hold, although they have not expired. For one thread. */
final class EvictionCounter {
    /** Longer lives are counted as this one, which bounds the maps. */
    private static final long MAX_SECONDS = TimeUnit.HOURS.toSeconds(24);

    private final long beganNanos = System.nanoTime();

    /** By cache id: how many entries live for how many seconds from the begin. */
    private final Map<Long, NavigableMap<Long, Long>> lives = new HashMap<>();

    /** Has the entries of a cache counted. */
    void watch(long cacheId) {
        lives.put(cacheId, new TreeMap<>());
    }

    void restored(long cacheId, long millisLeft) {
        NavigableMap<Long, Long> ofCache = lives.get(cacheId);
        if (ofCache != null) {
            ofCache.merge(Math.min(MAX_SECONDS, TimeUnit.MILLISECONDS.toSeconds(millisLeft)), 1L, Long::sum);
        }
    }

    /** An estimate if applications write meanwhile. Blocks for one read of each cache. */
    long count(CacheStore store) {
        var unused = store.caches(); // linearizable, so that the sizes include the last writes
        long evicted = 0;
        for (Map.Entry<Long, NavigableMap<Long, Long>> cache : lives.entrySet()) {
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
