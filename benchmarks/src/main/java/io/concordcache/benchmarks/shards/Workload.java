package io.concordcache.benchmarks.shards;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import javax.cache.Cache;

/** The keys, values and client threads of the shard benchmarks. Keys are sequential ids, and values JSON documents of about 1 KB. */
final class Workload {
    static final int BATCH = 250;

    private static final int PUT_KEYS = 10_000;
    private static final int ORDERS = 12;
    private static final List<String> VALUES =
            IntStream.range(0, 1021).mapToObj(Workload::document).toList();

    private Workload() {}

    static String key(int number) {
        return "customer:" + (10_000_000 + number) + ":orders";
    }

    static String value(int number) {
        return VALUES.get(number % VALUES.size());
    }

    private static String document(int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<String> orders = new ArrayList<>();
        for (int i = 0; i < ORDERS; i++) {
            orders.add("{\"id\":\"%016x\",\"sku\":\"SKU-%06d\",\"cents\":%d,\"status\":\"DELIVERED\"}"
                    .formatted(random.nextLong(), random.nextInt(1_000_000), random.nextInt(10_000, 100_000)));
        }
        return "{\"orders\":[" + String.join(",", orders) + "]}";
    }

    /** Returns the entries from {@code first}, inclusive, to {@code end}, exclusive. */
    static Map<String, String> entries(int first, int end) {
        Map<String, String> entries = new HashMap<>();
        for (int i = first; i < end; i++) {
            entries.put(key(i), value(i));
        }
        return entries;
    }

    static void fill(Cache<String, String> cache, int entries) {
        for (int first = 0; first < entries; first += BATCH) {
            cache.putAll(entries(first, Math.min(entries, first + BATCH)));
        }
    }

    /** Puts random keys for a time, and returns the number of puts. */
    static long putFor(Cache<String, String> cache, int threads, double seconds) {
        long began = System.nanoTime();
        return putWhile(cache, threads, count -> count == 0 || System.nanoTime() - began < seconds * 1e9);
    }

    /** Puts random keys while the test accepts the number of earlier attempts, and returns the number of puts. */
    static long putWhile(Cache<String, String> cache, int threads, LongPredicate test) {
        AtomicLong attempts = new AtomicLong();
        start(threads, thread -> {
                    ThreadLocalRandom random = ThreadLocalRandom.current();
                    while (test.test(attempts.getAndIncrement())) {
                        cache.put(key(random.nextInt(PUT_KEYS)), value(random.nextInt(VALUES.size())));
                    }
                })
                .join();
        return attempts.get() - threads;
    }

    /** Starts threads that pass their number to the task. */
    static CompletableFuture<Void> start(int threads, IntConsumer task) {
        return CompletableFuture.allOf(IntStream.range(0, threads)
                .mapToObj(thread -> CompletableFuture.runAsync(
                        () -> task.accept(thread), run -> new Thread(run, "load-" + thread).start()))
                .toArray(CompletableFuture<?>[]::new));
    }
}
