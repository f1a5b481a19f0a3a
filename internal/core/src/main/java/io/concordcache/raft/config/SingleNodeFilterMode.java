package io.concordcache.raft.config;

/** How a single node treats a class that the default filter rejects. */
public enum SingleNodeFilterMode {
    /** Stores it, and logs one warning. */
    WARN,

    /** Rejects it. */
    REJECT
}
