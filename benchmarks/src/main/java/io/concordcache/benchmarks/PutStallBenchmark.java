package io.concordcache.benchmarks;

import io.concordcache.benchmarks.FigureTable.Figure;
import io.concordcache.benchmarks.FigureTable.Unit;
import io.concordcache.benchmarks.member.GcLog;
import io.concordcache.benchmarks.member.OperationType;
import io.concordcache.benchmarks.member.ValueType;
import io.concordcache.benchmarks.member.WorkloadResult;
import io.concordcache.benchmarks.member.WorkloadSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Measures the maximum latency of continuous puts across many log segments, which reveals occasional stalls. */
final class PutStallBenchmark {
    static final List<Integer> MEMBERS = List.of(1, 3);
    private static final List<String> DURABILITIES = List.of("memory", "disk", "fsync");
    private static final List<Integer> THREADS = List.of(1, 64);
    private static final double WARM_UP_SECONDS = 5;
    private static final long LONG_MILLIS = 250;

    private final LaunchConfigFactory launcher;
    private final double seconds;
    private final Consumer<String> progress;

    PutStallBenchmark(LaunchConfigFactory launcher, double seconds, Consumer<String> progress) {
        this.launcher = launcher;
        this.seconds = seconds;
        this.progress = progress;
    }

    List<Figure> run() throws BenchmarkFailedException, InterruptedException {
        List<Figure> all = new ArrayList<>();
        for (int members : MEMBERS) {
            for (String durability : DURABILITIES) {
                List<String> arguments = List.of("-Dbenchmarks.durability=" + durability);
                try (ProcessCluster cluster =
                        ProcessCluster.start(launcher, SystemUnderTest.CONCORD, members, "1g", arguments)) {
                    for (int threads : THREADS) {
                        List<Figure> figures = measure(cluster, durability, threads);
                        progress.accept(figures.get(0).row() + ": measured");
                        all.addAll(figures);
                    }
                }
            }
        }
        return all;
    }

    private static WorkloadSpec task(int threads, double seconds) {
        return new WorkloadStep(
                        OperationType.PUT, ValueType.STRING, WorkloadStep.VALUE_BYTES, threads, WorkloadStep.Where.ONE)
                .task(seconds);
    }

    private List<Figure> measure(ProcessCluster cluster, String durability, int threads)
            throws BenchmarkFailedException, InterruptedException {
        WorkloadResult unused = cluster.run(WorkloadLocation.LEADER, task(threads, Math.min(seconds, WARM_UP_SECONDS)));
        cluster.pauses(); // discard earlier pauses
        WorkloadResult done = cluster.run(WorkloadLocation.LEADER, task(threads, seconds));
        GcLog.Pauses pauses = cluster.pauses();
        var latencies = done.latencies();
        String row = "%s, `%s`, %d %s"
                .formatted(
                        cluster.members() == 1 ? "single node" : cluster.members() + " members",
                        durability,
                        threads,
                        threads == 1 ? "thread" : "threads");
        long many =
                latencies.getCountBetweenValues(TimeUnit.MILLISECONDS.toNanos(LONG_MILLIS), latencies.getMaxValue());
        return List.of(
                new Figure(row, "puts", done.operations() / (done.nanos() / 1e9), Unit.PER_SECOND),
                new Figure(row, "median", latencies.getValueAtPercentile(50), Unit.NANOSECONDS),
                Percentiles.figure(row, "p99.9", latencies, 99.9),
                new Figure(row, "longest", latencies.getMaxValue(), Unit.NANOSECONDS),
                new Figure(row, "above " + LONG_MILLIS + " ms", many, Unit.NUMBER),
                new Figure(row, "longest GC pause", pauses.longestMillis() * 1e6, Unit.NANOSECONDS));
    }
}
