package io.concordcache.benchmarks;

import io.concordcache.benchmarks.Results.Heap;
import io.concordcache.benchmarks.Results.Pauses;
import io.concordcache.benchmarks.member.GcLog;
import io.concordcache.benchmarks.member.OperationType;
import io.concordcache.benchmarks.member.ValueType;
import io.concordcache.benchmarks.member.WorkloadResult;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Starts the systems, warms them up, and measures them in turn over several rounds. */
final class BenchmarkDriver implements AutoCloseable {
    private static final String HEAP = "1g";
    private static final double WARM_UP_SECONDS = 2;
    /** A single thread puts too slowly to warm up the JIT compilers of this many JVMs. */
    private static final int MANY_PUTS_WARM_UP = 8;

    private static final int FULL_LOAD = 64;
    private static final long HUGE = 2_000_000;
    private static final Set<SystemUnderTest> HUGE_HEAPS = EnumSet.of(
            SystemUnderTest.CONCORD, SystemUnderTest.HAZELCAST, SystemUnderTest.INFINISPAN, SystemUnderTest.MAP);

    private final Options options;
    private final LaunchConfigFactory launcher;
    private final Consumer<String> progress;
    private final long started = System.nanoTime();

    private final List<ProcessCluster> clusters = new ArrayList<>();
    private final List<Sample> samples = new ArrayList<>();
    private final List<Heap> heaps = new ArrayList<>();
    private final List<Pauses> pauses = new ArrayList<>();
    private final Map<SystemUnderTest, String> notRun = new EnumMap<>(SystemUnderTest.class);

    BenchmarkDriver(Options options, LaunchConfigFactory launcher, Consumer<String> progress) {
        this.options = options;
        this.launcher = launcher;
        this.progress = progress;
    }

    /**
     * Selects what to measure.
     *
     * @param members the cluster sizes
     * @param heapEntries the entry counts for the heap measurement; empty to skip it
     * @param isFull whether to measure more than the targets need
     * @param sweeps whether to measure throughput against threads and value size
     */
    record Options(
            List<SystemUnderTest> candidates,
            List<Integer> members,
            int rounds,
            double seconds,
            List<Long> heapEntries,
            boolean isFull,
            boolean sweeps) {
        double warmUp() {
            return Math.max(WARM_UP_SECONDS, seconds) * Math.min(1, seconds);
        }
    }

    Results run(Results.Setup setup) throws InterruptedException {
        for (SystemUnderTest candidate : options.candidates()) {
            candidate.program().filter(program -> !MachineInfo.has(program)).ifPresent(program -> {
                notRun.put(candidate, "no " + program);
                say(candidate.title() + " is not run: there is no " + program);
            });
        }
        List<Integer> sizes =
                options.members().stream().filter(members -> members > 1).toList();
        if (!sizes.isEmpty()) {
            measureSideBySide(sizes.contains(3) ? 3 : sizes.get(0));
        }
        if (options.members().contains(1)) {
            measureSingleNodes();
        }
        if (sizes.size() > 1) {
            growth(sizes);
        }
        for (long entries : options.heapEntries()) {
            for (SystemUnderTest candidate : options.candidates()) {
                if (entries <= HUGE ? options.isFull() || !candidate.isLocal() : HUGE_HEAPS.contains(candidate)) {
                    heap(candidate, entries);
                }
            }
        }
        List<Results.Measured> systems = options.candidates().stream()
                .map(candidate -> new Results.Measured(candidate, launcher.version(candidate), notRun.get(candidate)))
                .toList();
        return new Results(setup, systems, samples, heaps, pauses);
    }

    /** Measures all systems side by side. */
    private void measureSideBySide(int members) throws InterruptedException {
        say("starting clusters of " + members);
        options.candidates().stream()
                .filter(candidate -> !candidate.isForHeapOnly())
                .forEach(candidate -> start(candidate, members));
        List<WorkloadStep> steps = new ArrayList<>(WorkloadStep.CLUSTER);
        if (options.sweeps()) {
            steps.addAll(WorkloadStep.sweep());
        }
        for (ProcessCluster cluster : List.copyOf(clusters)) {
            if (!cluster.candidate().isLocal()) {
                say("warming up " + cluster.candidate().title() + " with many threads");
                warmUpPuts(cluster);
            }
        }
        measure(steps);
        close();
    }

