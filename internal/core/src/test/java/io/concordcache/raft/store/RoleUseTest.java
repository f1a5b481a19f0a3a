package io.concordcache.raft.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.store.metrics.MissReason;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RoleUseTest {
    private static RoleUse use(long hits, Map<String, Long> misses) {
        return new RoleUse("cache", "role", hits, misses, 0, 0);
    }

    @ParameterizedTest
    @CsvSource({
        "199, absent, 1, false",
        "0, absent, 100000, false",
        "0, of-a-later-release, 100000, false",
        "0, evicted, 19, false",
        "180, evicted, 20, true",
        "181, evicted, 20, false",
        "500, outdated, 500, false",
        "200, outdated, 800, true",
        "5, bypassed-auto-filter, 1, false",
        "0, bypassed-auto-filter, 1, true",
        "9223372036854775807, evicted, 9223372036854775807, true"
    })
    void aRemedyNeedsACauseAndASubstantialLoss(long hits, String reason, long misses, boolean hasRemedy) {
        assertThat(use(hits, Map.of(reason, misses)).remedy().isPresent()).isEqualTo(hasRemedy);
    }

    @Test
    void theMostFrequentCauseGetsTheRemedy() {
        assertThat(use(0, Map.of("absent", 100L, "evicted", 30L, "expired", 40L))
                        .remedy())
                .contains(MissReason.EXPIRED.remedy());
    }

    @Test
    void rolesAreOrderedByTheirLoss() {
        List<RoleUse> ordered = List.of(
                new RoleUse("cache", "role", 1, Map.of(), 1, 1),
                use(0, Map.of("evicted", 50L)),
                use(0, Map.of("expired", 30L)),
                use(0, Map.of("absent", 500L)),
                use(900, Map.of("evicted", 1L)),
                use(1, Map.of()),
                use(0, Map.of()));
        List<RoleUse> reversed = new ArrayList<>(ordered);
        Collections.reverse(reversed);
        assertThat(reversed.stream().sorted(RoleUses.BY_LOSS)).containsExactlyElementsOf(ordered);
    }

    @Test
    void aLargerRegionIsNotAdvisedForResultsThatWouldBeOutdated() {
        assertThat(use(5, Map.of("evicted", 100L, "outdated", 50L)).remedy()).isEmpty();
        assertThat(use(0, Map.of("absent", 25L, "outdated", 75L)).remedy()).contains(MissReason.OUTDATED.remedy());
    }
}
