package io.concordcache.benchmarks;

import io.concordcache.benchmarks.FigureTable.Figure;
import io.concordcache.benchmarks.member.FixedRateWorkload;
import io.concordcache.benchmarks.member.WorkloadResult;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Measures cold-start latency: a client puts and gets at a low rate on newly started servers. All systems start and run
 * at the same time, so they see the same machine load.
 */
final class ColdStartBenchmark {
    private static final int SERVERS = 3;
    private static final int PER_SECOND = 45;
    private static final int PARTS = 3;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final LaunchConfigFactory launcher;
    private final List<SystemUnderTest> systems;
    private final double seconds;
    private final Consumer<String> progress;

    ColdStartBenchmark(
            LaunchConfigFactory launcher, List<SystemUnderTest> systems, double seconds, Consumer<String> progress) {
        this.launcher = launcher;
        this.systems = systems;
        this.seconds = seconds;
        this.progress = progress;
    }

    /**
     * Runs the measurement.
     *
     * @param busyToo whether to repeat it while other processes keep all cores busy
     */
    List<Figure> run(boolean busyToo) throws BenchmarkFailedException, InterruptedException, IOException {
        List<Figure> figures = new ArrayList<>(figures(measure(), seconds, ""));
        progress.accept("measuring newly started servers");
        if (busyToo) {
            try (CpuLoadGenerator unused = new CpuLoadGenerator()) {
                figures.addAll(figures(measure(), seconds, ", busy machine"));
            }
            progress.accept("measuring newly started servers on a busy machine");
        }
        return figures;
    }

    /** Returns each system's result for each time interval. */
    private List<Map<SystemUnderTest, FixedRateWorkload.Result>> measure()
            throws BenchmarkFailedException, InterruptedException {
        List<ProcessCluster> clusters = new ArrayList<>();
        try {
            for (SystemUnderTest system : systems) {
                clusters.add(ProcessCluster.launchServers(launcher, system, SERVERS));
            }
            List<NodeProcess> clients = new ArrayList<>();
            for (ProcessCluster cluster : clusters) {
                cluster.await();
                clients.add(cluster.client());
            }
            FixedRateWorkload pace =
                    new FixedRateWorkload(WorkloadStep.VALUE_BYTES, PER_SECOND, (long) (seconds * 1000 / PARTS));
            List<Map<SystemUnderTest, FixedRateWorkload.Result>> parts = new ArrayList<>();
            for (int part = 0; part < PARTS; part++) {
                clients.forEach(client -> client.send("pace " + pace.toLine()));
                Map<SystemUnderTest, FixedRateWorkload.Result> results = new EnumMap<>(SystemUnderTest.class);
                for (int i = 0; i < clients.size(); i++) {
                    String line = clients.get(i).awaitResponse(TIMEOUT.plusMillis(pace.millis()));
                    results.put(systems.get(i), FixedRateWorkload.Result.of(line));
                }
                parts.add(results);
            }
            return parts;
        } finally {
            clusters.forEach(ProcessCluster::close);
        }
    }

    /** Returns one row per interval, puts first and then gets, with the systems side by side. */
    static List<Figure> figures(
            List<Map<SystemUnderTest, FixedRateWorkload.Result>> parts, double seconds, String where) {
        List<Figure> figures = new ArrayList<>();
        for (boolean isPut : new boolean[] {true, false}) {
            for (int part = 0; part < parts.size(); part++) {
                String row = "%s, %s to %s s%s"
                        .formatted(
                                isPut ? "put" : "get",
                                FigureFormatter.plain(part * seconds / parts.size()),
                                FigureFormatter.plain((part + 1) * seconds / parts.size()),
                                where);
                for (int percent : new int[] {50, 99}) {
                    parts.get(part).forEach((system, result) -> {
                        WorkloadResult done = isPut ? result.puts() : result.gets();
                        figures.add(Percentiles.figure(
                                row,
                                system.title() + (percent == 50 ? ", median" : ", p" + percent),
                                done.latencies(),
                                percent));
                    });
                }
            }
        }
        return figures;
    }
}