    /** A full run waits for the JIT compilers; others take a fixed time. */
    private void warmUpPuts(ProcessCluster cluster) throws InterruptedException {
        List<WorkloadStep> many = List.of(WorkloadStep.MANY_PUTS, WorkloadStep.MANY_PUTS_OF_CLIENT);
        if (!options.isFull()) {
            warmUp(cluster, many, MANY_PUTS_WARM_UP * options.warmUp());
            return;
        }
        try {
            double seconds = WarmUp.run(cluster, slice -> {
                runEverywhere(cluster, many, slice / 8);
                runEverywhere(cluster, List.of(WorkloadStep.PUT), slice / 4);
            });
            say("%s is warm after %.0f s".formatted(cluster.candidate().title(), seconds));
        } catch (BenchmarkFailedException e) {
            failed(cluster.candidate(), e);
        }
    }

    private void measureSingleNodes() throws InterruptedException {
        say("starting single nodes");
        for (SystemUnderTest candidate : options.candidates()) {
            if (!candidate.isLocal() && (options.isFull() || candidate == SystemUnderTest.CONCORD)) {
                start(candidate, 1);
            }
        }
        measure(WorkloadStep.ALONE);
        close();
    }

    /** Runs one cluster at a time, so that it does not share the machine with idle ones. The sizes alternate. */
    private void growth(List<Integer> sizes) throws InterruptedException {
        for (int round = 1; round <= options.rounds(); round++) {
            for (SystemUnderTest candidate : options.candidates()) {
                for (int members : sizes) {
                    if (!candidate.isLocal() && !notRun.containsKey(candidate)) {
                        start(candidate, members);
                        for (ProcessCluster cluster : List.copyOf(clusters)) {
                            if (compiled(cluster, WorkloadStep.GROWTH.get(0))) {
                                measure(cluster, WorkloadStep.GROWTH.get(0), round);
                            }
                        }
                        close();
                    }
                }
            }
        }
    }

    private boolean compiled(ProcessCluster cluster, WorkloadStep step) throws InterruptedException {
        try {
            double seconds = WarmUp.run(cluster, places(cluster, step).get(0), List.of(WorkloadStep.MANY_PUTS, step));
            say("%s, %d members, is warm after %.0f s"
                    .formatted(cluster.candidate().title(), cluster.members(), seconds));
            return true;
        } catch (BenchmarkFailedException e) {
            failed(cluster.candidate(), e);
            return false;
        }
    }

    private void heap(SystemUnderTest candidate, long entries) throws InterruptedException {
        if (notRun.containsKey(candidate) || !candidate.isOnHeap()) {
            return;
        }
        try (ProcessCluster cluster = ProcessCluster.start(launcher, candidate, 1, entries > HUGE ? "8g" : "2g")) {
            long before = cluster.usedHeap();
            cluster.fill(ValueType.STRING, WorkloadStep.VALUE_BYTES, entries);
            double bytes = (double) (cluster.usedHeap() - before) / entries;
            heaps.add(new Heap(candidate, entries, bytes));
            say("heap with %,d entries: %s %.0f bytes per entry".formatted(entries, candidate.title(), bytes));
        } catch (BenchmarkFailedException e) {
            failed(candidate, e);
        }
    }

