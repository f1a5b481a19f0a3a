package io.concordcache.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;

class ThroughputTrendTest {
    private static ThroughputTrend of(double... rates) {
        ThroughputTrend trend = new ThroughputTrend(6);
        DoubleStream.of(rates).forEach(trend::add);
        return trend;
    }

    @Test
    void continuesWhileThroughputRisesOrFalls() {
        assertThat(of(400, 400, 400).isOver()).isFalse();
        assertThat(of(400, 415, 430, 445).isOver()).isFalse();
        assertThat(of(445, 430, 415, 400).isOver()).isFalse();
    }

    @Test
    void settlesDespiteNoiseInSingleIntervals() {
        assertThat(of(400, 680, 620, 690, 630))
                .matches(ThroughputTrend::isSettled)
                .matches(ThroughputTrend::isOver);
    }

    @Test
    void endsUnsettledAtItsLimit() {
        ThroughputTrend rising = of(100, 200, 300, 400, 500, 600);

        assertThat(rising.isOver()).isTrue();
        assertThat(rising.isSettled()).isFalse();
    }

    @Test
    void aShopThatServesNothingHasNotSettled() {
        assertThat(of(0, 0, 0, 0).isSettled()).isFalse();
    }
}
