package io.concordcache.raft.ratis.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ElectionTimeoutTest {
    @ParameterizedTest
    @CsvSource({
        "0, 5, 500",
        "1000000, 5, 500",
        "2000000, 5, 1000",
        "10000000, 5, 2000",
        "10000000, 30, 3000",
        "10000000, 1, 500",
        "10000000, 31536000000, 3000"
    })
    void itGrowsWithTheEntriesWithinTheOperationTimeout(long entries, long operationSeconds, int millis) {
        ElectionTimeout timeout = new ElectionTimeout(null, Duration.ofSeconds(operationSeconds), () -> entries);

        assertThat(timeout.minRpcTimeoutMs()).isEqualTo(millis);
        assertThat(timeout.minRpcTimeout().toLong(TimeUnit.MILLISECONDS)).isEqualTo(millis);
        assertThat(timeout.maxRpcTimeoutMs()).isEqualTo(millis + 400);
    }

    /** Ratis draws a random timeout from two separate calls. */
    @Test
    void theMaximumStaysAboveAMinimumThatWasReadBeforeAClear() {
        AtomicLong entries = new AtomicLong(4_000_000);
        ElectionTimeout timeout = new ElectionTimeout(null, Duration.ofSeconds(5), entries::get);
        int min = timeout.minRpcTimeoutMs();

        entries.set(0);

        assertThat(timeout.maxRpcTimeoutMs()).isGreaterThan(min);
    }
}
