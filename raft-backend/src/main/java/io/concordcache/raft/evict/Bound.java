package io.concordcache.raft.evict;

/** Why an entry is evicted. */
public enum Bound {
    MAX_ENTRIES,
    MAX_BYTES,
    /** The budget of the whole store. */
    MEMORY
}
