package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Eviction sees near-cache hits, wherever they happen. */
@Tag("slow")
@Timeout(180)
class ClientHitsTest extends RolesFixture {
    private static final int HOT_KEYS = 20;
    private static final int ROUNDS = 120;

    /** The other keys are written in three consecutive rounds, which outweighs a hot key whose reads are not seen. */
    @ParameterizedTest
    @EnumSource(Role.class)
    void hotKeysSurviveAStreamOfOthers(Role role) {
        open(role, JCacheFixture.types().maxEntries(100));
        int lateMisses = 0;
        for (int round = 0; round < ROUNDS; round++) {
            for (int read = 0; read < 4 * HOT_KEYS; read++) {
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
            assertThat(here.get("absent")).isNull();
            there.putAll(others);
        }
        // One delayed report can cost each hot key a miss. Without reports, there are typically over 200.
        assertThat(lateMisses).isLessThan(3 * HOT_KEYS);
    }
}
