package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.cluster.Jvm;
import io.concordcache.raft.member.BasicRoles;
import io.concordcache.raft.member.FreePorts;
import io.concordcache.raft.member.StoreRole;
import io.concordcache.raft.store.MemoryBudget;
import io.concordcache.raft.store.StoreHolder;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.cache.Cache;
import javax.cache.CacheManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The near caches of a store stay within its memory budget, and account for their heap use. */
@Tag("slow")
@Timeout(600)
class NearCacheMemoryTest {
    private static final String VALUE = "x".repeat(32 << 10);

    /** A client empties its near caches when its lease expires, which by default takes a pause of under a second. */
    private static final String LONG_LEASE = "&read-lease=10m";

    private final ConcordCachingProvider provider = new ConcordCachingProvider();

    @TempDir
    Path directory;

    @AfterEach
    void close() {
        provider.close();
    }

    /** Starts a cluster of one member, and returns the URI for its clients. */
    private String server(String settings) throws IOException {
        List<String> address = FreePorts.addresses(1);
        var _ = RolesFixture.startMembers(provider, address, settings);
        return "concord://" + address.get(0) + "?operation-timeout=30s" + settings;
    }

    private CacheManager open(StoreRole role, String settings) throws IOException {
        return switch (role) {
            case SINGLE_NODE -> provider.getCacheManager(URI.create("concord:local?" + settings), null);
            case MEMBER ->
                RolesFixture.startMembers(provider, FreePorts.addresses(3), "&" + settings)
                        .get(0);
            case CLIENT -> provider.getCacheManager(URI.create(server(LONG_LEASE) + "&" + settings), null);
            default -> throw new IllegalArgumentException("unsupported role " + role);
        };
    }

    private static Cache<Integer, String> filled(CacheManager manager, String name, int entries) {
        Cache<Integer, String> cache = manager.createCache(
                name, ConcordConfiguration.builder(Integer.class, String.class).build());
        for (int key = 0; key < entries; key++) {
            cache.put(key, VALUE);
        }
        return cache;
    }

    private static void readAll(Cache<Integer, String> cache, int entries) {
        for (int key = 0; key < entries; key++) {
            assertThat(cache.get(key)).isEqualTo(VALUE);
        }
    }

    private static MemoryBudget memory(CacheManager manager) {
        return manager.unwrap(StoreHolder.class).store().memory();
    }

    /** A background thread purges the log. While it lags, the log takes its bytes from the near caches. */
    private static void awaitLogPurge(MemoryBudget memory) {
        await().pollInterval(Duration.ofMillis(1)).until(() -> memory.use().bufferBytes() <= memory.bufferLimit());
    }

    /** Compressed values are small in the replica but large in a near cache. */
    @ParameterizedTest
    @BasicRoles
    void nearCachesShareTheLimitAndClosingFreesThem(StoreRole role) throws IOException {
        CacheManager manager = open(role, "memory.max=4MB&caches.default.compression=lz4");
        MemoryBudget memory = memory(manager);
        List<Cache<Integer, String>> caches = List.of(filled(manager, "a", 100), filled(manager, "b", 100));

        caches.forEach(cache -> readAll(cache, 100));

        assertThat(memory.use().nearCacheBytes()).isBetween(memory.nearCacheLimit() * 3 / 4, memory.nearCacheLimit());
        caches.forEach(Cache::close);
        assertThat(memory.use().nearCacheBytes()).isZero();
    }

    @Test
    void anIdleNearCacheShrinksAsTheDataGrows() throws IOException {
        CacheManager manager = open(StoreRole.SINGLE_NODE, "memory.max=4MB&caches.idle.compression=lz4");
        MemoryBudget memory = memory(manager);
        readAll(filled(manager, "idle", 100), 100);
        assertThat(memory.use().nearCacheBytes()).isGreaterThan(3 << 20);

        Cache<Integer, String> growing = filled(manager, "growing", 0);
        for (int key = 0; key < 80; key++) {
            growing.put(key, VALUE);
            awaitLogPurge(memory);
        }

        assertThat(memory.use().nearCacheBytes())
                .isBetween(1L, memory.nearCacheLimit())
                .isLessThan(3 << 19);
    }

    private List<String> run(String heap, String... arguments) throws IOException, InterruptedException {
        List<String> command = Jvm.command(
                heap,
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:MarkSweepDeadRatio=0",
                "-cp",
                System.getProperty("java.class.path"),
                NearCacheApplication.class.getName());
        command.addAll(List.of(arguments));
        Path output = directory.resolve("output");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(9, TimeUnit.MINUTES)).isTrue();
            assertThat(process.exitValue()).as(Files.readString(output)).isZero();
            return Files.readAllLines(output);
        } finally {
            process.destroyForcibly();
        }
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theCountIsWithin15PercentOfTheHeap(boolean isClient) throws Exception {
        String uri = (isClient ? server(LONG_LEASE) + "&" : "concord:local?") + "caches.compressed.compression=lz4";

        List<String[]> shapes = run("-Xmx256m", "measure", uri).stream()
                .filter(line -> line.startsWith("shape ") && !line.contains("warm-up"))
                .peek(System.out::println)
                .map(line -> line.split(" "))
                .toList();

        assertThat(shapes).hasSize(7).allSatisfy(shape -> {
            assertThat(Long.parseLong(shape[2])).as(shape[1]).isCloseTo(Long.parseLong(shape[3]), withinPercentage(15));
            assertThat(shape[4]).as("counted after closing").isEqualTo("0");
        });
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void twentyCachesOfLargeValuesDoNotExhaustASmallHeap(boolean isClient) throws Exception {
        List<String> output = isClient
                ? run("-Xmx128m", "flood", server(""), "10000")
                : run("-Xmx256m", "flood", "concord:local", "10000");

        assertThat(output).anyMatch(line -> line.startsWith("near "));
    }
}
