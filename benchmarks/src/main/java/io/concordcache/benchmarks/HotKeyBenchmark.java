package io.concordcache.benchmarks;

import io.concordcache.benchmarks.FigureTable.Figure;
import io.concordcache.benchmarks.FigureTable.Unit;
import io.concordcache.benchmarks.member.OperationType;
import io.concordcache.benchmarks.member.ValueType;
import io.concordcache.benchmarks.member.WorkloadResult;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Measures contention on one Bucket4j bucket from which all threads of three members take tokens. All systems run at
 * the same time and are measured in turn.
 */
final class HotKeyBenchmark {
    private static final int MEMBERS = 3;
    private static final List<WorkloadStep> STEPS = List.of(
            take(OperationType.TAKE, 1),
            take(OperationType.TAKE, 4),
            take(OperationType.TAKE, 16),
            take(OperationType.TAKE_TOGETHER, 4));
    private static final int ROUNDS = 5;

    private final LaunchConfigFactory launcher;
    private final List<SystemUnderTest> systems;
    private final double seconds;
    private final Consumer<String> progress;

    HotKeyBenchmark(
            LaunchConfigFactory launcher, List<SystemUnderTest> systems, double seconds, Consumer<String> progress) {
        this.launcher = launcher;
        this.systems = systems;
        this.seconds = seconds;
        this.progress = progress;
    }

    List<Figure> run() throws BenchmarkFailedException, InterruptedException {
        List<ProcessCluster> clusters = new ArrayList<>();
        try {
            for (SystemUnderTest system : systems) {
                clusters.add(ProcessCluster.start(launcher, system, MEMBERS, "1g"));
            }
            for (ProcessCluster cluster : clusters) {
                double warmUp = WarmUp.run(cluster, WorkloadLocation.ALL, STEPS);
                for (WorkloadStep step : STEPS) { // sustained load runs different code, because read leases expire
                    cluster.run(WorkloadLocation.ALL, step.task(seconds));
                }
                progress.accept(
                        "%s is warm after %.0f s".formatted(cluster.candidate().title(), warmUp));
            }
            List<Figure> all = new ArrayList<>();
            for (WorkloadStep step : STEPS) {
                all.addAll(measure(clusters, step));
            }
            return all;
        } finally {
            clusters.forEach(ProcessCluster::close);
        }
    }

    private static WorkloadStep take(OperationType work, int threads) {
        return new WorkloadStep(work, ValueType.BYTES, WorkloadStep.VALUE_BYTES, threads, WorkloadStep.Where.ALL);
    }

    private List<Figure> measure(List<ProcessCluster> clusters, WorkloadStep step)
            throws BenchmarkFailedException, InterruptedException {
        String row = step.threads() + (step.threads() == 1 ? " thread" : " threads") + " on each member"
                + (step.work() == OperationType.TAKE ? "" : ", `Optimizations.batching()`");
        Map<String, List<WorkloadResult>> results = new LinkedHashMap<>();
        for (int round = 1; round <= ROUNDS; round++) {
            for (ProcessCluster cluster : clusters) {
                WorkloadResult done = cluster.run(WorkloadLocation.ALL, step.task(seconds));
                results.computeIfAbsent(cluster.candidate().title(), any -> new ArrayList<>())
                        .add(done);
                progress.accept("%s, %s: %s".formatted(cluster.candidate().title(), row, said(done)));
            }
        }
        List<Figure> figures = new ArrayList<>();
        results.forEach((title, rounds) -> {
            WorkloadResult sum = rounds.stream().reduce(WorkloadResult::then).orElseThrow();
            figures.add(Rounds.of(rounds, WorkloadResult::perSecond).figure(row, title, Unit.PER_SECOND));
            figures.add(Rounds.of(rounds, done -> done.at(50)).figure(row, title + ", median", Unit.NANOSECONDS));
            figures.add(Percentiles.figure(row, title + ", p99", sum.latencies(), 99));
        });
        return figures;
    }

    private static String said(WorkloadResult done) {
        return FigureFormatter.rate(done.perSecond()) + ", median " + FigureFormatter.time(done.at(50));
    }
}
