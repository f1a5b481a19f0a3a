package io.concordcache.benchmarks;

import java.util.List;

/**
 * Loads a cluster until the compilers of its JVMs have little left to do. A fixed time is too short for many members on few
 * cores: then a put costs what it costs to compile, not to put.
 */
final class WarmUp {
    private static final double SLICE_SECONDS = 4;
    /** Compilers that are at work for this part of the time change little. */
    private static final double QUIET = 0.1;

    private static final int MOST_SLICES = 40;

    private WarmUp() {}

    /** Loads a cluster for about the given time. */
    interface Workload {
        void run(double seconds) throws FailedException, InterruptedException;
    }

    /** Runs these loads in turn, each at this place, until it is quiet or has taken a few minutes. Returns the seconds. */
    static double run(Cluster cluster, Place place, List<Step> steps) throws FailedException, InterruptedException {
        return run(cluster, seconds -> {
            for (Step step : steps) {
                cluster.run(place, step.task(seconds / steps.size()));
            }
        });
    }

    /** Repeats this load in the same way. */
    static double run(Cluster cluster, Workload workload) throws FailedException, InterruptedException {
        long before = cluster.compiledMillis();
        for (int slice = 1; slice <= MOST_SLICES; slice++) {
            workload.run(SLICE_SECONDS);
            long now = cluster.compiledMillis();
            if (now - before < QUIET * SLICE_SECONDS * 1000) {
                return slice * SLICE_SECONDS;
            }
            before = now;
        }
        return MOST_SLICES * SLICE_SECONDS;
    }
}
