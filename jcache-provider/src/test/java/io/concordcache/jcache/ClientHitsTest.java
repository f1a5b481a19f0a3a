package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.member.BasicRoles;
import io.concordcache.raft.member.StoreRole;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.StoreHolder;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;

/** Eviction sees near-cache hits, wherever they happen. */
@Tag("slow")
@Timeout(180)
class ClientHitsTest extends RolesFixture {
    private static final int HOT_KEYS = 20;
    private static final int ROUNDS = 120;
    private static final int MAX_ENTRIES = 100;
    private static final int READS_PER_KEY = 4;

    /** A follower reports after 10 ms instead of 100 once it has 256 reads. */
    private static final int READS_PER_KEY_ON_MEMBER = 13;

    @ParameterizedTest
    @BasicRoles
    void hotKeysSurviveAStreamOfOthers(StoreRole role) {
        open(role, JCacheFixture.types().maxEntries(MAX_ENTRIES));

        assertThat(lateMisses(role == StoreRole.MEMBER ? READS_PER_KEY_ON_MEMBER : READS_PER_KEY))
                .isLessThan(HOT_KEYS);
    }

    @Test
    void canaryWithoutReportsHotKeysAreEvicted() {
        open(StoreRole.CLIENT, JCacheFixture.types().maxEntries(MAX_ENTRIES));
        HitReports.suppress(storeOf(here));

        assertThat(lateMisses(READS_PER_KEY)).isGreaterThanOrEqualTo(HOT_KEYS);
    }

    /** The near cache remembers an absent key, so no read misses, and each round waits for a renewal. */
    @Test
    void leaseRenewalsAloneKeepHotKeys() {
        open(StoreRole.CLIENT, JCacheFixture.types().maxEntries(MAX_ENTRIES));

        assertThat(lateMisses(READS_PER_KEY, round -> "absent")).isLessThan(HOT_KEYS);
    }

    private static CacheStore storeOf(ConcordCache<?, ?> cache) {
        return cache.getCacheManager().unwrap(StoreHolder.class).store();
    }

    /** Each round ends with a miss, after which a client reports soon. */
    private int lateMisses(int readsPerKey) {
        return lateMisses(readsPerKey, round -> "absent" + round);
    }

    /** The other keys are written in three consecutive rounds, which outweighs a hot key whose reads are not seen. */
    private int lateMisses(int readsPerKey, IntFunction<String> absentKey) {
        CacheStore member = storeOf(there);
        long cacheId = member.cache(there.getName()).id();
        int lateMisses = 0;
        for (int round = 0; round < ROUNDS; round++) {
            for (int read = 0; read < readsPerKey * HOT_KEYS; read++) {
                String key = "hot" + read % HOT_KEYS;
                if (here.get(key) == null) {
                    here.put(key, round);
                    lateMisses += round > ROUNDS / 4 ? 1 : 0;
                }
            }
            Map<String, Integer> others = new HashMap<>();
            for (int i = 0; i < 30; i++) {
                others.put("other" + (10 * round + i), round);
            }
            assertThat(here.get(absentKey.apply(round))).isNull();
            HitReports.awaitSent(storeOf(here));
            there.putAll(others);
            await("the evictions")
                    .pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> member.size(cacheId) <= MAX_ENTRIES);
        }
        return lateMisses;
    }
}
