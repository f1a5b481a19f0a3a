package io.concordcache.benchmarks;

import io.concordcache.benchmarks.Sheet.Figure;
import io.concordcache.benchmarks.Sheet.Unit;
import io.concordcache.benchmarks.member.TaskResult;
import io.concordcache.benchmarks.member.ValueType;
import io.concordcache.benchmarks.member.Work;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Measures put and get latency before and after a cluster with three voters grows from three to nine members. */
final class Scale {
    private static final int BEFORE = 3;
    private static final int AFTER = 9;
    private static final int ROUNDS = 3;
    private static final Step PUT = new Step(Work.PUT, ValueType.STRING, Step.VALUE_BYTES, 1, Step.Where.ONE);
    private static final Step GET = new Step(Work.GET, ValueType.STRING, Step.VALUE_BYTES, 1, Step.Where.ONE);

    private final Launcher launcher;
    private final double seconds;
    private final Consumer<String> progress;

    Scale(Launcher launcher, double seconds, Consumer<String> progress) {
        this.launcher = launcher;
        this.seconds = seconds;
        this.progress = progress;
    }

    List<Figure> run() throws FailedException, InterruptedException {
        Node.Launch member = launcher.member(
                Candidate.CONCORD, "512m", List.of("-Dbenchmarks.voters=" + BEFORE, "-Dbenchmarks.durability=memory"));
        try (Cluster cluster = Cluster.start(launcher, Candidate.CONCORD, BEFORE, AFTER, member)) {
            List<Figure> all = new ArrayList<>(measure(cluster));
            while (cluster.members() < AFTER) {
                cluster.grow(member);
            }
            all.addAll(measure(cluster));
            return all;
        }
    }

    private List<Figure> measure(Cluster cluster) throws FailedException, InterruptedException {
        double warmUp = WarmUp.run(cluster, Place.LEADER, List.of(Step.MANY_PUTS, PUT))
                + WarmUp.run(cluster, Place.NEWEST, List.of(PUT, GET));
        progress.accept("%d members are warm after %.0f s".formatted(cluster.members(), warmUp));
        String column = cluster.members() + " members";
        return List.of(
                new Figure("put on the leader", column, median(cluster, Place.LEADER, PUT), Unit.NANOSECONDS),
                new Figure("put on the newest member", column, median(cluster, Place.NEWEST, PUT), Unit.NANOSECONDS),
                new Figure(
                        "get hit on the newest member", column, median(cluster, Place.NEWEST, GET), Unit.NANOSECONDS));
    }

    private double median(Cluster cluster, Place place, Step step) throws FailedException, InterruptedException {
        List<Double> medians = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            TaskResult done = cluster.run(place, step.task(seconds));
            medians.add(done.latencies().getValueAtPercentile(50) / (double) done.batch());
        }
        medians.sort(null);
        progress.accept("%s, %s, %d members: %s"
                .formatted(step.title(), place, cluster.members(), Figures.time(medians.get(ROUNDS / 2))));
        return medians.get(ROUNDS / 2);
    }
}
