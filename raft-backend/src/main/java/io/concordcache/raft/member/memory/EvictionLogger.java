package io.concordcache.raft.member.memory;

import io.concordcache.raft.access.Escaped;
import io.concordcache.raft.core.CacheDefinition;
import io.concordcache.raft.evict.Bound;
import io.concordcache.raft.log.Log;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;

/** Logs the first eviction for each cache and bound, once per incarnation. Thread-safe. */
final class EvictionLogger {
    private static final Logger LOG = Log.of(EvictionLogger.class);

    /** Bounds memory use when caches keep being created under new names. */
    private static final int MAX_REMEMBERED = 10_000;

    private record Cause(String cache, Bound bound) {}

    private final Set<Cause> logged = ConcurrentHashMap.newKeySet();

    void evicting(CacheDefinition cache, Bound bound) {
        if (logged.size() >= MAX_REMEMBERED) {
            logged.clear();
        }
        if (!logged.add(new Cause(cache.name(), bound))) {
            return;
        }
        String reason = switch (bound) {
            case MAX_ENTRIES -> "it has reached its max-entries of " + cache.maxEntries();
            case MAX_BYTES -> "it has reached its max-bytes of " + DataLimit.print(cache.maxBytes());
            case MEMORY -> "the store is near memory.max, and this cache has the coldest entries";
        };
        LOG.info("Cache '{}' has started to evict entries: {}", Escaped.of(cache.name()), reason);
    }
}
