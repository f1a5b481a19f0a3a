package io.concordcache.benchmarks;

import io.concordcache.benchmarks.FigureTable.Figure;
import io.concordcache.benchmarks.FigureTable.Unit;
import io.concordcache.benchmarks.member.OperationType;
import io.concordcache.benchmarks.member.RaftStatus;
import io.concordcache.benchmarks.member.ValueType;
import io.concordcache.benchmarks.member.WorkloadResult;
import io.concordcache.benchmarks.member.WorkloadSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Measures large caches: a client fills three servers and runs puts at each size. The systems run one at a time,
 * because the machine has memory for only one.
 */
final class LargeCacheBenchmark {
    private static final int SERVERS = 3;
    private static final int THREADS = 16;
    private static final int LARGE_BYTES = 1000;
    private static final int KEY_BYTES = 16;

    /** The maximum number of distinct keys for puts; the client keeps them in memory. */
    private static final int MAX_PUT_KEYS = 2_000_000;

    /** The sizing rule: bytes of heap per byte of entries. */
    private static final int HEAP_FACTOR = 2;

    private static final int ENTRY_OVERHEAD = 140;
    private static final int MIN_HEAP_MEGABYTES = 512;
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final long CATCH_UP_STEP_MILLIS = 1000;

    /** The number of steps that overwrite every key once. */
    private static final int OVERWRITE_STEPS = 20;

    /** A small cache may need no snapshot at all. */
    private static final int MAX_OVERWRITE_STEPS = 3 * OVERWRITE_STEPS;

    /** The first warm-up's duration, as a multiple of a measurement's. */
    private static final int FIRST_WARM_UP_FACTOR = 8;

    /**
     * Duration multiplier for puts with {@code disk}, to span GC cycles. With {@code memory} the log would not fit in
     * RAM.
     */
    private static final int LONG_WINDOW_FACTOR = 9;

    private static final String UNBOUNDED =
            "-Dbenchmarks.settings=&caches.default.max-entries=unlimited&caches.default.max-bytes=unlimited";
    private static final String MEMORY = "memory";
    private static final String DISK = "disk";

    /**
     * Selects what to measure.
     *
     * @param entries sizes of the cache of large values, ascending
     * @param smallEntries size of the cache of small values; 0 to skip it
     * @param durabilities Concord's durability modes
     * @param seconds the duration of each run of puts
     */
    record Options(
            List<SystemUnderTest> systems,
            List<Integer> entries,
            int smallEntries,
            List<String> durabilities,
            double seconds) {}

    private final LaunchConfigFactory launcher;
    private final Options options;
    private final Consumer<String> progress;
    private final List<Figure> figures = new ArrayList<>();

    LargeCacheBenchmark(LaunchConfigFactory launcher, Options options, Consumer<String> progress) {
        this.launcher = launcher;
        this.options = options;
        this.progress = progress;
    }

    List<Figure> run() throws BenchmarkFailedException, InterruptedException, IOException {
        for (SystemUnderTest system : options.systems()) {
            if (system != SystemUnderTest.CONCORD) {
                measureLarge(system, "");
                continue;
            }
            for (String durability : options.durabilities()) {
                measureLarge(system, durability);
            }
        }
        if (options.smallEntries() > 0
                && options.systems().contains(SystemUnderTest.CONCORD)
                && options.durabilities().contains(DISK)) {
            measureSmall();
        }
        return figures;
    }

    private void measureLarge(SystemUnderTest system, String durability)
            throws BenchmarkFailedException, InterruptedException, IOException {
        int largest = options.entries().stream().max(Comparator.naturalOrder()).orElseThrow();
        try (Run run = new Run(system, durability, largest, LARGE_BYTES)) {
            run.start();
            for (int entries : options.entries()) {
                run.fill(entries);
                run.warmUp();
            }
            boolean isDisk = durability.equals(DISK);
            int window = isDisk ? LONG_WINDOW_FACTOR : 1;
            run.put(window);
            if (isDisk) {
                run.overwrite();
            }
            // After the largest size, because four JVMs on two cores need minutes to compile their code.
            for (int entries : options.entries().subList(0, options.entries().size() - 1)) {
                run.refill(entries);
                run.warmUp();
                run.put(window);
            }
            if (isDisk) {
                if (run.entries < largest) {
                    run.refill(largest);
                }
                run.catchUp();
            }
        }
    }

