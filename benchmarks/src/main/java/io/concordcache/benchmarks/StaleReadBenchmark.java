package io.concordcache.benchmarks;

import io.concordcache.benchmarks.FigureTable.Figure;
import io.concordcache.benchmarks.FigureTable.Unit;
import io.concordcache.benchmarks.member.LoadRace;
import io.concordcache.benchmarks.member.LoadRace.Counts;
import io.concordcache.benchmarks.member.LoadRace.Form;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Counts the stale reads of {@link LoadRace} on three members, one system at a time. */
final class StaleReadBenchmark {
    static final List<SystemUnderTest> SYSTEMS =
            List.of(SystemUnderTest.CONCORD, SystemUnderTest.HAZELCAST, SystemUnderTest.INFINISPAN);

    private static final int MEMBERS = 3;
    private static final int WARM_UP_ROUNDS = 3;
    private static final int ROUNDS = 5;

    private record Round(Counts counts, long staleKeys) {
        Round plus(Round other) {
            return new Round(counts.plus(other.counts), staleKeys + other.staleKeys);
        }

        String summary() {
            return "%,d of %,d reads and %d keys are stale".formatted(counts.staleReads(), counts.reads(), staleKeys);
        }
    }

    private final LaunchConfigFactory launcher;
    private final List<SystemUnderTest> systems;
    private final Duration time;
    private final Consumer<String> progress;

    StaleReadBenchmark(
            LaunchConfigFactory launcher, List<SystemUnderTest> systems, double seconds, Consumer<String> progress) {
        this.launcher = launcher;
        this.systems = systems;
        this.time = Duration.ofMillis(Math.round(seconds * 1000));
        this.progress = progress;
    }

    List<Figure> run() throws BenchmarkFailedException, InterruptedException, IOException {
        List<Figure> figures = new ArrayList<>();
        for (SystemUnderTest system : systems) {
            Path database = Files.createTempFile("concord-benchmarks-", ".rows");
            List<String> arguments = List.of("-D" + LoadRace.DATABASE + "=" + database);
            try (ProcessCluster cluster = ProcessCluster.start(launcher, system, MEMBERS, "1g", arguments)) {
                cluster.askInTurn("race open");
                measure(cluster).forEach((row, sum) -> figures.addAll(figures(row, sum)));
            } finally {
                Files.delete(database);
            }
        }
        return figures;
    }

    /** Returns the totals by table row. The forms alternate, so that the JVMs are equally warm for each. */
    private Map<String, Round> measure(ProcessCluster cluster) throws BenchmarkFailedException, InterruptedException {
        List<Form> forms = cluster.candidate() == SystemUnderTest.CONCORD
                ? List.of(Form.values())
                : List.of(Form.READ_THROUGH, Form.CACHE_ASIDE);
        Map<String, Round> sums = new LinkedHashMap<>();
        for (int i = 0; i < WARM_UP_ROUNDS + ROUNDS; i++) {
            boolean isWarmUp = i < WARM_UP_ROUNDS;
            for (Form form : forms) {
                String row = cluster.candidate().title() + ", " + title(form);
                Round round = round(cluster, form);
                progress.accept(row + (isWarmUp ? ", warm-up: " : ": ") + round.summary());
                if (!isWarmUp) {
                    sums.merge(row, round, Round::plus);
                }
            }
        }
        return sums;
    }

    private static List<Figure> figures(String row, Round sum) {
        Counts counts = sum.counts();
        return List.of(
                new Figure(row, "stale reads", counts.staleReads(), Unit.COUNT),
                new Figure(row, "all reads", counts.reads(), Unit.COUNT),
                new Figure(row, "keys left stale", sum.staleKeys(), Unit.COUNT),
                new Figure(row, "removals", counts.removals(), Unit.COUNT));
    }

    private Round round(ProcessCluster cluster, Form form) throws BenchmarkFailedException, InterruptedException {
        cluster.askInTurn("race clear " + form);
        Counts counts = cluster.askAll("race run " + form + " " + time.toMillis(), time).stream()
                .map(Counts::of)
                .reduce(Counts.NONE, Counts::plus);
        long staleKeys = cluster.askInTurn("race stale " + form).stream()
                .flatMap(rows -> Arrays.stream(rows.split(" ")))
                .filter(row -> !row.isEmpty())
                .distinct()
                .count();
        return new Round(counts, staleKeys);
    }

    private static String title(Form form) {
        return switch (form) {
            case READ_THROUGH -> "read-through";
            case CACHE_ASIDE -> "cache-aside with `put`";
            case GUARDED_CACHE_ASIDE -> "cache-aside with `beginLoad`";
        };
    }
}
