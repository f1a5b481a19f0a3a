package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.member.BasicRoles;
import io.concordcache.raft.member.StoreRole;
import java.net.URI;
import java.time.Duration;
import java.util.Set;
import java.util.function.Supplier;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.expiry.CreatedExpiryPolicy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

@Tag("slow")
class RefreshAheadTest extends RolesFixture {
    private static final Duration AGE = Duration.ofMillis(50);

    /** Hits the key on both nodes until a refresh has read the row, and blocks that refresh. */
    private Gate refreshIsHeldUp(Supplier<Integer> hit) {
        assertThat(hit.get()).isEqualTo(1);
        Gate gate = new Gate();
        database.rows.put("k", 2);
        database.afterRead.set(gate);
        await().pollInterval(Duration.ofMillis(5)).until(() -> hit.get() == 1 && database.reads.get() > 1);
        return gate;
    }

    private long onBoth(java.util.function.ToLongFunction<LoadStatistics> count) {
        return count.applyAsLong(here.loadStatistics()) + count.applyAsLong(there.loadStatistics());
    }

    @ParameterizedTest
    @BasicRoles
    void hitsReturnAtOnceWhileOneNodeReloads(StoreRole role) {
        open(role, readThrough().refreshAfter(AGE));
        Gate gate = refreshIsHeldUp(() -> here.get("k"));
        await().during(AGE.multipliedBy(3))
                .pollInterval(Duration.ofMillis(5))
                .until(() ->
                        here.get("k") == 1 && there.getAll(Set.of("k")).get("k") == 1 && database.reads.get() == 2);
        gate.release();

        await().until(() -> onBoth(LoadStatistics::refreshes) >= 1);
        assertThat(cached("k")).isEqualTo(2);
    }

    @ParameterizedTest
    @BasicRoles
    void aRefreshResurrectsNoRemovedKey(StoreRole role) {
        open(role, JCacheFixture.types().refreshAfter(AGE));
        Gate gate = refreshIsHeldUp(() -> here.get("k", database::load));
        there.remove("k");
        gate.release();

        await().until(() -> onBoth(LoadStatistics::refused) == 1);
        assertThat(cached("k")).isNull();
    }

    @ParameterizedTest
    @BasicRoles
    void aFailureKeepsTheValueAndALaterHitRetries(StoreRole role) {
        open(role, readThrough().refreshAfter(AGE));
        here.put("k", 0);
        database.afterRead.set(() -> {
            database.afterRead.set(
                    () -> assertThat(here.loadStatistics().refreshFailures()).isOne());
            throw new IllegalStateException("the database is down");
        });

        await().pollInterval(Duration.ofMillis(5)).until(() -> here.get("k") == 1);
        assertThat(here.loadStatistics().refreshFailures()).isOne();
    }

    @Test
    void aRefreshRestartsTheTtlAndADeletedRowRemovesTheEntry() {
        open(
                StoreRole.SINGLE_NODE,
                readThrough()
                        .refreshAfter(AGE)
                        .expiry(CreatedExpiryPolicy.factoryOf(javax.cache.expiry.Duration.ONE_HOUR)));
        here.put("k", 0, Duration.ofMinutes(1));
        await().pollInterval(Duration.ofMillis(5)).until(() -> here.get("k") == 1);
        assertThat(here.remainingTtl("k").orElseThrow()).isGreaterThan(Duration.ofMinutes(50));

        database.rows.remove("k");
        await().pollInterval(Duration.ofMillis(5)).until(() -> here.get("k") == null);
    }

    @Test
    void theSettingAppliesAndAYoungEntryIsLeftAlone() {
        try (ConcordCachingProvider provider = new ConcordCachingProvider()) {
            CacheManager manager = provider.getCacheManager(
                    URI.create("concord:local?caches.fast.refresh-after=10ms&caches.default.refresh-after=1h"), null);
            Cache<String, Integer> fast =
                    manager.createCache("fast", readThrough().build());
            Cache<String, Integer> slow =
                    manager.createCache("slow", readThrough().build());
            slow.put("k", 0);
            fast.put("k", 0);

            await().pollInterval(Duration.ofMillis(5)).until(() -> slow.get("k") == 0 && fast.get("k") == 1);
        }
    }
}
