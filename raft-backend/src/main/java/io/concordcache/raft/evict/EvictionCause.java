package io.concordcache.raft.evict;

/** The limit that causes an eviction. */
public enum EvictionCause {
    MAX_ENTRIES,
    MAX_BYTES,
    /** The memory budget of the whole store. */
    MEMORY
}
