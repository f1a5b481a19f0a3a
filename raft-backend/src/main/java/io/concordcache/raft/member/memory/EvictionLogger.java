package io.concordcache.raft.member.memory;

import io.concordcache.raft.access.LogEscaper;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.evict.EvictionCause;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the first eviction for each cache and bound, once per incarnation. Thread-safe. */
final class EvictionLogger {
    private static final Logger LOG = LoggerFactory.getLogger(EvictionLogger.class);

    /** Bounds memory use when caches keep being created under new names. */
    private static final int MAX_REMEMBERED = 10_000;

    private record Cause(String cache, EvictionCause bound) {}

    private final Set<Cause> logged = ConcurrentHashMap.newKeySet();

    void evicting(CacheDefinition cache, EvictionCause bound) {
        if (logged.size() >= MAX_REMEMBERED) {
            logged.clear();
        }
        if (!logged.add(new Cause(cache.name(), bound))) {
            return;
        }
        String reason = switch (bound) {
            case MAX_ENTRIES -> "it has reached its max-entries of " + cache.maxEntries();
            case MAX_BYTES -> "it has reached its max-bytes of " + DataLimit.format(cache.maxBytes());
            case MEMORY -> "the store is near memory.max, and this cache has the coldest entries";
        };
        LOG.info("Cache '{}' has started to evict entries: {}", LogEscaper.escape(cache.name()), reason);
    }
}
