package io.concordcache.benchmarks.shards;

import io.concordcache.benchmarks.FigureTable.Figure;
import io.concordcache.benchmarks.FigureTable.Unit;
import io.concordcache.benchmarks.Percentiles;
import io.concordcache.benchmarks.shards.ServerLauncher.Server;
import io.concordcache.raft.core.SlotSet;
import io.concordcache.raft.core.Topology;
import io.concordcache.raft.shard.plan.ClusterView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import javax.cache.Cache;
import javax.cache.CacheException;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** Adds a shard while threads put and get as fast as they can. Each thread has its own keys, so it can check every value that it reads. */
final class RebalanceBenchmark {
    private static final int THREADS = 8;
    private static final int UNKNOWN = -1;
    private static final String BEFORE = "before";
    private static final String DURING = "while a fifth shard is added";

    private final Deployment cluster;
    private final Consumer<String> progress;

    /** The number of each key's value; {@link #UNKNOWN} after a failed put. */
    private final int[] expected;

    private volatile Phase phase = new Phase();
    private volatile boolean done;

    /** The calls that began in one period. */
    private record Phase(Histogram latencies, LongAdder failures, LongAdder wrongReads) {
        Phase() {
            this(new ConcurrentHistogram(3), new LongAdder(), new LongAdder());
        }

        List<Figure> figures(String column, long nanos) {
            return List.of(
                    new Figure("duration", column, (double) nanos, Unit.NANOSECONDS),
                    new Figure("calls", column, (double) latencies.getTotalCount(), Unit.COUNT),
                    new Figure("failed calls", column, failures.doubleValue(), Unit.COUNT),
                    new Figure("stale or missing values", column, wrongReads.doubleValue(), Unit.COUNT),
                    Percentiles.figure("p99", column, latencies, 99),
                    new Figure("longest call", column, (double) latencies.getMaxValue(), Unit.NANOSECONDS));
        }
    }

    RebalanceBenchmark(Deployment cluster, int entries, Consumer<String> progress) {
        this.cluster = cluster;
        this.progress = progress;
        this.expected = IntStream.range(0, entries).toArray();
    }

    /** @param seconds the duration of the load before the shard is added */
    List<Figure> run(Server added, double seconds) throws IOException, InterruptedException {
        Workload.fill(cluster.partitioned(), expected.length);
        added.awaitReady();
        ClusterView before = cluster.view();
        Phase steady = phase;
        Phase moving = new Phase();
        long began = System.nanoTime();
        long addedAt;
        CompletableFuture<Void> load = Workload.start(THREADS, this::callUntilDone);
        try {
            Thread.sleep((long) (seconds * 1000));
            phase = moving;
            addedAt = System.nanoTime();
            cluster.add(added);
            cluster.awaitBalanced();
        } finally {
            done = true;
            load.join();
        }
        List<Figure> figures = new ArrayList<>(steady.figures(BEFORE, addedAt - began));
        figures.addAll(moving.figures(DURING, System.nanoTime() - addedAt));
        figures.addAll(moved(before, cluster.view()));
        return figures;
    }

    private List<Figure> moved(ClusterView before, ClusterView after) {
        long id = Deployment.partitionId(after);
        int moved = 0;
        int toOldShards = 0;
        for (Topology.Shard shard : after.topology().shards()) {
            int gained = after.owned(shard.id(), id)
                    .minus(before.owned(shard.id(), id))
                    .size();
            moved += gained;
            toOldShards += before.topology().shard(shard.id()) == null ? 0 : gained;
        }
        long[] entries = Deployment.entries(after);
        long total = Arrays.stream(entries).sum();
        if (total != expected.length) {
            throw new IllegalStateException("the shards hold " + total + " entries instead of " + expected.length);
        }
        return List.of(
                new Figure("slots moved, %", DURING, 100.0 * moved / SlotSet.SLOTS, Unit.NUMBER),
                new Figure(
                        "entries moved, %",
                        DURING, 100.0 * (double) entries[entries.length - 1] / expected.length, Unit.NUMBER),
                new Figure("slots moved between the old shards", DURING, toOldShards, Unit.COUNT));
    }

    private void callUntilDone(int thread) {
        Cache<String, String> cache = cluster.partitioned();
        ThreadLocalRandom random = ThreadLocalRandom.current();
        while (!done) {
            Phase current = phase;
            int number = random.nextInt(expected.length / THREADS) * THREADS + thread;
            String key = Workload.key(number);
            long began = System.nanoTime();
            try {
                if (expected[number] == UNKNOWN || random.nextBoolean()) {
                    int value = random.nextInt(Integer.MAX_VALUE);
                    expected[number] = UNKNOWN;
                    cache.put(key, Workload.value(value));
                    expected[number] = value;
                } else if (!Workload.value(expected[number]).equals(cache.get(key))) {
                    current.wrongReads().increment();
                }
            } catch (CacheException e) {
                if (current.failures().sum() == 0) {
                    progress.accept("a call failed: " + e.getMessage());
                }
                current.failures().increment();
            }
            current.latencies().recordValue(System.nanoTime() - began);
        }
    }
}
