package io.concordcache.benchmarks;

import io.concordcache.benchmarks.Sheet.Figure;
import io.concordcache.benchmarks.Sheet.Unit;
import io.concordcache.benchmarks.member.Pace;
import io.concordcache.benchmarks.member.TaskResult;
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
final class Fresh {
    private static final int SERVERS = 3;
    private static final int PER_SECOND = 45;
    private static final int PARTS = 3;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final Launcher launcher;
    private final List<Candidate> systems;
    private final double seconds;
    private final Consumer<String> progress;

    Fresh(Launcher launcher, List<Candidate> systems, double seconds, Consumer<String> progress) {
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
    List<Figure> run(boolean busyToo) throws FailedException, InterruptedException, IOException {
        List<Figure> figures = new ArrayList<>(figures(measure(), seconds, ""));
        progress.accept("measuring newly started servers");
        if (busyToo) {
            try (Busy unused = new Busy()) {
                figures.addAll(figures(measure(), seconds, ", busy machine"));
            }
            progress.accept("measuring newly started servers on a busy machine");
        }
        return figures;
    }

    /** Returns each system's result for each time interval. */
    private List<Map<Candidate, Pace.Result>> measure() throws FailedException, InterruptedException {
        List<Cluster> clusters = new ArrayList<>();
        try {
            for (Candidate system : systems) {
                clusters.add(Cluster.launchServers(launcher, system, SERVERS));
            }
            List<Node> clients = new ArrayList<>();
            for (Cluster cluster : clusters) {
                cluster.await();
                clients.add(cluster.client());
            }
            Pace pace = new Pace(Step.VALUE_BYTES, PER_SECOND, (long) (seconds * 1000 / PARTS));
            List<Map<Candidate, Pace.Result>> parts = new ArrayList<>();
            for (int part = 0; part < PARTS; part++) {
                clients.forEach(client -> client.send("pace " + pace.toLine()));
                Map<Candidate, Pace.Result> results = new EnumMap<>(Candidate.class);
                for (int i = 0; i < clients.size(); i++) {
                    String line = clients.get(i).awaitResponse(TIMEOUT.plusMillis(pace.millis()));
                    results.put(systems.get(i), Pace.Result.of(line));
                }
                parts.add(results);
            }
            return parts;
        } finally {
            clusters.forEach(Cluster::close);
        }
    }

    /** Returns one row per interval, puts first and then gets, with the systems side by side. */
    static List<Figure> figures(List<Map<Candidate, Pace.Result>> parts, double seconds, String where) {
        List<Figure> figures = new ArrayList<>();
        for (boolean isPut : new boolean[] {true, false}) {
            for (int part = 0; part < parts.size(); part++) {
                String row = "%s, %s to %s s%s"
                        .formatted(
                                isPut ? "put" : "get",
                                Figures.plain(part * seconds / parts.size()),
                                Figures.plain((part + 1) * seconds / parts.size()),
                                where);
                for (int percent : new int[] {50, 99}) {
                    parts.get(part).forEach((system, result) -> {
                        TaskResult done = isPut ? result.puts() : result.gets();
                        figures.add(new Figure(
                                row,
                                system.title() + (percent == 50 ? ", median" : ", p" + percent),
                                done.latencies().getValueAtPercentile(percent),
                                Unit.NANOSECONDS));
                    });
                }
            }
        }
        return figures;
    }
}
