package io.concordcache.hibernate.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.store.StandingLockSimulation.Canary;
import io.concordcache.hibernate.store.StandingLockSimulation.Event;
import io.concordcache.raft.fuzz.SampleSize;
import io.concordcache.raft.fuzz.Seeds;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("slow")
class StandingLockSimulationTest {
    /** The seeds of the default tier, which must suffice to detect each canary. */
    private static final int FEWEST_SEEDS = 150;

    private final Map<Event, Integer> events = new EnumMap<>(Event.class);

    @Test
    @Tag("sampled")
    void noHitIsStaleAndHitsResume() {
        long first = Seeds.of("concord.standing.first", 1);
        long seeds = SampleSize.of("concord.standing.seeds", 10 * FEWEST_SEEDS);
        for (long seed = first; seed < first + seeds; seed++) {
            assertThat(new StandingLockSimulation(seed, Canary.NONE, events).run())
                    .as("reproduce with -Dconcord.standing.first=%d", seed)
                    .isEmpty();
        }
        System.out.println(seeds + " seeds: " + events);
        assertThat(events).containsKeys(Event.values());
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void aDisabledSafeguardIsDetected(Canary canary) {
        Optional<String> violation = LongStream.rangeClosed(1, FEWEST_SEEDS)
                .mapToObj(seed -> new StandingLockSimulation(seed, canary, events).run())
                .flatMap(Optional::stream)
                .findFirst();
        assertThat(violation).get().asString().startsWith("stale hit");
    }
}