    private void measureSmall() throws BenchmarkFailedException, InterruptedException, IOException {
        try (Run run = new Run(SystemUnderTest.CONCORD, DISK, options.smallEntries(), WorkloadStep.VALUE_BYTES)) {
            run.start();
            run.fill(options.smallEntries());
            run.warmUp();
            run.put(1);
            run.overwrite();
        }
    }

    /** Returns a server's {@code -Xmx} value for this number of entries. */
    static String heap(long entries, int valueBytes) {
        long megabytes = (HEAP_FACTOR * entries * (KEY_BYTES + valueBytes + ENTRY_OVERHEAD)) >> 20;
        return Math.max(MIN_HEAP_MEGABYTES, megabytes + 1) + "m";
    }

    /** One cluster and its measurement phases. */
    private final class Run implements AutoCloseable {
        private final String column;
        private final int valueBytes;
        private final NodeProcess.Launch server;
        private final ProcessCluster cluster;

        private @Nullable NodeProcess client;
        private int entries;
        private long fillNanos;
        private long fillCpuNanos;

        /** Key and value bytes written by the client. */
        private long writtenBytes;

        private long term;
        private boolean warm;

        /** @param durability empty for systems other than Concord */
        Run(SystemUnderTest system, String durability, int maxEntries, int valueBytes) throws BenchmarkFailedException {
            this.column = system.title() + (durability.isEmpty() ? "" : ", `" + durability + "`");
            this.valueBytes = valueBytes;
            this.server = launcher.server(system, heap(maxEntries, valueBytes))
                    .with(durability.equals(MEMORY) ? List.of("-Dbenchmarks.durability=" + MEMORY) : List.of());
            this.cluster = ProcessCluster.launchServers(launcher, system, SERVERS, server);
        }

        void start() throws BenchmarkFailedException, InterruptedException {
            cluster.await();
            client = cluster.client(
                    "client", launcher.client(cluster.candidate()).with(List.of(UNBOUNDED)));
            client().ask("open " + ValueType.BYTES, TIMEOUT);
            term = cluster.candidate().hasLeader() ? status().term() : 0;
        }

        private NodeProcess client() {
            return Objects.requireNonNull(client, "not started");
        }

        /** Adds keys up to this size. The figures are cumulative from the empty cache. */
        void fill(int size) throws BenchmarkFailedException, InterruptedException, IOException {
            ResourceUsage before = cluster.usageWithClient();
            fillNanos += putAll(entries, size);
            fillCpuNanos += cluster.usageWithClient().since(before).nanos();
            entries = size;
            add("fill by `putAll`", size * 1e9 / fillNanos, Unit.PER_SECOND);
            add("fill, CPU time per entry", (double) fillCpuNanos / size, Unit.NANOSECONDS);
            endPhase("fill");
        }

        private long putAll(int from, int to) throws BenchmarkFailedException, InterruptedException {
            long began = System.nanoTime();
            client().ask("fill %s %d %d %d".formatted(ValueType.BYTES, valueBytes, to, from), TIMEOUT);
            writtenBytes += (long) (to - from) * (KEY_BYTES + valueBytes);
            return System.nanoTime() - began;
        }

        /** Clears and refills the cache without recording figures. */
        void refill(int size) throws BenchmarkFailedException, InterruptedException {
            client().ask("clear " + ValueType.BYTES, TIMEOUT);
            var unused = putAll(0, size);
            entries = size;
        }

        void warmUp() throws BenchmarkFailedException, InterruptedException {
            var unused = putFor(warm ? millis() : FIRST_WARM_UP_FACTOR * millis());
            warm = true;
        }

