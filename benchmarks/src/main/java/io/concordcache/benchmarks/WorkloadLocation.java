package io.concordcache.benchmarks;

import java.util.Locale;

/** The process that runs a workload. */
enum WorkloadLocation {
    LEADER,
    FOLLOWER,
    /** The first member, for a system without roles. */
    ANY,
    /** A client application. */
    CLIENT,
    /** All members at once. */
    ALL;

    /** Returns whether a system may also run the same workload at other places. */
    boolean isOneOfSeveral() {
        return this == LEADER || this == FOLLOWER || this == CLIENT;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
