package io.concordcache.benchmarks;

import java.util.List;

/**
 * Runs load on a cluster until JIT compilation has settled. A fixed warm-up is too short for many members on few cores,
 * and the measurement would then be dominated by compilation.
 */
final class WarmUp {
    private static final double SLICE_SECONDS = 4;
    /** Compilation has settled once it takes less than this fraction of the time. */
    private static final double QUIET = 0.1;

    private static final int MOST_SLICES = 40;

    private WarmUp() {}

    /** Runs load for about the given time. */
    interface Workload {
        void run(double seconds) throws BenchmarkFailedException, InterruptedException;
    }

    /** Runs the steps in turn until compilation settles or a few minutes have passed. Returns the elapsed seconds. */
    static double run(ProcessCluster cluster, WorkloadLocation place, List<WorkloadStep> steps)
            throws BenchmarkFailedException, InterruptedException {
        return run(cluster, seconds -> {
            for (WorkloadStep step : steps) {
                cluster.run(place, step.task(seconds / steps.size()));
            }
        });
    }

    /** Repeats the workload until compilation settles or a few minutes have passed. Returns the elapsed seconds. */
    static double run(ProcessCluster cluster, Workload workload) throws BenchmarkFailedException, InterruptedException {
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
