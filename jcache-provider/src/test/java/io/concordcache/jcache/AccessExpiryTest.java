package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.member.BasicRoles;
import io.concordcache.raft.member.StoreRole;
import io.concordcache.raft.shard.route.RoutingStore;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.cache.Cache;
import javax.cache.configuration.FactoryBuilder.SingletonFactory;
import javax.cache.expiry.AccessedExpiryPolicy;
import javax.cache.expiry.TouchedExpiryPolicy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class AccessExpiryTest extends RolesFixture {
    private static final javax.cache.expiry.Duration TTL = javax.cache.expiry.Duration.THIRTY_MINUTES;
    private static final Duration FAR = Duration.ofMinutes(10);
    private static final Duration EXTENDED = Duration.ofMinutes(29);
    private static final Map<String, Integer> ENTRIES =
            IntStream.range(0, 1_000).boxed().collect(Collectors.toUnmodifiableMap(i -> "k" + i, i -> i));

    private void open(StoreRole role) {
        open(role, JCacheFixture.types().expiry(AccessedExpiryPolicy.factoryOf(TTL)));
    }

    private Duration ttl(String key) {
        return there.remainingTtl(key).orElseThrow();
    }

    private void awaitExtended(String key) {
        await().untilAsserted(() -> assertThat(ttl(key)).isBetween(EXTENDED, Duration.ofMinutes(31)));
    }

    /** Omits lease renewals and hit reports, whose number depends on the time taken. */
    private long requests() {
        RoutingStore store = (RoutingStore)
                here.getCacheManager().unwrap(ConcordCacheManager.class).store();
        return ((ClientStore) store.home())
                .counters().requests().entrySet().stream()
                        .filter(count -> !count.getKey().matches(".*Lease|AccessSample"))
                        .mapToLong(Map.Entry::getValue)
                        .sum();
    }

    private long requestsOf(Runnable reads) {
        long before = requests();
        reads.run();
        return requests() - before;
    }

    private void getEach() {
        ENTRIES.forEach((key, value) -> assertThat(here.get(key)).isEqualTo(value));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void warmReadsStayLocalWhileTheirEntriesAreExtended(boolean isTouched) {
        open(
                StoreRole.CLIENT,
                JCacheFixture.types()
                        .expiry(isTouched ? TouchedExpiryPolicy.factoryOf(TTL) : AccessedExpiryPolicy.factoryOf(TTL)));
        there.putAll(ENTRIES);
        there.put("k0", 0, FAR);
        await().until(() -> requestsOf(() -> ENTRIES.keySet().forEach(here::containsKey)) == 0);

        assertThat(requestsOf(() -> {
                    getEach();
                    awaitExtended("k0");
                }))
                .isLessThanOrEqualTo(10);
        assertThat(there.getAll(ENTRIES.keySet())).isEqualTo(ENTRIES);
        there.close(); // sends the extensions of another node
        assertThat(requestsOf(this::getEach)).isLessThanOrEqualTo(10);
        assertThat(requestsOf(() -> ENTRIES.forEach((key, value) -> here.get("k0"))))
                .isLessThanOrEqualTo(10);
        assertThat(requestsOf(() -> here.getAll(ENTRIES.keySet()))).isLessThanOrEqualTo(10);
    }

    @ParameterizedTest
    @BasicRoles
    void deferredExtensionsRespectLaterWrites(StoreRole role) {
        open(role);
        for (String key : new String[] {"read", "updated", "touched", "put", "shortened", "lengthened"}) {
            there.put(key, 1, FAR);
            assertThat(here.get(key)).isEqualTo(1);
        }
        there.put("updated", 2);
        here.touch("touched", FAR.multipliedBy(2));
        here.put("put", 2, FAR.multipliedBy(2));
        there.put("shortened", 2, FAR.dividedBy(2));
        there.touch("lengthened", Duration.ofHours(2));
        assertThat(here.remainingTtl("read").orElseThrow()).isGreaterThan(EXTENDED);
        here.close();

        awaitExtended("read");
        awaitExtended("updated");
        assertThat(ttl("touched")).isLessThan(EXTENDED);
        assertThat(ttl("put")).isLessThan(EXTENDED);
        assertThat(ttl("shortened")).isLessThan(FAR);
        assertThat(ttl("lengthened")).isGreaterThan(Duration.ofHours(1));
    }

    @ParameterizedTest
    @BasicRoles
    void aDeferredExtensionDoesNotSurviveARemoval(StoreRole role) {
        open(role);
        for (Runnable removal : List.<Runnable>of(() -> there.remove("k"), there::clear)) {
            there.put("k", 1, FAR);
            assertThat(here.get("k")).isEqualTo(1);
            removal.run();
            there.put("k", 2, FAR.multipliedBy(2));
            assertThat(here.remainingTtl("k").orElseThrow()).isLessThan(EXTENDED);
        }
        here.close();
        assertThat(ttl("k")).isLessThan(EXTENDED);
    }

    /** Reads an entry, and exits without closing its cache. */
    public static final class ExitingReader {
        private ExitingReader() {}

        public static void main(String[] arguments) {
            Cache<String, Integer> cache = new ConcordCachingProvider()
                    .getCacheManager(URI.create(arguments[0]), null)
                    .getCache(arguments[1], String.class, Integer.class);
            IntStream.range(0, 20).forEach(i -> cache.put("other", i)); // until it knows the feature level
            System.exit(cache.get("k"));
        }
    }

    @Test
    void aDeferredExtensionIsSentAtExit() throws Exception {
        open(StoreRole.CLIENT);
        there.put("k", 0, FAR);
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        ExitingReader.class.getName(),
                        here.getCacheManager().getURI().toString().replace("=2s", "=20s"),
                        here.getName())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            assertThat(process.waitFor(50, TimeUnit.SECONDS)).isTrue();
            assertThat(process.exitValue()).isZero();
        } finally {
            process.destroyForcibly();
        }
        awaitExtended("k");
    }

    private void assertWrittenTogether() {
        assertThat(there.getVersioned("a").orElseThrow().version())
                .isEqualTo(there.getVersioned("b").orElseThrow().version())
                .isEqualTo(there.getVersioned("c").orElseThrow().version());
    }

    @ParameterizedTest
    @BasicRoles
    void aCustomPolicyFollowsEntriesThatComeAndGoDuringPutAll(StoreRole role) {
        CustomExpiryPolicy policy = new CustomExpiryPolicy();
        open(role, JCacheFixture.types().expiry(new SingletonFactory<>(policy)));
        there.put("a", 0, FAR);
        policy.beforeWrite.set(() -> {
            there.remove("a");
            there.put("b", 0, FAR);
        });
        here.putAll(Map.of("a", 1, "b", 1, "c", 1));
        awaitExtended("a");
        assertThat(ttl("b")).isLessThan(EXTENDED);
        assertWrittenTogether();
    }

    @ParameterizedTest
    @BasicRoles
    void theCorrectionAfterPutAllKeepsTheTtlOfALaterWrite(StoreRole role) {
        CustomExpiryPolicy policy = new CustomExpiryPolicy();
        open(role, JCacheFixture.types().expiry(new SingletonFactory<>(policy)));
        Map<String, Runnable> writes = Map.of(
                "put", () -> there.put("put", 2, FAR),
                "touched", () -> there.touch("touched", FAR),
                "recreated", () -> there.put("recreated", there.getAndRemove("recreated"), FAR),
                "updated", () -> there.put("updated", 2));
        writes.forEach((key, write) -> {
            there.put(key, 0, FAR);
            policy.beforeWrite.set(() -> {
                there.remove(key);
                policy.beforeWrite.set(write); // runs between the batch and its correction
            });
            here.putAll(Map.of(key, 1));
        });
        awaitExtended("updated");
        for (String key : List.of("recreated", "put", "touched")) {
            assertThat(ttl(key)).as(key).isBetween(FAR.minusMinutes(1), FAR.plusMinutes(1));
        }
    }

    private void openWritingThrough(StoreRole role) {
        open(
                role,
                JCacheFixture.types()
                        .expiry(new SingletonFactory<>(new CustomExpiryPolicy()))
                        .writeThrough(new SingletonFactory<>(database)));
    }

    @ParameterizedTest
    @BasicRoles
    void putAllIsAtomicIfAnEntryExpiresDuringItsWriter(StoreRole role) {
        openWritingThrough(role);
        there.put("b", 0);
        there.put("a", 0, Duration.ofMillis(300));
        long end = System.currentTimeMillis() + 350;
        database.afterWrite.set(() -> await().until(() -> System.currentTimeMillis() > end));
        here.putAll(Map.of("a", 1, "b", 1, "c", 1));
        awaitExtended("a");
        assertWrittenTogether();
    }

    @ParameterizedTest
    @BasicRoles
    void aCustomPolicyExtendsALockedEntry(StoreRole role) {
        openWritingThrough(role);
        there.put("k", 0, FAR);
        there.invoke("k", (entry, arguments) -> {
            assertThat(here.get("k")).isZero();
            here.close();
            awaitExtended("k");
            return null;
        });
    }

    @Test
    void aReadNearTheDeadlineAwaitsItsExtension() {
        open(StoreRole.SINGLE_NODE);
        there.put("k", 1, Duration.ofSeconds(25));
        assertThat(here.get("k")).isEqualTo(1);
        assertThat(ttl("k")).isGreaterThan(EXTENDED);
    }
}
