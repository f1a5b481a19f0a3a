package io.concordcache.benchmarks;

import io.concordcache.benchmarks.FigureTable.Figure;
import io.concordcache.benchmarks.FigureTable.Unit;
import io.concordcache.benchmarks.member.OperationType;
import io.concordcache.benchmarks.member.RepeatedPut;
import io.concordcache.benchmarks.member.ValueType;
import io.concordcache.benchmarks.member.WorkloadResult;
import io.concordcache.benchmarks.member.WorkloadRunner;
import io.concordcache.benchmarks.member.WorkloadSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;

/**
 * Measures the read benefit and write cost of near caches in clients of three servers. All systems run at the same time
 * and are measured in turn.
 */
final class NearCacheBenchmark {
    private static final String SETTINGS =
            "-Dbenchmarks.settings=&caches.default.max-entries=unlimited&caches.default.max-bytes=unlimited";
    /** Bounds Concord's caches only by the heap, like those of the other systems. */
    static final List<String> UNBOUNDED = List.of(SETTINGS);

    private static final int SERVERS = 3;
    private static final int CROWD = 20;
    private static final int FEW_KEYS = 1000;
    /** More keys than a client's near cache holds. */
    private static final int KEYS = 250_000 + OperationType.UNREAD;

    /** A single thread puts too slowly to warm up the JIT compilers of this many JVMs. */
    private static final int MANY = 64;

    private static final int ROUNDS = 5;
    /** Duration multiplier for puts that each wait for the group of clients to read first. */
    private static final int HELD_TIMES = 6;

    private static final double READ_AGAIN_SECONDS = 0.5;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    /** The minimum fraction of the expected near-cache entries that the clients must have held. */
    private static final double HELD = 0.9;

    private final LaunchConfigFactory launcher;
    private final List<SystemUnderTest> systems;
    private final double seconds;
    private final Consumer<String> progress;

    NearCacheBenchmark(
            LaunchConfigFactory launcher, List<SystemUnderTest> systems, double seconds, Consumer<String> progress) {
        this.launcher = launcher;
        this.systems = systems;
        this.seconds = seconds;
        this.progress = progress;
    }

    /** A system with or without a near cache: a column of the table. */
    enum Kind {
        CONCORD(SystemUnderTest.CONCORD, "Concord", SETTINGS),
        CONCORD_WITHOUT(SystemUnderTest.CONCORD, "Concord, `read-lease` off", SETTINGS + "&read-lease=off"),
        HAZELCAST(SystemUnderTest.HAZELCAST, "Hazelcast", "-Dbenchmarks.near=false"),
        HAZELCAST_NEAR(SystemUnderTest.HAZELCAST, "Hazelcast, near cache", "-Dbenchmarks.near=true");

        private final SystemUnderTest system;
        private final String title;
        private final String argument;

        Kind(SystemUnderTest system, String title, String argument) {
            this.system = system;
            this.title = title;
            this.argument = argument;
        }

        private boolean hasCopies() {
            return this == CONCORD || this == HAZELCAST_NEAR;
        }

        private NodeProcess.Launch launch(LaunchConfigFactory launcher) throws BenchmarkFailedException {
            return launcher.client(system).with(List.of(argument));
        }
    }

    /** A single client's workload: a row of the table. */
    enum Row {
        READ_AGAIN("get of a key that was read before, 1 thread", OperationType.GET, FEW_KEYS, 1),
        FIRST_READ("get of a key that was not read before, 1 thread", OperationType.GET_NEXT, KEYS, 1),
        FIRST_READS("get of a key that was not read before, 64 threads", OperationType.GET_NEXT, KEYS, 64),
        PUT("put of a key that no client holds, 1 thread", OperationType.PUT_UNREAD, KEYS, 1);

        private final String title;
        private final OperationType work;
        private final int keys;
        private final int threads;

        Row(String title, OperationType work, int keys, int threads) {
            this.title = title;
            this.work = work;
            this.keys = keys;
            this.threads = threads;
        }

        private WorkloadSpec task(double seconds) {
            return task(threads, seconds);
        }

        private WorkloadSpec task(int threads, double seconds) {
            return new WorkloadSpec(
                    work, ValueType.STRING, WorkloadStep.VALUE_BYTES, keys, threads, (long) (seconds * 1000));
        }

