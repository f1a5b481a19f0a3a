package io.concordcache.hibernate.stress;

import java.time.Duration;
import java.util.Map;

/** Who writes to the database, when, and where readers go. */
enum Workload {
    HIBERNATE,
    /** All applications are clients of one server without a disk, so that they outlive its data. */
    WITHOUT_DISK,
    /** The other workers pause for long, so that most faults hit a commit of the {@link InsertWorker}. */
    MOSTLY_INSERTS,
    /** The same for several {@link KeyWorker}s. */
    MOSTLY_KEYS,
    /** An {@link OutsideWriter} changes the same rows as the applications. Needs PostgreSQL. */
    WITH_SQL,
    /** Read-only transactions load from a replica that lags by {@link #REPLICA_LAG}. Needs PostgreSQL. */
    WITH_REPLICA,
    /** A member and a client use the outbox lease. The other two members are servers, so they can hang by themselves. */
    WITH_LEASE,
    /** Two clients of one server with {@code fsync} use the outbox lease, and can start without that server. */
    ONE_SERVER,
    /** The same without a disk. */
    ONE_SERVER_WITHOUT_DISK,
    /** Two applications with single nodes learn of each other's commits from triggers. Needs PostgreSQL. */
    NO_SERVER;

    static final Duration REPLICA_LAG = Duration.ofMillis(500);

    private static final String PROPERTY = "stress.workload";
    /** Divides the nanosecond clock into periods of about a second; every third period is a write burst. */
    private static final int BURST_SHIFT = 30;

    /** How busy the workers of this process are. */
    enum Pace {
        /** Leaves the CPUs to a process that starts. */
        SLOW,
        NORMAL,
        ENDLESS_BURST
    }

    static volatile Pace pace = Pace.NORMAL;

    static Workload ofThisProcess() {
        return valueOf(System.getProperty(PROPERTY, HIBERNATE.name()));
    }

    /** Writes come in bursts, so that the cache fills between them. All processes share the clock. */
    static boolean isBurst() {
        return pace == Pace.ENDLESS_BURST || (System.nanoTime() >> BURST_SHIFT) % 3 == 0;
    }

    /** Returns the JVM option that selects this workload in a child process. */
    String option() {
        return "-D" + PROPERTY + "=" + name();
    }

    boolean hasOneServer() {
        return this == ONE_SERVER || this == ONE_SERVER_WITHOUT_DISK;
    }

    boolean hasLease() {
        return this == WITH_LEASE || hasOneServer();
    }

    boolean hasTriggers() {
        return this == WITH_SQL || this == NO_SERVER;
    }

    /** Is well below the time between bursts, so that a stale entry can exceed it. */
    Duration maxStaleness() {
        return hasTriggers() ? Duration.ofMillis(500) : Duration.ZERO;
    }

    /** Returns a worker's longest pause between steps. Frequent restarts need spare CPU time. */
    long pauseNanos() {
        return switch (this) {
            case WITHOUT_DISK, MOSTLY_INSERTS, MOSTLY_KEYS -> 80_000_000;
            case WITH_LEASE -> 20_000_000;
            case ONE_SERVER, ONE_SERVER_WITHOUT_DISK, NO_SERVER -> 5_000_000;
            case HIBERNATE, WITH_SQL, WITH_REPLICA -> 200_000;
        };
    }

    int keyWorkers() {
        return switch (this) {
            case MOSTLY_KEYS -> 2;
            case HIBERNATE, WITHOUT_DISK -> 1;
            default -> 0;
        };
    }

    Map<String, Object> settings() {
        if (hasLease()) {
            return Map.of(
                    "hibernate.cache.concord.on-unavailable", "outbox", "hibernate.cache.concord.outbox-lease", "all");
        }
        return hasTriggers()
                ? Map.of(
                        "hibernate.cache.concord.sql-changes",
                        "all",
                        "hibernate.cache.concord.max-staleness",
                        maxStaleness().toMillis() + "ms")
                : Map.of();
    }
}
