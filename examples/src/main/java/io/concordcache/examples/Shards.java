package io.concordcache.examples;

import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.cache.CacheManager;
import javax.cache.Caching;
import javax.cache.configuration.MutableConfiguration;

/** Fills a partitioned cache on two shards, and adds a third shard while the application reads and writes. */
public final class Shards {
    private static final int ENTRIES = 30_000;
    private static final int BATCH = 1_000;
    private static final int THREADS = 4;

    private Shards() {}

    /** Runs the example with the server that is installed in the directory {@code -Dexamples.server}. */
    public static void main(String[] args) throws Exception {
        if (args.length > 0) {
            System.err.println("Usage: examples/run shards");
            System.exit(2);
        }
        Path installation = Path.of(System.getProperty("examples.server", "server/target/concord"));
        System.exit(show(System.out, installation, ENTRIES) ? 0 : 1);
    }

    /** Returns whether no entry was lost and no read was wrong. */
    static boolean show(PrintStream out, Path installation, int entries) throws IOException, InterruptedException {
        try (Servers servers = new Servers(installation)) {
            out.println("starting three servers, each a process; in production, a shard has three servers");
            List<String> addresses = servers.start(List.of("home", "b", "c"));
            String home = addresses.get(0);
            servers.run(out, home, "shards add b " + addresses.get(1));

            // The application knows only the home shard.
            URI uri = URI.create(
                    "concord://" + home + "?caches.stock.partitioned=true&caches.stock.max-entries=unlimited");
            try (CacheManager manager = Caching.getCachingProvider().getCacheManager(uri, null)) {
                Cache<Integer, Long> stock = manager.createCache(
                        "stock", new MutableConfiguration<Integer, Long>().setTypes(Integer.class, Long.class));
                out.printf("%nwriting %,d entries to the partitioned cache 'stock'%n", entries);
                fill(stock, entries);
                servers.run(out, home, "shards list");

                out.printf("%nadding a third shard, while %d threads write and read%n", THREADS);
                Load load = new Load(stock, entries);
                CompletableFuture<Timings> timings =
                        CompletableFuture.supplyAsync(() -> Timings.measure(THREADS, load::call));
                try {
                    servers.run(out, home, "shards add c " + addresses.get(2));
                } finally {
                    load.stopped = true;
                }
                Timings calls = timings.join();

                long found = 0;
                for (Cache.Entry<Integer, Long> _ : stock) {
                    found++;
                }
                out.printf("%ncalls          %,d%n", calls.nanos().getTotalCount());
                out.printf("failed calls   %,d%n", load.failed.sum());
                out.printf("wrong reads    %,d%n", load.wrong.sum());
                out.printf(
                        "longest call   %,d ms%n",
                        TimeUnit.NANOSECONDS.toMillis(calls.nanos().getMaxValue()));
                out.printf("entries        %,d of %,d%n", found, entries);
                return found == entries && load.wrong.sum() == 0;
            }
        }
    }

    private static void fill(Cache<Integer, Long> stock, int entries) {
        Map<Integer, Long> batch = new HashMap<>();
        for (int key = 0; key < entries; key++) {
            batch.put(key, 0L);
            if (batch.size() == BATCH || key == entries - 1) {
                stock.putAll(batch);
                batch.clear();
            }
        }
    }

    /** Reads and increments random entries. Values only grow, so a read below an acknowledged value is wrong. */
    private static final class Load {
        private final Cache<Integer, Long> stock;
        private final AtomicLongArray acknowledged;
        private final LongAdder failed = new LongAdder();
        private final LongAdder wrong = new LongAdder();
        private volatile boolean stopped;

        Load(Cache<Integer, Long> stock, int entries) {
            this.stock = stock;
            this.acknowledged = new AtomicLongArray(entries);
        }

        /** Makes one call, and returns whether to continue. */
        boolean call() {
            if (stopped) {
                return false;
            }
            int key = ThreadLocalRandom.current().nextInt(acknowledged.length());
            long known = acknowledged.get(key);
            try {
                if (ThreadLocalRandom.current().nextBoolean()) {
                    Long value = stock.get(key);
                    if (value == null || value < known) {
                        wrong.increment();
                    }
                } else if (stock.replace(key, known, known + 1)) {
                    acknowledged.accumulateAndGet(key, known + 1, Math::max);
                }
            } catch (CacheException e) {
                failed.increment();
            }
            return true;
        }
    }
}
