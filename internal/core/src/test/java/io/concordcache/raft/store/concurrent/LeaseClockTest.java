package io.concordcache.raft.store.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;

class LeaseClockTest {
    private static final long MILLI = 1_000_000;

    /** Close to the overflow, which the monotonic clock may pass. */
    private long monotonic = Long.MAX_VALUE - 500 * MILLI;

    private long wallNanos = 1_800_000_000_000L * MILLI;
    private long resolutionMillis = 1;
    private long pauseNanos;
    private final LeaseClock clock = new LeaseClock(() -> monotonic, this::wallMillis);

    private long wallMillis() {
        run(pauseNanos);
        return wallNanos / MILLI / resolutionMillis * resolutionMillis;
    }

    private void run(long nanos) {
        monotonic += nanos;
        wallNanos += nanos;
    }

    private long read() {
        return clock.at(monotonic, wallMillis());
    }

    @Test
    void theTimeOfASuspensionCounts() {
        long before = read();
        wallNanos += 3_000 * MILLI;

        assertThat(read() - before).isEqualTo(3_000 * MILLI);
        run(100 * MILLI);
        assertThat(read() - before).isEqualTo(3_100 * MILLI);
    }

    @Test
    void aSuspensionCountsAfterTheWallClockWasSetBack() {
        long before = read();
        wallNanos -= 3_600_000 * MILLI;
        run(100 * MILLI);
        assertThat(read() - before).isEqualTo(100 * MILLI);

        wallNanos += 3_000 * MILLI;

        assertThat(read() - before).isEqualTo(3_100 * MILLI);
    }

    /** Otherwise leases would be shorter than their setting. */
    @Test
    void neitherACoarseWallClockNorPausesBetweenTheReadingsMakeItRunFast() {
        Random random = new Random(1);
        resolutionMillis = 16;
        long before = read();
        long began = monotonic;
        for (int i = 0; i < 100_000; i++) {
            run(random.nextInt((int) MILLI));
            pauseNanos = random.nextInt(100) == 0 ? random.nextInt((int) (50 * MILLI)) : 0;
            read();
        }
        pauseNanos = 0;

        assertThat(read() - before - (monotonic - began)).isBetween(0L, 16 * MILLI);
    }

    @Test
    void itNeverRunsSlowerThanEitherClock() {
        Random random = new Random(2);
        long last = read();
        for (int i = 0; i < 100_000; i++) {
            long elapsed = random.nextInt((int) (5 * MILLI));
            long jump = random.nextInt(20) == 0
                    ? random.nextInt(1 << random.nextInt(31)) * (random.nextInt(2) * 2L - 1)
                    : 0;
            run(elapsed);
            wallNanos += jump;

            long now = read();

            assertThat(now - last).isGreaterThanOrEqualTo(Math.max(elapsed, elapsed + jump - 18 * MILLI));
            last = now;
        }
    }
}
