package io.concordcache.benchmarks.hibernate;

import java.util.List;

/**
 * The second-level cache under test. The members form a three-member Concord cluster, each with its own session factory
 * in this JVM.
 */
public enum CacheKind {
    MEMBER_1,
    MEMBER_2,
    MEMBER_3,
    /** A single Concord node with default settings. */
    ALONE,
    /** Ehcache through JCache, on the heap and by reference. */
    EHCACHE,
    NONE;

    static final List<CacheKind> MEMBERS = List.of(MEMBER_1, MEMBER_2, MEMBER_3);
}
