package io.concordcache.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class OperationMixTest {
    private static List<OperationMix.Step> steps(long seed, int count) {
        OperationMix mix = new OperationMix(seed);
        return Stream.generate(mix::next).limit(count).toList();
    }

    @Test
    void isDeterministicForASeed() {
        assertThat(steps(7, 1_000)).isEqualTo(steps(7, 1_000)).isNotEqualTo(steps(8, 1_000));
    }

    @Test
    void actionFrequenciesMatchTheirWeights() {
        int count = 100_000;
        Map<OperationMix.Action, Integer> counts = new EnumMap<>(OperationMix.Action.class);
        int weights = 0;
        for (OperationMix.Action action : OperationMix.Action.values()) {
            weights += action.weight();
        }
        for (OperationMix.Step step : steps(1, count)) {
            counts.merge(step.action(), 1, Integer::sum);
            assertThat(step.slot()).isBetween(0, step.action().group().slots() - 1);
            assertThat(step.ttlMillis()).isPositive();
        }
        for (OperationMix.Action action : OperationMix.Action.values()) {
            int expected = count * action.weight() / weights;
            assertThat(counts.getOrDefault(action, 0)).isBetween(expected * 8 / 10, expected * 12 / 10);
        }
    }
}
