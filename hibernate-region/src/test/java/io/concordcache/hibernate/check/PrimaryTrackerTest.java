package io.concordcache.hibernate.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class PrimaryTrackerTest {
    private long nanos;
    private int changes;
    private final PrimaryTracker tracker = new PrimaryTracker(() -> changes++, () -> nanos);

    private void alternate(int times, Duration pause) {
        tracker.begin("a");
        for (int i = 0; i < times; i++) {
            nanos += pause.toNanos();
            tracker.onPrimary(i % 2 == 0 ? "b" : "a");
            tracker.onPrimary(null);
            tracker.onPrimary(i % 2 == 0 ? "b" : "a");
        }
    }

    @Test
    void eachFailoverAndFailbackIsAChange() {
        alternate(20, Duration.ofDays(1));
        assertThat(changes).isEqualTo(20);
    }

    @Test
    void aClusterOfSeveralPrimariesChangesOnlyAtFirst() {
        alternate(1_000, Duration.ofMinutes(30));
        assertThat(changes).isEqualTo(5);
    }
}
