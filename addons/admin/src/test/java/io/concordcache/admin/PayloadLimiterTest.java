package io.concordcache.admin;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class PayloadLimiterTest {
    private static final int MB = 1 << 20;

    private final PayloadLimiter limiter = new PayloadLimiter(2L * MB * PayloadLimiter.COPIES, Duration.ofMillis(1));

    @Test
    void largeRequestsShareTheLimitAndSmallOnesNeverWait() {
        try (var first = limiter.open();
                var second = limiter.open();
                var third = limiter.open()) {
            first.require(MB);
            second.require(MB);
            third.require(1_000);
            assertThatThrownBy(() -> third.require(MB)).hasMessageContaining("retry later");
        }
    }

    @Test
    void anOversizedRequestRunsAloneAndReleasesAllPermits() {
        try (var other = limiter.open()) {
            try (var huge = limiter.open()) {
                huge.require(MB);
                huge.require(100L * MB);
                assertThatThrownBy(() -> other.require(MB)).isInstanceOf(ProblemException.class);
            }
            other.require(2L * MB);
        }
    }
}
