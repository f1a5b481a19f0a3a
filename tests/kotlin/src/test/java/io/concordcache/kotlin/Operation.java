package io.concordcache.kotlin;

/** The annotation of a method. */
public enum Operation {
    READ,
    SYNC,
    PUT,
    EVICT,
    EVICT_BEFORE
}
