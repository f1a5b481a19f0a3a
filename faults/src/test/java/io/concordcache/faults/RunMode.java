package io.concordcache.faults;

import java.util.Arrays;
import java.util.List;

/** The size of a run. */
enum RunMode {
    /** Each kind of fault. The time limit allows for {@link ReadLeaseOption#LONG}, which many recoveries wait out. */
    QUICK(900, 40, 300_000, 2_500, 6_000),
    /** Several hours, in parts that each use a new cluster. */
    NIGHTLY(900, 500, 3_000_000, 6_000, 90_000),
    /** One long-lived cluster without restarts, to find leaks. */
    SOAK(86_400, 1, 1, 4_000, 20_000),
    /** A few minutes on partitioned caches, while shards are added and removed. */
    SHARDS(420, 13, 1_000_000, 3_500, 6_000),
    /** Clients idle, pause and change servers, and members fail over. */
    CLIENTS(1_800, 40, 1_000_000, 4_000, 6_000);

    private final long seconds;
    private final int faults;
    private final long operations;
    private final long longestMillis;
    private final long longestStopMillis;

    RunMode(long seconds, int faults, long operations, long longestMillis, long longestStopMillis) {
        this.seconds = seconds;
        this.faults = faults;
        this.operations = operations;
        this.longestMillis = longestMillis;
        this.longestStopMillis = longestStopMillis;
    }

    /** Returns the size of one part. */
    FaultRun.Amount part() {
        return this == QUICK || this == SHARDS || this == CLIENTS ? enough() : FaultRun.Amount.ofSeconds(seconds);
    }

    /** Returns the minimum that a run must reach to pass. */
    FaultRun.Amount enough() {
        return new FaultRun.Amount(seconds, faults, operations);
    }

    long longestMillis() {
        return longestMillis;
    }

    long longestStopMillis() {
        return longestStopMillis;
    }

    List<Fault.Kind> kinds() {
        if (this == SHARDS) {
            return ShardDriver.KINDS;
        }
        if (this == CLIENTS) {
            return List.of(
                    Fault.Kind.IDLE_CLIENT,
                    Fault.Kind.STOP_CLIENT,
                    Fault.Kind.SWITCH_SERVER,
                    Fault.Kind.CUT_CLIENT,
                    Fault.Kind.KILL_LEADER,
                    Fault.Kind.TRANSFER);
        }
        return Arrays.stream(Fault.Kind.values())
                .filter(kind -> !kind.needsShards())
                .filter(kind -> this != SOAK || !kind.endsProcesses())
                .filter(kind -> this != QUICK || !kind.isLong())
                .toList();
    }
}
