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
 * Measures single-threaded reads and saves on Spring Session repositories. All systems run at the same time and are
 * measured in turn.
 */
final class SpringSessionBenchmark {
    private static final int MEMBERS = 3;
    private static final int ROUNDS = 5;
    private static final WorkloadStep READ = new WorkloadStep(
            OperationType.GET_ONE, ValueType.STRING, WorkloadStep.VALUE_BYTES, 1, WorkloadStep.Where.EACH_ROLE);
    private static final WorkloadStep SAVE = new WorkloadStep(
            OperationType.PUT, ValueType.STRING, WorkloadStep.VALUE_BYTES, 1, WorkloadStep.Where.EACH_ROLE);

    private final LaunchConfigFactory launcher;
    private final double seconds;
    private final Consumer<String> progress;

    SpringSessionBenchmark(LaunchConfigFactory launcher, double seconds, Consumer<String> progress) {
        this.launcher = launcher;
        this.seconds = seconds;
        this.progress = progress;
    }

    List<String> configurations() {
        return List.of(
                "ConcurrentHashMap: Spring Session's `MapSessionRepository`, in one JVM",
                "Hazelcast " + launcher.version(SystemUnderTest.HAZELCAST)
                        + ": `IMap` with the serializer and index of Spring Session's guide, 2 synchronous backups,"
                        + " its JVM options, fixed heap. Reads go to the key's owner: no near cache or backup reads");
    }

    List<Figure> run() throws BenchmarkFailedException, InterruptedException {
        try (ProcessCluster map = start(SystemUnderTest.MAP, 1, "MapSessions");
                ProcessCluster concord = start(SystemUnderTest.CONCORD, MEMBERS, "ConcordSessions");
                ProcessCluster hazelcast = start(SystemUnderTest.HAZELCAST, MEMBERS, "HazelcastSessions")) {
            for (ProcessCluster cluster : List.of(map, concord, hazelcast)) {
                double warmUp = WarmUp.run(cluster, WorkloadLocation.ALL, List.of(READ, SAVE, SAVE, SAVE));
                progress.accept(
                        "%s is warm after %.0f s".formatted(cluster.candidate().title(), warmUp));
            }
            List<Figure> all = new ArrayList<>(measure("read", READ, List.of(map, concord, hazelcast)));
            all.addAll(measure("read, change, save", SAVE, List.of(concord, hazelcast)));
            return all;
        }
    }

    private ProcessCluster start(SystemUnderTest system, int members, String adapter)
            throws BenchmarkFailedException, InterruptedException {
        return ProcessCluster.start(launcher, system, members, members, launcher.sessions(system, adapter));
    }

    private List<Figure> measure(String what, WorkloadStep step, List<ProcessCluster> clusters)
            throws BenchmarkFailedException, InterruptedException {
        Map<String, List<WorkloadResult>> results = new LinkedHashMap<>();
        for (int round = 1; round <= ROUNDS; round++) {
            progress.accept("%s: round %d of %d".formatted(what, round, ROUNDS));
            for (ProcessCluster cluster : clusters) {
                for (WorkloadLocation place : step.places(cluster.candidate())) {
                    String row =
                            what + ": " + cluster.candidate().title() + (place.isOneOfSeveral() ? ", " + place : "");
                    results.computeIfAbsent(row, any -> new ArrayList<>()).add(cluster.run(place, step.task(seconds)));
                }
            }
        }
        List<Figure> figures = new ArrayList<>();
        results.forEach((row, rounds) -> {
            WorkloadResult sum = rounds.stream().reduce(WorkloadResult::then).orElseThrow();
            figures.add(Rounds.of(rounds, WorkloadResult::perSecond).figure(row, "calls", Unit.PER_SECOND));
            figures.add(Rounds.of(rounds, done -> done.at(50)).figure(row, "median", Unit.NANOSECONDS));
            figures.add(Percentiles.figure(row, "p99", sum.latencies(), 99));
            figures.add(Percentiles.figure(row, "p99.9", sum.latencies(), 99.9));
        });
        return figures;
    }
}
