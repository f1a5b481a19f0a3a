package io.concordcache.benchmarks;

import io.concordcache.benchmarks.FigureTable.Figure;
import io.concordcache.benchmarks.FigureTable.Unit;
import io.concordcache.benchmarks.member.RepeatedPut;
import io.concordcache.benchmarks.member.WorkloadResult;
import io.concordcache.benchmarks.member.WorkloadRunner;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Measures the puts of one key while a Concord client that holds another key is paused. */
final class PausedClientBenchmark {
    private static final int SERVERS = 3;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final long WARM_UP_MILLIS = 4000;
    private static final String OTHER_KEY = WorkloadRunner.key(0);

    /** Longer than a lease. */
    private static final long WRITE_MILLIS = 2000;

    private enum Scenario {
        RUNNING("no client is paused"),
        PAUSED("a client is paused, and nobody writes its key"),
        WRITTEN("a client is paused, and a third client writes its key");

        private final String title;

        Scenario(String title) {
            this.title = title;
        }
    }

    private final LaunchConfigFactory launcher;
    private final int rounds;
    private final Consumer<String> progress;

    PausedClientBenchmark(LaunchConfigFactory launcher, int rounds, Consumer<String> progress) {
        this.launcher = launcher;
        this.rounds = rounds;
        this.progress = progress;
    }

    List<Figure> run() throws BenchmarkFailedException, InterruptedException, IOException {
        NodeProcess.Launch server = launcher.server(SystemUnderTest.CONCORD).with(IdleClientBenchmark.C1);
        NodeProcess.Launch client = launcher.client(SystemUnderTest.CONCORD).with(IdleClientBenchmark.C1);
        Map<Scenario, List<WorkloadResult>> results = new EnumMap<>(Scenario.class);
        try (ProcessCluster cluster =
                ProcessCluster.launchServers(launcher, SystemUnderTest.CONCORD, SERVERS, server)) {
            cluster.await();
            NodeProcess writer = cluster.client("writer", client);
            NodeProcess third = cluster.client("third client", client);
            writer.ask(put(OTHER_KEY, WARM_UP_MILLIS), TIMEOUT);
            int keys = 0;
            for (int round = 0; round < rounds; round++) {
                for (Scenario scenario : Scenario.values()) {
                    WorkloadResult done;
                    if (scenario == Scenario.RUNNING) {
                        done = putOther(writer);
                    } else {
                        String held = WorkloadRunner.key(++keys);
                        third.ask(put(held, 0), TIMEOUT);
                        NodeProcess holder = cluster.client("holder " + keys, client.crowd(1));
                        UnresponsiveClientBenchmark.hold(holder, held);
                        done = UnresponsiveClientBenchmark.whileStopped(
                                holder,
                                () -> scenario == Scenario.WRITTEN ? putBoth(writer, third, held) : putOther(writer));
                    }
                    progress.accept(scenario.title + ": the longest put took " + FigureFormatter.time(done.at(100)));
                    results.computeIfAbsent(scenario, absent -> new ArrayList<>())
                            .add(done);
                }
            }
        }
        List<Figure> figures = new ArrayList<>();
        results.forEach((scenario, all) -> {
            double longest =
                    all.stream().mapToDouble(done -> done.at(100)).max().orElseThrow();
            figures.add(Rounds.of(all, WorkloadResult::perSecond)
                    .figure(scenario.title, "puts of another key", Unit.PER_SECOND));
            figures.add(Rounds.of(all, done -> done.at(50)).figure(scenario.title, "median", Unit.NANOSECONDS));
            figures.add(new Figure(scenario.title, "longest", longest, Unit.NANOSECONDS));
        });
        return figures;
    }

    private static String put(String key, long millis) {
        return "put " + new RepeatedPut(key, WorkloadStep.VALUE_BYTES, millis).toLine();
    }

    private static WorkloadResult putOther(NodeProcess writer) throws BenchmarkFailedException, InterruptedException {
        return WorkloadResult.of(writer.ask(put(OTHER_KEY, WRITE_MILLIS), TIMEOUT));
    }

    private WorkloadResult putBoth(NodeProcess writer, NodeProcess third, String held)
            throws BenchmarkFailedException, InterruptedException {
        third.send(put(held, 0));
        WorkloadResult done = putOther(writer);
        progress.accept("the put of the held key took "
                + FigureFormatter.time(
                        WorkloadResult.of(third.awaitResponse(TIMEOUT)).at(100)));
        return done;
    }
}