    private void start(SystemUnderTest candidate, int members) {
        if (notRun.containsKey(candidate)) {
            return;
        }
        try {
            clusters.add(ProcessCluster.start(launcher, candidate, candidate.isLocal() ? 1 : members, HEAP));
            say("  " + candidate.title() + " serves");
        } catch (BenchmarkFailedException e) {
            failed(candidate, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    private void measure(List<WorkloadStep> steps) throws InterruptedException {
        for (ProcessCluster cluster : List.copyOf(clusters)) {
            say("warming up " + cluster.candidate().title());
            warmUp(cluster, stepsOf(cluster, steps), options.warmUp());
        }
        for (int round = 1; round <= options.rounds() && !clusters.isEmpty(); round++) {
            for (WorkloadStep step : steps) {
                List<String> said = new ArrayList<>();
                List<ProcessCluster> turn = new ArrayList<>(clusters);
                Collections.rotate(turn, round - 1);
                for (ProcessCluster cluster : turn) {
                    if (stepsOf(cluster, steps).contains(step)) {
                        said.addAll(measure(cluster, step, round));
                    }
                }
                if (!said.isEmpty()) {
                    say("round %d of %d: %s: %s"
                            .formatted(round, options.rounds(), step.title(), String.join("; ", said)));
                }
            }
        }
    }

    private static List<WorkloadStep> stepsOf(ProcessCluster cluster, List<WorkloadStep> steps) {
        SystemUnderTest candidate = cluster.candidate();
        return steps.stream()
                .filter(step -> !candidate.isLocal() || WorkloadStep.LOCAL.contains(step))
                .toList();
    }

    private void warmUp(ProcessCluster cluster, List<WorkloadStep> steps, double seconds) throws InterruptedException {
        try {
            runEverywhere(cluster, steps, seconds);
        } catch (BenchmarkFailedException e) {
            failed(cluster.candidate(), e);
        }
    }

    private static void runEverywhere(ProcessCluster cluster, List<WorkloadStep> steps, double seconds)
            throws BenchmarkFailedException, InterruptedException {
        for (WorkloadStep step : steps) {
            for (WorkloadLocation place : places(cluster, step)) {
                cluster.run(place, step.task(seconds));
            }
        }
    }

    private List<String> measure(ProcessCluster cluster, WorkloadStep step, int round) throws InterruptedException {
        SystemUnderTest candidate = cluster.candidate();
        List<String> said = new ArrayList<>();
        try {
            for (WorkloadLocation place : places(cluster, step)) {
                if (place == WorkloadLocation.CLIENT && step.work() == OperationType.GET) {
                    // The puts of the previous round have invalidated the client's near cache.
                    cluster.run(place, step.withThreads(FULL_LOAD).task(2 * options.seconds()));
                }
                cluster.pauses();
                WorkloadResult done = cluster.run(place, step.task(options.seconds()));
                SeriesKey series = new SeriesKey(
                        candidate,
                        step.work(),
                        step.type(),
                        place,
                        cluster.members(),
                        step.threads(),
                        step.valueBytes());
                Sample sample = Sample.of(series, round, done);
                samples.add(sample);
                said.add("%s%s %s"
                        .formatted(
                                candidate.title(),
                                place.isOneOfSeveral() ? " " + place : "",
                                step.threads() > 1
                                        ? FigureFormatter.rate(sample.perSecond())
                                        : FigureFormatter.time(sample.p50())));
                if (step.work() == OperationType.PUT
                        && step.threads() == FULL_LOAD
                        && (place == WorkloadLocation.LEADER || place == WorkloadLocation.ANY)) {
                    GcLog.Pauses seen = cluster.pauses();
                    pauses.add(new Pauses(
                            candidate,
                            cluster.members(),
                            done.nanos() / 1e9,
                            seen.count(),
                            seen.totalMillis(),
                            seen.longestMillis()));
                }
            }
        } catch (BenchmarkFailedException e) {
            failed(candidate, e);
            said.add(candidate.title() + " failed");
        }
        return said;
    }

    private static List<WorkloadLocation> places(ProcessCluster cluster, WorkloadStep step) {
        List<WorkloadLocation> places = step.places(cluster.candidate());
        return cluster.members() == 1 ? places.subList(0, 1) : places;
    }

    private void failed(SystemUnderTest candidate, BenchmarkFailedException e) {
        say("! " + e.getMessage());
        notRun.put(candidate, Optional.ofNullable(e.getMessage()).orElse("failed"));
        clusters.removeIf(cluster -> {
            boolean isIt = cluster.candidate() == candidate;
            if (isIt) {
                cluster.close();
            }
            return isIt;
        });
    }

    private void say(String line) {
        long seconds = (System.nanoTime() - started) / 1_000_000_000;
        progress.accept("[%d:%02d] %s".formatted(seconds / 60, seconds % 60, line));
    }

    @Override
    public void close() {
        clusters.forEach(ProcessCluster::close);
        clusters.clear();
    }
}
