package io.concordcache.hibernate.verify;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.region.Suspensions;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** When hits are sampled by default, and how long a wrong one suspends its role. */
class PeriodsTest {
    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    @Test
    void aSampleNeedsBothAThousandHitsAndASecond() {
        SamplingPace pace = new SamplingPace(0);
        assertThat(pace.take(5_000, SECOND - 1)).isFalse();
        assertThat(pace.take(999, SECOND)).isFalse();
        assertThat(pace.take(1_000, SECOND)).isTrue();
        assertThat(pace.take(1_999, 9 * SECOND)).isFalse();
        assertThat(pace.take(9_000, 2 * SECOND - 1)).isFalse();
        assertThat(pace.take(2_000, 2 * SECOND)).isTrue();
    }

    @Test
    void aSuspensionDoublesUpToAnHourAndStartsAgainAfterAQuietOne() {
        AtomicLong now = new AtomicLong();
        Suspensions suspensions = new Suspensions(now::get);
        for (long seconds = 2; seconds < 10_000; seconds *= 2) {
            Duration period = suspensions.begin("product");
            assertThat(period).hasSeconds(Math.min(seconds, 3_600));
            now.addAndGet(period.toNanos() - 1);
            assertThat(suspensions.begin("product")).isNull();
            assertThat(suspensions.covers("product")).isTrue();
            assertThat(suspensions.covers("maker")).isFalse();
            now.incrementAndGet();
            assertThat(suspensions.covers("product")).isFalse();
        }
        now.addAndGet(3_601 * SECOND);
        assertThat(suspensions.begin("product")).hasSeconds(2);
    }
}
