package io.concordcache.raft.ratis.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class FollowerLagTest {

    private final FollowerLag lag = new FollowerLag(100);
    private long index;
    private long now;

    private long delayAfter(int entries, long each) {
        for (int i = 0; i < entries; i++) {
            index++;
            lag.observe(index, index - 1, now);
            now += each;
            lag.observe(index, index, now);
        }
        return lag.delayNanos(now);
    }

    @Test
    void occasionalPausesAreTolerated() {
        for (int i = 0; i < 10; i++) {
            assertThat(delayAfter(2, 5000)).isZero();
            assertThat(delayAfter(1, 100)).isZero();
        }
    }

    @Test
    void aFollowerIsSlowUntilItKeepsUpPersistently() {
        assertThat(delayAfter(5, 200)).isEqualTo(200);
        assertThat(delayAfter(4, 1)).isEqualTo(200);
        assertThat(delayAfter(1, 1)).isZero();
    }

    @Test
    void aFollowerThatCompletesTheQuorumIsNeverSlow() {
        for (int i = 0; i < 10; i++) {
            lag.observe(i, i, i * 5000L);
        }
        assertThat(lag.delayNanos(50_000)).isZero();
    }

    @Test
    void theVerdictExpiresWithoutWrites() {
        assertThat(delayAfter(5, 200)).isPositive();
        assertThat(lag.delayNanos(now + TimeUnit.MINUTES.toNanos(1))).isZero();
    }
}
