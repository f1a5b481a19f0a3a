package io.concordcache.server;

import io.concordcache.admin.write.CacheUpdater;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.shard.route.RoutingStore;
import io.concordcache.raft.store.ReadLevel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures throughput and latency with a closed loop of threads in one client. */
@picocli.CommandLine.Command(
        name = "bench",
        description = "Measures throughput and latency in a temporary cache, after a warm-up of the same duration.",
        footerHeading = "%nExamples:%n",
        footer = "  concord bench --threads 32 --seconds 10 --reads 90")
final class BenchCommand implements Callable<Integer> {
    private static final String CACHE = "concord-bench";

    @Mixin
    private ConnectionOptions target;

    @Option(names = "--threads", defaultValue = "16", description = "concurrent callers (${DEFAULT-VALUE})")
    private int threads;

    @Option(names = "--seconds", defaultValue = "5", description = "duration in seconds (${DEFAULT-VALUE})")
    private int seconds;

    @Option(names = "--keys", defaultValue = "10000", description = "number of distinct keys (${DEFAULT-VALUE})")
    private int keys;

    @Option(names = "--value-size", defaultValue = "100", description = "value size in bytes (${DEFAULT-VALUE})")
    private int valueSize;

    @Option(names = "--reads", defaultValue = "80", description = "percentage of reads (${DEFAULT-VALUE})")
    private int reads;

    @Override
    public Integer call() throws InterruptedException, ExecutionException {
        if (threads < 1 || seconds < 1 || keys < 1 || valueSize < 0 || reads < 0 || reads > 100) {
            throw new IllegalArgumentException("threads, seconds and keys must be positive, reads from 0 to 100");
        }
        try (RoutingStore store = target.connect()) {
            CacheDefinition definition = CacheDefinition.named(CACHE);
            long id = store.execute(new ControlCommand.CreateCache(definition)).afterVersion();
            CacheInfo cache = new CacheInfo(id, definition);
            try {
                run(store, cache);
                long[] all = run(store, cache);
                Arrays.sort(all);
                target.output()
                        .printRecord(RecordPrinter.row(
                                "threads",
                                threads,
                                "seconds",
                                seconds,
                                "reads-percent",
                                reads,
                                "operations",
                                all.length,
                                "per-second",
                                all.length / seconds,
                                "p50-us",
                                micros(all, 0.5),
                                "p99-us",
                                micros(all, 0.99),
                                "max-us",
                                micros(all, 1)));
            } finally {
                var _ = store.execute(new ControlCommand.DestroyCache(id));
            }
            return 0;
        }
    }

    private static long micros(long[] sorted, double quantile) {
        return sorted.length == 0
                ? 0
                : TimeUnit.NANOSECONDS.toMicros(
                        sorted[(int) Math.min(sorted.length - 1L, (long) (sorted.length * quantile))]);
    }

    private long[] run(RoutingStore store, CacheInfo cache) throws InterruptedException, ExecutionException {
        ExecutorService pool = Executors.newFixedThreadPool(threads);
        try {
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
            List<Future<List<Long>>> loops = new ArrayList<>();
            for (int i = 0; i < threads; i++) {
                loops.add(pool.submit(() -> loop(store, cache, end)));
            }
            List<Long> all = new ArrayList<>();
            for (Future<List<Long>> loop : loops) {
                all.addAll(loop.get());
            }
            return all.stream().mapToLong(Long::longValue).toArray();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException failure) {
                throw failure;
            }
            throw e;
        } finally {
            pool.shutdownNow();
        }
    }

    private List<Long> loop(RoutingStore store, CacheInfo cache, long end) {
        CacheUpdater updater = new CacheUpdater(store, cache);
        List<Long> nanos = new ArrayList<>();
        ThreadLocalRandom random = ThreadLocalRandom.current();
        Bytes value = Bytes.wrap(new byte[valueSize]);
        while (System.nanoTime() < end) {
            Bytes key = Bytes.wrap(("key-" + random.nextInt(keys)).getBytes(StandardCharsets.UTF_8));
            long started = System.nanoTime();
            if (random.nextInt(100) < reads) {
                var _ = store.get(cache.id(), key, ReadLevel.LINEARIZABLE);
            } else {
                var _ = updater.write(key, Condition.ANY, new Mutation.Put(value, Expiry.ETERNAL));
            }
            nanos.add(System.nanoTime() - started);
        }
        return nanos;
    }
}
