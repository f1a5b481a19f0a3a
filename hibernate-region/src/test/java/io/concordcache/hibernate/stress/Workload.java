package io.concordcache.hibernate.stress;

import java.time.Duration;
import java.util.Map;

/** Who writes to the database, and when. */
enum Workload {
    HIBERNATE,
    /** An {@link OutsideWriter} changes the same rows as the applications. Needs PostgreSQL. */
    WITH_SQL;

    private static final String PROPERTY = "stress.workload";
    /** Divides the nanosecond clock into periods of about a second; every third period is a write burst. */
    private static final int BURST_SHIFT = 30;

    static Workload ofThisProcess() {
        return valueOf(System.getProperty(PROPERTY, HIBERNATE.name()));
    }

    /** Writes come in bursts, so that the cache fills between them. All processes share the clock. */
    static boolean isBurst() {
        return (System.nanoTime() >> BURST_SHIFT) % 3 == 0;
    }

    /** Returns the JVM option that selects this workload in a child process. */
    String option() {
        return "-D" + PROPERTY + "=" + name();
    }

    /** Is well below the time between bursts, so that a stale entry can exceed it. */
    Duration maxStaleness() {
        return this == WITH_SQL ? Duration.ofMillis(500) : Duration.ZERO;
    }

    Map<String, Object> settings() {
        return this == WITH_SQL
                ? Map.of(
                        "hibernate.cache.concord.sql-changes",
                        "all",
                        "hibernate.cache.concord.max-staleness",
                        maxStaleness().toMillis() + "ms")
                : Map.of();
    }
}