        /** Returns the throughput for several threads, or the median latency for one. */
        private double value(WorkloadResult done) {
            return threads > 1
                    ? done.operations() * 1e9 / done.nanos()
                    : done.latencies().getValueAtPercentile(50) / (double) done.batch();
        }

        private Unit unit() {
            return threads > 1 ? Unit.PER_SECOND : Unit.NANOSECONDS;
        }
    }

    /** Single puts of a key that clients have just read: a row of the table. */
    enum Held {
        BY_NOBODY("single put of a key that no client holds", 1),
        BY_ONE("single put of a key that 1 client holds", 1),
        BY_ALL("single put of a key that " + CROWD + " clients hold", CROWD);

        private final String title;
        private final int readers;

        Held(String title, int readers) {
            this.title = title;
            this.readers = readers;
        }
    }

    List<Figure> run() throws BenchmarkFailedException, InterruptedException, IOException {
        List<Figure> ofSilence = new UnresponsiveClientBenchmark(launcher, progress).run(Kind.CONCORD.title);
        List<Figure> figures = new ArrayList<>();
        Map<SystemUnderTest, ProcessCluster> clusters = new EnumMap<>(SystemUnderTest.class);
        try {
            for (SystemUnderTest system : systems) {
                clusters.put(system, ProcessCluster.launchServers(launcher, system, SERVERS));
            }
            for (ProcessCluster cluster : clusters.values()) {
                cluster.await();
            }
            Map<Kind, NodeProcess> clients = clients(clusters);
            for (Map.Entry<SystemUnderTest, ProcessCluster> each : clusters.entrySet()) {
                warmUp(each.getKey(), each.getValue(), clients);
            }
            figures.addAll(figures(alone(clients)));
            for (Map.Entry<Kind, NodeProcess> client : clients.entrySet()) {
                Kind kind = client.getKey();
                ProcessCluster cluster = clusters.get(kind.system);
                if (cluster != null && kind.hasCopies()) {
                    NodeProcess crowd =
                            cluster.client("crowd", kind.launch(launcher).crowd(CROWD));
                    figures.addAll(held(kind, client.getValue(), crowd));
                }
            }
        } finally {
            clusters.values().forEach(ProcessCluster::close);
        }
        figures.addAll(ofSilence);
        return figures;
    }

    /** Starts one client of each kind whose servers are running, and fills the servers with all keys. */
    private Map<Kind, NodeProcess> clients(Map<SystemUnderTest, ProcessCluster> clusters)
            throws BenchmarkFailedException, InterruptedException {
        Map<Kind, NodeProcess> clients = new EnumMap<>(Kind.class);
        for (Kind kind : Kind.values()) {
            ProcessCluster cluster = clusters.get(kind.system);
            if (cluster == null) {
                continue;
            }
            NodeProcess client = cluster.client(kind.name(), kind.launch(launcher));
            clients.put(kind, client);
            if (!kind.hasCopies()) {
                client.ask("fill " + ValueType.STRING + " " + WorkloadStep.VALUE_BYTES + " " + KEYS, TIMEOUT);
                progress.accept("the servers of " + kind.system.title() + " are filled");
            }
        }
        return clients;
    }

    private void warmUp(SystemUnderTest system, ProcessCluster cluster, Map<Kind, NodeProcess> clients)
            throws BenchmarkFailedException, InterruptedException {
        List<NodeProcess> own = clients.entrySet().stream()
                .filter(client -> client.getKey().system == system)
                .map(Map.Entry::getValue)
                .toList();
        WarmUp.Workload workload = slice -> {
            double share = slice / own.size();
            for (NodeProcess client : own) {
                for (WorkloadSpec task : List.of(
                        Row.PUT.task(MANY, share / 8),
                        Row.FIRST_READS.task(MANY, share / 8),
                        Row.PUT.task(share * 3 / 4))) {
                    WorkloadResult unused = run(client, task);
                }
            }
        };
        if (seconds < 1) {
            workload.run(seconds); // a smoke test
        } else {
            progress.accept("%s is warm after %.0f s".formatted(system.title(), WarmUp.run(cluster, workload)));
        }
    }

