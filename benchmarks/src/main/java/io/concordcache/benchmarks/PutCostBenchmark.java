package io.concordcache.benchmarks;

import io.concordcache.benchmarks.FigureTable.Figure;
import io.concordcache.benchmarks.FigureTable.Unit;
import io.concordcache.benchmarks.member.OperationType;
import io.concordcache.benchmarks.member.ValueType;
import io.concordcache.benchmarks.member.WorkloadResult;
import io.concordcache.benchmarks.member.WorkloadSpec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Measures the resources that one put uses across all members while a single thread puts continuously. Unlike
 * latencies, these counts barely depend on other load on the machine.
 */
final class PutCostBenchmark {
    static final List<SystemUnderTest> SYSTEMS = List.of(SystemUnderTest.CONCORD, SystemUnderTest.HAZELCAST);
    static final List<Integer> MEMBERS = List.of(3, 7);
    private final LaunchConfigFactory launcher;
    private final double seconds;
    private final Consumer<String> progress;

    PutCostBenchmark(LaunchConfigFactory launcher, double seconds, Consumer<String> progress) {
        this.launcher = launcher;
        this.seconds = seconds;
        this.progress = progress;
    }

    List<Figure> run(List<Integer> sizes) throws BenchmarkFailedException, InterruptedException, IOException {
        List<Figure> all = new ArrayList<>();
        for (SystemUnderTest system : SYSTEMS) {
            for (int members : sizes) {
                try (ProcessCluster cluster = ProcessCluster.start(launcher, system, members, "1g")) {
                    all.addAll(measure(cluster));
                    progress.accept(all.get(all.size() - 1).row() + ": measured");
                }
            }
        }
        return all;
    }

    private List<Figure> measure(ProcessCluster cluster)
            throws BenchmarkFailedException, InterruptedException, IOException {
        WorkloadLocation place = cluster.candidate().hasLeader() ? WorkloadLocation.LEADER : WorkloadLocation.ANY;
        WorkloadStep one = new WorkloadStep(
                OperationType.PUT, ValueType.STRING, WorkloadStep.VALUE_BYTES, 1, WorkloadStep.Where.ONE);
        // A single thread puts too slowly to warm up the JIT compilers of this many JVMs.
        double warmUp = WarmUp.run(cluster, place, List.of(WorkloadStep.MANY_PUTS, one));
        progress.accept("warm after %.0f s".formatted(warmUp));
        WorkloadSpec put = one.task(seconds);
        ResourceUsage before = cluster.usage();
        WorkloadResult done = cluster.run(place, put);
        double puts = done.operations();
        ResourceUsage used = cluster.usage().since(before);
        String row = cluster.candidate().title() + ", " + cluster.members() + " members";
        List<Figure> figures = List.of(
                new Figure(row, "thread wake-ups", used.wakeUps() / puts, Unit.NUMBER),
                new Figure(row, "I/O system calls", used.calls() / puts, Unit.NUMBER),
                new Figure(row, "sent", used.bytes() / puts, Unit.BYTES),
                new Figure(row, "CPU time", used.nanos() / puts, Unit.NANOSECONDS),
                new Figure(row, "median", done.latencies().getValueAtPercentile(50), Unit.NANOSECONDS));
        return figures.stream()
                .map(figure -> figure.unsettledIf(WarmUp.timedOut(warmUp)))
                .toList();
    }
}
