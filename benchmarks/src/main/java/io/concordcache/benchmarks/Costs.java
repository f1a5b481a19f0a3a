package io.concordcache.benchmarks;

import io.concordcache.benchmarks.Sheet.Figure;
import io.concordcache.benchmarks.Sheet.Unit;
import io.concordcache.benchmarks.member.Task;
import io.concordcache.benchmarks.member.TaskResult;
import io.concordcache.benchmarks.member.ValueType;
import io.concordcache.benchmarks.member.Work;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Measures the resources that one put uses across all members while a single thread puts continuously. Unlike
 * latencies, these counts barely depend on other load on the machine.
 */
final class Costs {
    private static final List<Candidate> SYSTEMS = List.of(Candidate.CONCORD, Candidate.HAZELCAST);
    static final List<Integer> MEMBERS = List.of(3, 7);
    private final Launcher launcher;
    private final double seconds;
    private final Consumer<String> progress;

    Costs(Launcher launcher, double seconds, Consumer<String> progress) {
        this.launcher = launcher;
        this.seconds = seconds;
        this.progress = progress;
    }

    List<Figure> run() throws FailedException, InterruptedException, IOException {
        List<Figure> all = new ArrayList<>();
        for (Candidate system : SYSTEMS) {
            for (int members : MEMBERS) {
                try (Cluster cluster = Cluster.start(launcher, system, members, "1g")) {
                    all.addAll(measure(cluster));
                    progress.accept(all.get(all.size() - 1).row() + ": measured");
                }
            }
        }
        return all;
    }

    private List<Figure> measure(Cluster cluster) throws FailedException, InterruptedException, IOException {
        Place place = cluster.candidate().hasLeader() ? Place.LEADER : Place.ANY;
        Step one = new Step(Work.PUT, ValueType.STRING, Step.VALUE_BYTES, 1, Step.Where.ONE);
        // A single thread puts too slowly to warm up the JIT compilers of this many JVMs.
        double warmUp = WarmUp.run(cluster, place, List.of(Step.MANY_PUTS, one));
        progress.accept("warm after %.0f s".formatted(warmUp));
        Task put = one.task(seconds);
        Usage before = cluster.usage();
        TaskResult done = cluster.run(place, put);
        double puts = done.operations();
        Usage used = cluster.usage().since(before);
        String row = cluster.candidate().title() + ", " + cluster.members() + " members";
        return List.of(
                new Figure(row, "thread wake-ups", used.wakeUps() / puts, Unit.NUMBER),
                new Figure(row, "I/O system calls", used.calls() / puts, Unit.NUMBER),
                new Figure(row, "sent", used.bytes() / puts, Unit.BYTES),
                new Figure(row, "CPU time", used.nanos() / puts, Unit.NANOSECONDS),
                new Figure(row, "median", done.latencies().getValueAtPercentile(50), Unit.NANOSECONDS));
    }
}
