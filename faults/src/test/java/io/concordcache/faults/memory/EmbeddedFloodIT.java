package io.concordcache.faults.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.raft.cluster.Jvm;
import io.concordcache.raft.store.MemoryBudget;
import java.io.File;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.Caching;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.expiry.CreatedExpiryPolicy;
import javax.cache.expiry.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An application with a small heap, G1 and an embedded node. */
@Tag("slow")
class EmbeddedFloodIT {
    private static final long HEAP = 256L << 20;

    @TempDir
    Path directory;

    private List<String> run(Class<?> main, String... options) throws Exception {
        List<String> command = Jvm.command(options);
        command.remove("-XX:+UseSerialGC");
        command.addAll(List.of(
                "-Xmx" + HEAP,
                "-XX:+UseG1GC",
                "-XX:+ExitOnOutOfMemoryError",
                "-cp",
                System.getProperty("java.class.path"),
                main.getName()));
        File log = directory.resolve("log").toFile();
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log)
                .start();
        try {
            assertThat(process.waitFor(5, TimeUnit.MINUTES)).isTrue();
        } finally {
            process.destroyForcibly();
        }
        List<String> lines = Files.readAllLines(log.toPath());
        assertThat(process.exitValue()).as(String.join("\n", lines)).isZero();
        return lines;
    }

    @Test
    @Tag("long")
    void itSurvivesTenTimesItsHeap() throws Exception {
        assertThat(run(Flooding.class, "-Dheaps=10")).noneMatch(line -> line.contains("OutOfMemoryError"));
    }

    @Test
    void survivesWithDefaultSettingsAndLogsEachEvictionCauseOnce() throws Exception {
        assertThat(run(Flooding.class, "-Dheaps=2"))
                .filteredOn(line -> line.contains("Cache 'flood-7' has started to evict"))
                .doesNotHaveDuplicates()
                .anyMatch(line -> line.contains("memory.max"));
    }

    @Test
    @Tag("long")
    void theCountIsWithinFifteenPercentOfTheHeap() throws Exception {
        List<String> ratios = run(
                        Measuring.class,
                        "-Dconcord.caches.default.max-entries=1000000",
                        "-Dconcord.caches.default.max-bytes=unlimited",
                        "-Dconcord.caches.unbounded.max-entries=unlimited")
                .stream()
                .filter(line -> line.startsWith("counted"))
                .toList();
        ratios.forEach(System.out::println);
        assertThat(ratios)
                .hasSize(7)
                .allSatisfy(line -> assertThat(Double.parseDouble(line.split(" ")[1]))
                        .as(line)
                        .isBetween(0.85, 1.15));
    }

    static final class Flooding {
        private Flooding() {}

        public static void main(String[] arguments) {
            try (CacheManager manager = Caching.getCachingProvider().getCacheManager()) {
                FloodWorkload flood = new FloodWorkload(manager);
                while (flood.written() < Long.getLong("heaps") * HEAP) {
                    flood.writeBatch();
                }
            }
        }
    }

    /** Prints what the budget counts for entries of several shapes, as a share of what they add to the heap. */
    static final class Measuring {
        private Measuring() {}

        public static void main(String[] arguments) {
            try (CacheManager manager = Caching.getCachingProvider().getCacheManager()) {
                measure(manager, "unbounded", 100_000, 8, Duration.ETERNAL);
                measure(manager, "unbounded", 100_000, 8, Duration.ONE_HOUR);
                measure(manager, "bounded", 100_000, 8, Duration.ETERNAL);
                measure(manager, "bounded", 30_000, 1_000, Duration.ONE_HOUR);
                measure(manager, "bounded", 2_000, 20_000, Duration.ETERNAL);
                measure(manager, "bounded", 150, 250_000, Duration.ETERNAL);
                measure(manager, "bounded", 50, 600_000, Duration.ETERNAL);
            }
        }

        private static void measure(CacheManager manager, String name, int entries, int size, Duration ttl) {
            MemoryBudget budget =
                    manager.unwrap(ConcordCacheManager.class).store().memory();
            Cache<String, byte[]> cache = manager.createCache(
                    name,
                    new MutableConfiguration<String, byte[]>()
                            .setTypes(String.class, byte[].class)
                            .setExpiryPolicyFactory(CreatedExpiryPolicy.factoryOf(ttl)));
            cache.put("first", new byte[1]);
            long heapBefore = heap();
            long countedBefore = budget.use().usedBytes();
            Map<String, byte[]> batch = new HashMap<>();
            for (int i = 1; i <= entries; i++) {
                batch.put("customer:" + i, new byte[size]);
                if (i == entries || batch.size() * (size + 100) > 100_000) {
                    cache.putAll(batch);
                    batch.clear();
                }
            }
            for (int i = 1; i <= entries; i += 4) {
                cache.get("customer:" + i);
            }
            double ratio = (double) (budget.use().usedBytes() - countedBefore) / (heap() - heapBefore);
            System.out.println("counted " + ratio + " of " + entries + " x " + size + " bytes, " + name + ", TTL "
                    + !ttl.isEternal());
            manager.destroyCache(name);
        }

        private static long heap() {
            ManagementFactory.getMemoryMXBean().gc();
            return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
        }
    }
}