    /** Returns each client's result for each round. */
    private Map<Row, Map<Kind, List<Double>>> alone(Map<Kind, NodeProcess> clients)
            throws BenchmarkFailedException, InterruptedException {
        Map<Row, Map<Kind, List<Double>>> all = new EnumMap<>(Row.class);
        for (int round = 1; round <= ROUNDS; round++) {
            for (Row row : Row.values()) {
                List<String> said = new ArrayList<>();
                // The systems alternate.
                for (Kind kind : List.of(Kind.CONCORD, Kind.HAZELCAST, Kind.CONCORD_WITHOUT, Kind.HAZELCAST_NEAR)) {
                    NodeProcess client = clients.get(kind);
                    if (client == null) {
                        continue;
                    }
                    if (row == Row.READ_AGAIN && kind.hasCopies()) {
                        WorkloadResult unused = run(client, row.task(READ_AGAIN_SECONDS));
                    }
                    double value = row.value(run(client, row.task(seconds)));
                    said.add(kind.title + " "
                            + (row.threads > 1 ? FigureFormatter.rate(value) : FigureFormatter.time(value)));
                    all.computeIfAbsent(row, any -> new EnumMap<>(Kind.class))
                            .computeIfAbsent(kind, any -> new ArrayList<>())
                            .add(value);
                }
                progress.accept("round %d: %s: %s".formatted(round, row.title, String.join("; ", said)));
            }
        }
        return all;
    }

    private static WorkloadResult run(NodeProcess client, WorkloadSpec task)
            throws BenchmarkFailedException, InterruptedException {
        return WorkloadResult.of(client.ask("run " + task.toLine(), TIMEOUT));
    }

    /** Returns the medians over the rounds. */
    static List<Figure> figures(Map<Row, Map<Kind, List<Double>>> rounds) {
        List<Figure> figures = new ArrayList<>();
        rounds.forEach((row, kinds) -> kinds.forEach(
                (kind, values) -> figures.add(new Rounds(values).figure(row.title, kind.title, row.unit()))));
        return figures;
    }

    /** The clients read before each put, because the previous put invalidated their near-cache entries. */
    private List<Figure> held(Kind kind, NodeProcess writer, NodeProcess crowd)
            throws BenchmarkFailedException, InterruptedException {
        Map<Held, Histogram> unused = held(writer, crowd, seconds * HELD_TIMES / 2);
        long before = drops(writer);
        Map<Held, Histogram> latencies = held(writer, crowd, seconds * HELD_TIMES);
        long drops = drops(writer) - before;
        long wanted = 0;
        List<Figure> figures = new ArrayList<>();
        for (Map.Entry<Held, Histogram> each : latencies.entrySet()) {
            Held held = each.getKey();
            Histogram of = each.getValue();
            wanted += held == Held.BY_NOBODY ? 0 : held.readers * of.getTotalCount();
            double median = of.getValueAtPercentile(50);
            figures.add(new Figure(held.title, kind.title, median, Unit.NANOSECONDS));
            progress.accept("%s: %s: %s, of %d"
                    .formatted(kind.title, held.title, FigureFormatter.time(median), of.getTotalCount()));
        }
        if (kind == Kind.CONCORD && drops < HELD * wanted) {
            throw new BenchmarkFailedException(
                    "Concord's clients invalidated %d near-cache entries, expected %d".formatted(drops, wanted));
        }
        return figures;
    }

    private static long drops(NodeProcess client) throws BenchmarkFailedException, InterruptedException {
        return Long.parseLong(client.ask("drops", TIMEOUT));
    }

    private static Map<Held, Histogram> held(NodeProcess writer, NodeProcess crowd, double seconds)
            throws BenchmarkFailedException, InterruptedException {
        Map<Held, Histogram> latencies = new EnumMap<>(Held.class);
        long nanos = (long) (seconds * 1e9);
        long start = System.nanoTime();
        int turn = 0;
        while (System.nanoTime() - start < nanos) {
            for (Held held : Held.values()) {
                turn++;
                String key = WorkloadRunner.key(KEYS - 1 - turn % OperationType.UNREAD);
                String read = held == Held.BY_NOBODY ? WorkloadRunner.key(turn % FEW_KEYS) : key;
                crowd.ask("hold " + held.readers + " " + read, TIMEOUT);
                String put = "put " + new RepeatedPut(key, WorkloadStep.VALUE_BYTES, 0).toLine();
                latencies
                        .computeIfAbsent(held, any -> new Histogram(3))
                        .add(WorkloadResult.of(writer.ask(put, TIMEOUT)).latencies());
            }
        }
        return latencies;
    }
}
