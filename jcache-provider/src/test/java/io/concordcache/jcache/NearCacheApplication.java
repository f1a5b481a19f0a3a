package io.concordcache.jcache;

import io.concordcache.raft.store.MemoryBudget;
import io.concordcache.raft.store.StoreHolder;
import java.io.Serializable;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.math.BigDecimal;
import java.net.URI;
import java.time.Instant;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.IntFunction;
import javax.cache.Cache;
import javax.cache.CacheManager;

/**
 * Fills near caches in a separate JVM, for {@link NearCacheMemoryTest}. Arguments: a scenario and the URI of the store.
 */
final class NearCacheApplication {
    private static final int BATCH = 100;

    record Address(String street, String city, int zip) implements Serializable {}

    record Order(UUID id, BigDecimal total, LocalDateTime placed, Instant paid, Address address)
            implements Serializable {}

    private final CacheManager manager;
    private final MemoryBudget memory;

    private NearCacheApplication(CacheManager manager) {
        this.manager = manager;
        this.memory = manager.unwrap(StoreHolder.class).store().memory();
    }

    public static void main(String[] args) {
        try (ConcordCachingProvider provider = new ConcordCachingProvider()) {
            NearCacheApplication application =
                    new NearCacheApplication(provider.getCacheManager(URI.create(args[1]), null));
            if (args[0].equals("flood")) {
                application.flood(Integer.parseInt(args[2]));
            } else {
                application.measure();
            }
        }
    }

    private Cache<String, Object> filled(String name, int entries, IntFunction<Object> value) {
        Cache<String, Object> cache = manager.createCache(
                name,
                ConcordConfiguration.builder(String.class, Object.class)
                        .maxEntries(10_000)
                        .build());
        for (int from = 0; from < entries; from += BATCH) {
            Map<String, Object> batch = new HashMap<>();
            for (int i = from; i < from + BATCH; i++) {
                batch.put("key-" + i, value.apply(i));
            }
            cache.putAll(batch);
        }
        return cache;
    }

    private static void readAll(Cache<String, Object> cache, int entries) {
        for (int i = 0; i < entries; i++) {
            var _ = cache.get("key-" + i);
        }
    }

    /** Twenty caches of 4 KB values, each written and read back. */
    private void flood(int entries) {
        for (int i = 0; i < 20; i++) {
            readAll(filled("flood-" + i, entries, n -> (1000 + n % 9000 + "").repeat(1024)), entries);
        }
        System.out.println("near " + memory.use().nearCacheBytes() + " " + memory.nearCacheLimit());
    }

    /** Prints, for each shape, the bytes that the near caches counted and the heap freed by closing them. */
    private void measure() {
        measure("warm-up", 200, i -> "value" + i);
        measure("number", 6_000, i -> 1_000L * i);
        measure("text", 4_000, i -> i + "x".repeat(200));
        measure("wide-text", 2_000, i -> i + "\u20ac".repeat(500));
        measure("bytes", 6_000, i -> new byte[500]);
        measure("compressed", 1_000, i -> i + "x".repeat(4_000));
        measure("list", 6_000, i -> new ArrayList<>(List.of("a" + i, "b" + i)));
        measure(
                "record",
                4_000,
                i -> new Order(
                        UUID.randomUUID(),
                        BigDecimal.valueOf(100L + i, 2),
                        LocalDateTime.of(2026, 1, 1, 1, 1, 1),
                        Instant.ofEpochSecond(i),
                        new Address("Main Street " + i, "Springfield", i)));
    }

    private void measure(String shape, int entries, IntFunction<Object> value) {
        readAll(filled(shape, entries, value), entries);
        long counted = memory.use().nearCacheBytes();
        long before = liveBytesWithoutBuffers();
        manager.getCache(shape, String.class, Object.class).close(); // no variable keeps its empty tables
        long freed = before - liveBytesWithoutBuffers();
        System.out.println("shape " + shape + " " + counted + " " + freed + " "
                + memory.use().nearCacheBytes());
    }

    /** Excludes the log, which a background thread may purge between two measurements. Repeats while such threads change the heap. */
    private long liveBytesWithoutBuffers() {
        while (true) {
            long buffers = memory.use().bufferBytes();
            long live = liveBytes();
            if (Math.abs(liveBytes() - live) < 16 << 10 && memory.use().bufferBytes() == buffers) {
                return live - buffers;
            }
        }
    }

    private static long liveBytes() {
        System.gc();
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .map(MemoryPoolMXBean::getCollectionUsage)
                .filter(Objects::nonNull)
                .mapToLong(MemoryUsage::getUsed)
                .sum();
    }
}
