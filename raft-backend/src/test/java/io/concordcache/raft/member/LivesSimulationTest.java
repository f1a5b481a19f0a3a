package io.concordcache.raft.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.fuzz.SampleSize;
import io.concordcache.raft.member.LivesSimulation.Broken;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("sampled")
class LivesSimulationTest {
    private static final long SEEDS = SampleSize.of("concord.lives.seeds", 3_000);
    private static final long FIRST = Long.getLong("concord.lives.first", 0);

    @Test
    void oneClusterAtATimeAndNothingLostWithoutNeed() {
        long begunAnew = 0;
        for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
            LivesSimulation simulation = new LivesSimulation(seed, Broken.NOTHING);
            assertThat(simulation.run()).as("seed %d", seed).isNull();
            begunAnew += simulation.clusters() > 1 ? 1 : 0;
        }
        assertThat(begunAnew).as("runs in which a cluster began anew").isGreaterThanOrEqualTo(SEEDS / 20);
    }

    /** What it rests on: without that two clusters answer. */
    @ParameterizedTest
    @EnumSource(value = Broken.class, names = "NOTHING", mode = EnumSource.Mode.EXCLUDE)
    void aBrokenPromiseIsSeen(Broken broken) {
        assertThat(LongStream.range(0, 3_000)
                        .mapToObj(seed -> new LivesSimulation(seed, broken).run())
                        .anyMatch(wrong -> wrong != null))
                .isTrue();
    }
}
