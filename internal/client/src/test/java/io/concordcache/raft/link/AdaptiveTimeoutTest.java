package io.concordcache.raft.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class AdaptiveTimeoutTest {
    private static final long WORK = TimeUnit.MILLISECONDS.toNanos(1500);
    private static final int LARGE = 3 << 20;

    private final AdaptiveTimeout patience = new AdaptiveTimeout(WORK);

    /** Returns how many attempts a message needs until the timeout covers its transfer time. */
    private int attempts(long bytes, long takesMillis) {
        int attempts = 1;
        for (; patience.nanos(bytes) < TimeUnit.MILLISECONDS.toNanos(takesMillis); attempts++) {
            assertThat(attempts).isLessThan(10);
            patience.onTimeout(bytes);
        }
        return attempts;
    }

    @Test
    void smallMessagesDoNotExtendTheTimeout() {
        assertThat(patience.nanos(1000)).isEqualTo(WORK);
        patience.onTimeout(1000);
        assertThat(patience.networkNanos(LARGE)).isLessThan(TimeUnit.MILLISECONDS.toNanos(2600));
    }

    @Test
    void aLargeMessageSucceedsOnASlowNetwork() {
        assertThat(attempts(LARGE, 3000)).isEqualTo(1); // 10 Mbit/s
        assertThat(attempts(LARGE, 5000)).isEqualTo(2); // 5 Mbit/s
        assertThat(attempts(LARGE, 25_000)).isLessThan(5); // 1 Mbit/s
    }

    @Test
    void theEstimateRecoversWithTheNetwork() {
        long before = patience.nanos(LARGE);
        for (int i = 0; i < 10; i++) {
            patience.onTimeout(LARGE);
        }
        assertThat(patience.networkNanos(LARGE))
                .isEqualTo(TimeUnit.MILLISECONDS.toNanos(LARGE / AdaptiveTimeout.SLOWEST));
        for (int i = 0; i < 10; i++) {
            patience.onResponse(LARGE, 1000);
        }
        assertThat(patience.nanos(LARGE)).isEqualTo(before);
    }

    @Test
    void aResponseJustWithinTheTimeoutKeepsTheEstimate() {
        patience.onTimeout(LARGE);
        long now = patience.nanos(LARGE);
        patience.onResponse(LARGE, now - 1);
        assertThat(patience.nanos(LARGE)).isEqualTo(now);
    }
}
