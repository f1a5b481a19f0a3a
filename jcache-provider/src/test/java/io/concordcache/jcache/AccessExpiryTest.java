package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.core.Role;
import io.concordcache.raft.shard.route.RoutingStore;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.cache.expiry.AccessedExpiryPolicy;
import javax.cache.expiry.TouchedExpiryPolicy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class AccessExpiryTest extends RolesFixture {
    private static final javax.cache.expiry.Duration TTL = javax.cache.expiry.Duration.THIRTY_MINUTES;
    private static final Duration FAR = Duration.ofMinutes(10);
    private static final Duration EXTENDED = Duration.ofMinutes(29);
    private static final Map<String, Integer> ENTRIES =
            IntStream.range(0, 1_000).boxed().collect(Collectors.toUnmodifiableMap(i -> "k" + i, i -> i));

    private void open(Role role) {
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
                Role.CLIENT,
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
    @EnumSource(Role.class)
    void deferredExtensionsRespectLaterWrites(Role role) {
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

    @Test
    void aReadNearTheDeadlineAwaitsItsExtension() {
        open(Role.SINGLE);
        there.put("k", 1, Duration.ofSeconds(25));
        assertThat(here.get("k")).isEqualTo(1);
        assertThat(ttl("k")).isGreaterThan(EXTENDED);
    }
}
