package io.concordcache.benchmarks;

import io.concordcache.benchmarks.FigureTable.Figure;
import io.concordcache.benchmarks.FigureTable.Unit;
import io.concordcache.benchmarks.member.NamespaceRelay;
import io.concordcache.benchmarks.member.OperationType;
import io.concordcache.benchmarks.member.RepeatedPut;
import io.concordcache.benchmarks.member.ValueType;
import io.concordcache.benchmarks.member.WorkloadResult;
import io.concordcache.benchmarks.member.WorkloadRunner;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;

/** Measures how long a write waits for a Concord client that caches the key and becomes unresponsive. */
final class UnresponsiveClientBenchmark {
    private static final int SERVERS = 3;
    private static final int KEYS = 2 * OperationType.UNREAD;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    /** Longer than a lease, so that the client has renewed it. */
    private static final long READ_NANOS = TimeUnit.MILLISECONDS.toNanos(1500);

    private static final long WRITE_MILLIS = 2000;
    private static final long WARM_UP_MILLIS = 5000;
    private static final long LONG_MILLIS = 100;
    /** A suspended process is killed after this time, even if the driver has exited. */
    private static final int GUARD_SECONDS = 30;

    /** A command prefix that creates a loopback-only network namespace for the lifetime of the command. */
    private static final List<String> ISOLATED =
            List.of("unshare", "--net", "sh", "-c", "ip link set lo up && exec \"$@\"", "sh");

    private final LaunchConfigFactory launcher;
    private final Consumer<String> progress;

    UnresponsiveClientBenchmark(LaunchConfigFactory launcher, Consumer<String> progress) {
        this.launcher = launcher;
        this.progress = progress;
    }

    /** The fault injected into the client. */
    enum Event {
        KILLED("killed"),
        STOPPED("stopped"),
        CUT_OFF("partitioned");

        private final String title;

        Event(String title) {
            this.title = title;
        }
    }

    /** Returns one figure per fault in the given column. The network partition is skipped without root. */
    List<Figure> run(String column) throws BenchmarkFailedException, InterruptedException, IOException {
        NodeProcess.Launch client = launcher.client(SystemUnderTest.CONCORD).with(NearCacheBenchmark.UNBOUNDED);
        List<Figure> figures = new ArrayList<>();
        try (ProcessCluster cluster = ProcessCluster.launchServers(launcher, SystemUnderTest.CONCORD, SERVERS)) {
            cluster.await();
            NodeProcess writer = cluster.client("writer", client);
            writer.ask("fill " + ValueType.STRING + " " + WorkloadStep.VALUE_BYTES + " " + KEYS, TIMEOUT);
            double longest = write(writer, WorkloadRunner.key(0), WARM_UP_MILLIS)
                    .latencies()
                    .getMaxValue();
            progress.accept("the longest put of the warm-up took " + FigureFormatter.time(longest));
            for (Event event : Event.values()) {
                if (event == Event.CUT_OFF && !canIsolate()) {
                    progress.accept("skipping the partitioned client: it requires root, unshare and ip");
                    continue;
                }
                String key = WorkloadRunner.key(1 + figures.size());
                Histogram latencies = measure(event, cluster, client.crowd(1), key, writer);
                longest = latencies.getMaxValue();
                progress.accept("client %s: the longest put took %s, %d took more than %d ms"
                        .formatted(
                                event.title,
                                FigureFormatter.time(longest),
                                latencies.getCountBetweenValues(
                                        TimeUnit.MILLISECONDS.toNanos(LONG_MILLIS), latencies.getMaxValue()),
                                LONG_MILLIS));
                figures.add(new Figure(
                        "longest put when a client that holds the key is " + event.title,
                        column,
                        longest,
                        Unit.NANOSECONDS));
            }
        }
        return figures;
    }

    /** Returns whether a network namespace can be created. */
    private static boolean canIsolate() throws InterruptedException, IOException {
        return MachineInfo.has("unshare")
                && MachineInfo.has("ip")
                && new ProcessBuilder("unshare", "--net", "true")
                                .redirectError(Redirect.DISCARD)
                                .start()
                                .waitFor()
                        == 0;
    }

    private static Histogram measure(
            Event event, ProcessCluster cluster, NodeProcess.Launch launch, String key, NodeProcess writer)
            throws BenchmarkFailedException, InterruptedException, IOException {
        if (event != Event.CUT_OFF) {
            NodeProcess client = cluster.client(event.title + " client", launch);
            hold(client, key);
            if (event == Event.STOPPED) {
                return whileStopped(client, () -> write(writer, key, WRITE_MILLIS))
                        .latencies();
            }
            client.kill();
            return write(writer, key, WRITE_MILLIS).latencies();
        }
        Path directory = Files.createTempDirectory("concord-relay-");
        try (NamespaceRelay relay = NamespaceRelay.toPorts(directory, cluster.ports())) {
            NodeProcess client = cluster.client(
                    event.title + " client",
                    launch.with(List.of("-D" + NamespaceRelay.DIRECTORY + "=" + directory))
                            .on(ISOLATED));
            hold(client, key);
            relay.cut();
            Histogram latencies = write(writer, key, WRITE_MILLIS).latencies();
            client.kill();
            return latencies;
        } finally {
            LeftoverDirectories.delete(directory);
        }
    }

    static void hold(NodeProcess client, String key) throws BenchmarkFailedException, InterruptedException {
        long start = System.nanoTime();
        while (System.nanoTime() - start < READ_NANOS) {
            client.ask("hold 1 " + key, TIMEOUT);
        }
    }

    private static WorkloadResult write(NodeProcess writer, String key, long millis)
            throws BenchmarkFailedException, InterruptedException {
        String put = "put " + new RepeatedPut(key, WorkloadStep.VALUE_BYTES, millis).toLine();
        return WorkloadResult.of(writer.ask(put, TIMEOUT.plusMillis(millis)));
    }

    /** Writes on other clients. */
    interface Writes {
        WorkloadResult run() throws BenchmarkFailedException, InterruptedException;
    }

    /** Stops the client with {@code SIGSTOP}, runs the writes, and kills the client. */
    static WorkloadResult whileStopped(NodeProcess client, Writes writes)
            throws BenchmarkFailedException, InterruptedException, IOException {
        String pid = String.valueOf(client.pid());
        Process guard = new ProcessBuilder("sh", "-c", "sleep " + GUARD_SECONDS + "; kill -KILL " + pid).start();
        try {
            int unused = new ProcessBuilder("kill", "-STOP", pid).start().waitFor();
            return writes.run();
        } finally {
            client.kill();
            List<ProcessHandle> sleeping = guard.descendants().toList();
            int unused = guard.destroyForcibly().waitFor();
            sleeping.forEach(ProcessHandle::destroyForcibly);
        }
    }
}
