package io.concordcache.raft.evict;

import io.concordcache.raft.core.CacheDefinition;

/** Hears why caches evict. Must not block. */
public interface EvictionListener {
    /** So many entries of this cache were chosen. */
    void evicting(CacheDefinition cache, Bound bound, int entries);
}
