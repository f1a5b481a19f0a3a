package io.concordcache.benchmarks;

import io.concordcache.benchmarks.Sheet.Figure;
import io.concordcache.benchmarks.Sheet.Unit;
import io.concordcache.benchmarks.member.TaskResult;
import io.concordcache.benchmarks.member.ValueType;
import io.concordcache.benchmarks.member.Work;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Measures contention on one Bucket4j bucket from which all threads of three members take tokens. All systems run at
 * the same time and are measured in turn.
 */
final class HotKey {
    private static final int MEMBERS = 3;
    private static final List<Step> STEPS =
            List.of(take(Work.TAKE, 1), take(Work.TAKE, 4), take(Work.TAKE, 16), take(Work.TAKE_TOGETHER, 4));
    private static final int ROUNDS = 5;

    private final Launcher launcher;
    private final List<Candidate> systems;
    private final double seconds;
    private final Consumer<String> progress;

    HotKey(Launcher launcher, List<Candidate> systems, double seconds, Consumer<String> progress) {
        this.launcher = launcher;
        this.systems = systems;
        this.seconds = seconds;
        this.progress = progress;
    }

    List<Figure> run() throws FailedException, InterruptedException {
        List<Cluster> clusters = new ArrayList<>();
        try {
            for (Candidate system : systems) {
                clusters.add(Cluster.start(launcher, system, MEMBERS, "1g"));
            }
            for (Cluster cluster : clusters) {
                double warmUp = WarmUp.run(cluster, Place.ALL, STEPS);
                for (Step step : STEPS) { // sustained load runs different code, because read leases expire
                    cluster.run(Place.ALL, step.task(seconds));
                }
                progress.accept(
                        "%s is warm after %.0f s".formatted(cluster.candidate().title(), warmUp));
            }
            List<Figure> all = new ArrayList<>();
            for (Step step : STEPS) {
                all.addAll(measure(clusters, step));
            }
            return all;
        } finally {
            clusters.forEach(Cluster::close);
        }
    }

    private static Step take(Work work, int threads) {
        return new Step(work, ValueType.BYTES, Step.VALUE_BYTES, threads, Step.Where.ALL);
    }

    private List<Figure> measure(List<Cluster> clusters, Step step) throws FailedException, InterruptedException {
        String row = step.threads() + (step.threads() == 1 ? " thread" : " threads") + " on each member"
                + (step.work() == Work.TAKE ? "" : ", `Optimizations.batching()`");
        Map<String, TaskResult> sums = new LinkedHashMap<>();
        for (int round = 1; round <= ROUNDS; round++) {
            for (Cluster cluster : clusters) {
                TaskResult done = cluster.run(Place.ALL, step.task(seconds));
                sums.merge(cluster.candidate().title(), done, TaskResult::then);
                progress.accept("%s, %s: %s".formatted(cluster.candidate().title(), row, said(done)));
            }
        }
        List<Figure> figures = new ArrayList<>();
        sums.forEach((title, sum) -> {
            figures.add(new Figure(row, title, sum.perSecond(), Unit.PER_SECOND));
            figures.add(new Figure(row, title + ", median", sum.at(50), Unit.NANOSECONDS));
            figures.add(new Figure(row, title + ", p99", sum.at(99), Unit.NANOSECONDS));
        });
        return figures;
    }

    private static String said(TaskResult done) {
        return "%s, median %s, p99 %s"
                .formatted(Figures.rate(done.perSecond()), Figures.time(done.at(50)), Figures.time(done.at(99)));
    }
}
