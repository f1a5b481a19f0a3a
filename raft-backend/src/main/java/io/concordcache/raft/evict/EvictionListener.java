package io.concordcache.raft.evict;

import io.concordcache.raft.core.value.CacheDefinition;

/** Is notified of evictions and their cause. Must not block. */
public interface EvictionListener {
    /** Called when this many entries of a cache have been chosen for eviction. */
    void evicting(CacheDefinition cache, EvictionCause bound, int entries);
}
