package io.concordcache.hibernate.stress;

import java.time.Duration;
import java.util.Map;

/** Who writes to the database, when, and where readers go. */
enum Workload {
    HIBERNATE,
    /** All applications are clients of one server without a disk, so that they outlive its data. */
    WITHOUT_DISK,
    /** An {@link OutsideWriter} changes the same rows as the applications. Needs PostgreSQL. */
    WITH_SQL,
    /** Read-only transactions load from a replica that lags by {@link #REPLICA_LAG}. Needs PostgreSQL. */
    WITH_REPLICA;

    static final Duration REPLICA_LAG = Duration.ofMillis(500);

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

    /** Returns a worker's longest pause between steps. Frequent restarts need spare CPU time. */
    long pauseNanos() {
        return this == WITHOUT_DISK ? 80_000_000 : 200_000;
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
