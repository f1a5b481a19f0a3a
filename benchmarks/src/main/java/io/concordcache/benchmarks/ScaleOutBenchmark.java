package io.concordcache.benchmarks;

import io.concordcache.benchmarks.FigureTable.Figure;
import io.concordcache.benchmarks.FigureTable.Unit;
import io.concordcache.benchmarks.member.OperationType;
import io.concordcache.benchmarks.member.ValueType;
import io.concordcache.benchmarks.member.WorkloadResult;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Measures put and get latency before and after a cluster with three voters grows from three to nine members. */
final class ScaleOutBenchmark {
    private static final int BEFORE = 3;
    private static final int AFTER = 9;
    private static final int ROUNDS = 3;
    private static final WorkloadStep PUT =
            new WorkloadStep(OperationType.PUT, ValueType.STRING, WorkloadStep.VALUE_BYTES, 1, WorkloadStep.Where.ONE);
    private static final WorkloadStep GET =
            new WorkloadStep(OperationType.GET, ValueType.STRING, WorkloadStep.VALUE_BYTES, 1, WorkloadStep.Where.ONE);

    private final LaunchConfigFactory launcher;
    private final double seconds;
    private final Consumer<String> progress;

    ScaleOutBenchmark(LaunchConfigFactory launcher, double seconds, Consumer<String> progress) {
        this.launcher = launcher;
        this.seconds = seconds;
        this.progress = progress;
    }

    List<Figure> run() throws BenchmarkFailedException, InterruptedException {
        NodeProcess.Launch member = launcher.member(
                SystemUnderTest.CONCORD,
                "512m",
                List.of("-Dbenchmarks.voters=" + BEFORE, "-Dbenchmarks.durability=memory"));
        try (ProcessCluster cluster = ProcessCluster.start(launcher, SystemUnderTest.CONCORD, BEFORE, AFTER, member)) {
            List<Figure> all = new ArrayList<>(measure(cluster));
            while (cluster.members() < AFTER) {
                cluster.grow(member);
            }
            all.addAll(measure(cluster));
            return all;
        }
    }

    private List<Figure> measure(ProcessCluster cluster) throws BenchmarkFailedException, InterruptedException {
        double warmUp = WarmUp.run(cluster, WorkloadLocation.LEADER, List.of(WorkloadStep.MANY_PUTS, PUT))
                + WarmUp.run(cluster, WorkloadLocation.NEWEST, List.of(PUT, GET));
        progress.accept("%d members are warm after %.0f s".formatted(cluster.members(), warmUp));
        String column = cluster.members() + " members";
        return List.of(
                rounds(cluster, WorkloadLocation.LEADER, PUT).figure("put on the leader", column, Unit.NANOSECONDS),
                rounds(cluster, WorkloadLocation.NEWEST, PUT)
                        .figure("put on the newest member", column, Unit.NANOSECONDS),
                rounds(cluster, WorkloadLocation.NEWEST, GET)
                        .figure("get hit on the newest member", column, Unit.NANOSECONDS));
    }

    private Rounds rounds(ProcessCluster cluster, WorkloadLocation place, WorkloadStep step)
            throws BenchmarkFailedException, InterruptedException {
        List<Double> medians = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            WorkloadResult done = cluster.run(place, step.task(seconds));
            medians.add(done.latencies().getValueAtPercentile(50) / (double) done.batch());
        }
        Rounds rounds = new Rounds(medians);
        progress.accept("%s, %s, %d members: %s"
                .formatted(step.title(), place, cluster.members(), FigureFormatter.time(rounds.median())));
        return rounds;
    }
}