        private long millis() {
            return (long) (options.seconds() * 1000);
        }

        /** @param window as a multiple of {@link Options#seconds} */
        void put(int window) throws BenchmarkFailedException, InterruptedException {
            WorkloadResult done = putFor(window * millis());
            add("puts", done.perSecond(), Unit.PER_SECOND);
            add(Percentiles.figure(row("puts, p99.9"), column, done.latencies(), 99.9));
            endPhase("puts");
        }

        private WorkloadResult putFor(long millis) throws BenchmarkFailedException, InterruptedException {
            WorkloadSpec task = new WorkloadSpec(
                    OperationType.PUT, ValueType.BYTES, valueBytes, Math.min(entries, MAX_PUT_KEYS), THREADS, millis);
            WorkloadResult done = WorkloadResult.of(client().ask("run " + task.toLine(), TIMEOUT));
            writtenBytes += done.operations() * (KEY_BYTES + valueBytes);
            return done;
        }

        /** Overwrites keys until each member has written a snapshot of the full cache. The ratio covers all phases so far. */
        void overwrite() throws BenchmarkFailedException, InterruptedException, IOException {
            long before = status().highestApplied();
            int step = Math.max(1, entries / OVERWRITE_STEPS);
            for (int i = 0;
                    i < OVERWRITE_STEPS || (i < MAX_OVERWRITE_STEPS && status().snapshotIndex() <= before);
                    i++) {
                int from = Math.min(entries - step, i % OVERWRITE_STEPS * step);
                var unused = putAll(from, from + step);
            }
            add("bytes to disk per byte written", (double) cluster.diskBytes() / SERVERS / writtenBytes, Unit.TIMES);
            endPhase("overwrite");
        }

        /**
         * Restarts a follower empty, and keeps putting until it reaches the leader's applied index of the previous
         * step.
         */
        void catchUp() throws BenchmarkFailedException, InterruptedException, IOException {
            int follower = (status().leader() + 1) % SERVERS;
            long began = System.nanoTime();
            cluster.restartEmpty(follower, server);
            double longest = 0;
            for (long target = Long.MAX_VALUE; ; ) {
                longest = Math.max(longest, putFor(CATCH_UP_STEP_MILLIS).at(100));
                RaftStatus now = status();
                if (now.applied().get(follower) >= target) {
                    break;
                }
                if (System.nanoTime() - began > TIMEOUT.toNanos()) {
                    throw new BenchmarkFailedException(
                            "the empty member did not catch up within " + TIMEOUT.toMinutes() + " minutes");
                }
                target = now.highestApplied();
            }
            add("an empty member catches up under load", (double) (System.nanoTime() - began), Unit.NANOSECONDS);
            add("catch-up, longest put", longest, Unit.NANOSECONDS);
            cluster.awaitMember(follower);
            endPhase("catch-up");
        }

        private void endPhase(String phase) throws BenchmarkFailedException, InterruptedException {
            add(phase + ", longest GC pause", cluster.pauses().longestMillis() * 1e6, Unit.NANOSECONDS);
            if (cluster.candidate().hasLeader()) {
                RaftStatus now = status();
                if (now.entries() != entries) {
                    throw new BenchmarkFailedException(column + " holds " + now.entries() + " entries, not " + entries);
                }
                add(phase + ", elections", (double) (now.term() - term), Unit.COUNT);
                term = now.term();
            }
        }

        private RaftStatus status() throws BenchmarkFailedException, InterruptedException {
            return RaftStatus.of(client().ask("status", TIMEOUT));
        }

        private void add(String what, double value, Unit unit) {
            add(new Figure(row(what), column, value, unit));
        }

        private void add(Figure figure) {
            figures.add(figure);
            progress.accept(column + ", " + figure.row() + ": " + figure.text());
        }

        private String row(String what) {
            return "%s × %s B: %s".formatted(FigureFormatter.whole(entries), FigureFormatter.whole(valueBytes), what);
        }

        @Override
        public void close() {
            cluster.close();
        }
    }
}
