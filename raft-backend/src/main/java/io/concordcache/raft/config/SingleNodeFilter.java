package io.concordcache.raft.config;

/** What a store alone without a port does with a class that the default filter refuses. */
public enum SingleNodeFilter {
    /** Stores it, and logs one warning. */
    WARN,

    /** Refuses it. */
    REJECT
}
