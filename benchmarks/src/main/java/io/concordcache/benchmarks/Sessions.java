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
 * Measures single-threaded reads and saves on Spring Session repositories. All systems run at the same time and are
 * measured in turn.
 */
final class Sessions {
    private static final int MEMBERS = 3;
    private static final int ROUNDS = 5;
    private static final Step READ =
            new Step(Work.GET_ONE, ValueType.STRING, Step.VALUE_BYTES, 1, Step.Where.EACH_ROLE);
    private static final Step SAVE = new Step(Work.PUT, ValueType.STRING, Step.VALUE_BYTES, 1, Step.Where.EACH_ROLE);

    private final Launcher launcher;
    private final double seconds;
    private final Consumer<String> progress;

    Sessions(Launcher launcher, double seconds, Consumer<String> progress) {
        this.launcher = launcher;
        this.seconds = seconds;
        this.progress = progress;
    }

    List<Figure> run() throws FailedException, InterruptedException {
        try (Cluster map = start(Candidate.MAP, 1, "MapSessions");
                Cluster concord = start(Candidate.CONCORD, MEMBERS, "ConcordSessions");
                Cluster hazelcast = start(Candidate.HAZELCAST, MEMBERS, "HazelcastSessions")) {
            for (Cluster cluster : List.of(map, concord, hazelcast)) {
                double warmUp = WarmUp.run(cluster, Place.ALL, List.of(READ, SAVE, SAVE, SAVE));
                progress.accept(
                        "%s is warm after %.0f s".formatted(cluster.candidate().title(), warmUp));
            }
            List<Figure> all = new ArrayList<>(measure("read", READ, List.of(map, concord, hazelcast)));
            all.addAll(measure("read, change, save", SAVE, List.of(concord, hazelcast)));
            return all;
        }
    }

    private Cluster start(Candidate system, int members, String adapter) throws FailedException, InterruptedException {
        return Cluster.start(launcher, system, members, members, launcher.sessions(system, adapter));
    }

    private List<Figure> measure(String what, Step step, List<Cluster> clusters)
            throws FailedException, InterruptedException {
        Map<String, TaskResult> sums = new LinkedHashMap<>();
        for (int round = 1; round <= ROUNDS; round++) {
            progress.accept("%s: round %d of %d".formatted(what, round, ROUNDS));
            for (Cluster cluster : clusters) {
                for (Place place : step.places(cluster.candidate())) {
                    String row =
                            what + ": " + cluster.candidate().title() + (place.isOneOfSeveral() ? ", " + place : "");
                    sums.merge(row, cluster.run(place, step.task(seconds)), TaskResult::then);
                }
            }
        }
        List<Figure> figures = new ArrayList<>();
        sums.forEach((row, sum) -> {
            figures.add(new Figure(row, "calls", sum.perSecond(), Unit.PER_SECOND));
            figures.add(new Figure(row, "median", sum.at(50), Unit.NANOSECONDS));
            figures.add(new Figure(row, "p99", sum.at(99), Unit.NANOSECONDS));
            figures.add(new Figure(row, "p99.9", sum.at(99.9), Unit.NANOSECONDS));
        });
        return figures;
    }
}
