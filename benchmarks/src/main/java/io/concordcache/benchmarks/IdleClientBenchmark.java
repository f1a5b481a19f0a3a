package io.concordcache.benchmarks;

import io.concordcache.benchmarks.FigureTable.Figure;
import io.concordcache.benchmarks.FigureTable.Unit;
import io.concordcache.benchmarks.member.WorkloadResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/** Measures a client's puts to three Concord servers, with and without idle clients. Two clusters take turns, so that both see the same noise. */
final class IdleClientBenchmark {
    private static final int SERVERS = 3;
    private static final int CLIENTS = 100;
    private static final int CACHES = 50;

    private static final int PAIRS_PER_ROUND = 5;
    private static final List<Integer> THREADS = List.of(1, 16);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** C2 would compile for minutes on few cores, and again whenever the clients connect. */
    static final List<String> C1 = List.of("-XX:TieredStopAtLevel=1");

    /** Reaches the idle state without waiting for a minute. */
    private static final List<String> NO_KEEP_ALIVE = List.of("-Dconcord.read-lease-keep-alive=off");

    private record Measurement(int threads, int clients, double perSecond, double cpuNanos) {}

    private final LaunchConfigFactory launcher;
    private final int rounds;
    private final double seconds;
    private final Consumer<String> progress;
    private final List<Measurement> measurements = new ArrayList<>();

    IdleClientBenchmark(LaunchConfigFactory launcher, int rounds, double seconds, Consumer<String> progress) {
        this.launcher = launcher;
        this.rounds = rounds;
        this.seconds = seconds;
        this.progress = progress;
    }

    List<Figure> run() throws BenchmarkFailedException, InterruptedException {
        NodeProcess.Launch server =
                launcher.server(SystemUnderTest.CONCORD).with(C1).with(NO_KEEP_ALIVE);
        NodeProcess.Launch client =
                launcher.client(SystemUnderTest.CONCORD).with(C1).with(NO_KEEP_ALIVE);
        try (ProcessCluster plain = ProcessCluster.launchServers(launcher, SystemUnderTest.CONCORD, SERVERS, server)) {
            NodeProcess plainWriter = prepare(plain, client, 0);
            try (ProcessCluster crowded =
                    ProcessCluster.launchServers(launcher, SystemUnderTest.CONCORD, SERVERS, server)) {
                NodeProcess crowdedWriter = prepare(crowded, client, CLIENTS);
                for (int round = 0; round < PAIRS_PER_ROUND * rounds; round++) {
                    for (int threads : THREADS) {
                        measure(plain, plainWriter, threads, 0);
                        measure(crowded, crowdedWriter, threads, CLIENTS);
                    }
                }
            }
        }
        List<Figure> figures = new ArrayList<>();
        for (int threads : THREADS) {
            figures.addAll(row("puts", threads, Measurement::perSecond, Unit.PER_SECOND));
            figures.addAll(row("server CPU time per put", threads, Measurement::cpuNanos, Unit.NANOSECONDS));
        }
        return figures;
    }

    /** Connects the idle clients, and returns a writer whose warm-up has outlasted their leases. */
    private NodeProcess prepare(ProcessCluster cluster, NodeProcess.Launch client, int clients)
            throws BenchmarkFailedException, InterruptedException {
        cluster.await();
        NodeProcess writer = cluster.client("writer", client);
        NodeProcess idle = cluster.client("idle clients", client.with(List.of("-Xms1g")));
        connect(idle, 1); // creates the caches
        connect(idle, 0);
        connect(idle, clients);
        for (int threads : THREADS) {
            put(writer, threads, 2 * seconds);
        }
        return writer;
    }

    private static void connect(NodeProcess idle, int clients) throws BenchmarkFailedException, InterruptedException {
        idle.ask("idle " + clients + " " + CACHES, TIMEOUT);
        if (clients > 0) {
            idle.ask("heap", TIMEOUT); // collects the garbage of connecting
        }
    }

    private static WorkloadResult put(NodeProcess writer, int threads, double length)
            throws BenchmarkFailedException, InterruptedException {
        String command =
                "run " + WorkloadStep.PUT.withThreads(threads).task(length).toLine();
        return WorkloadResult.of(writer.ask(command, TIMEOUT.plusSeconds((long) length)));
    }

    private void measure(ProcessCluster cluster, NodeProcess writer, int threads, int clients)
            throws BenchmarkFailedException, InterruptedException {
        long before = cluster.cpuNanos();
        WorkloadResult done = put(writer, threads, seconds);
        double cpuNanos = (double) (cluster.cpuNanos() - before) / (double) done.operations();
        measurements.add(new Measurement(threads, clients, done.perSecond(), cpuNanos));
        progress.accept("%d idle clients, %d thread(s): %s, %s of CPU time per put"
                .formatted(clients, threads, FigureFormatter.rate(done.perSecond()), FigureFormatter.time(cpuNanos)));
    }

    private List<Figure> row(String title, int threads, ToDoubleFunction<Measurement> value, Unit unit) {
        String row = title + ", " + threads + (threads == 1 ? " thread" : " threads");
        List<Double> without = values(threads, 0, value);
        List<Double> with = values(threads, CLIENTS, value);
        Rounds ratios = new Rounds(IntStream.range(0, with.size())
                .mapToObj(i -> with.get(i) / without.get(i))
                .toList());
        return List.of(
                new Rounds(without).figure(row, "no idle clients", unit),
                new Rounds(with).figure(row, CLIENTS + " idle clients", unit),
                ratios.figure(row, "ratio", Unit.TIMES));
    }

    private List<Double> values(int threads, int clients, ToDoubleFunction<Measurement> value) {
        return measurements.stream()
                .filter(each -> each.threads == threads && each.clients == clients)
                .map(value::applyAsDouble)
                .toList();
    }
}
