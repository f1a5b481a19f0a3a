package io.concordcache.raft.commit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LingerTest {
    private static final long ROUND = 200_000;
    private static final long SOON = 10_000;

    private final Linger linger = new Linger();
    private long now = Long.MAX_VALUE - 5 * ROUND; // the clock wraps

    private void answer(int callers, long round) {
        linger.sent(now);
        now += round;
        linger.answered(callers, now);
    }

    /**
     * One caller completes while another is queued, and returns after this long. Returns whether the queued one waited.
     */
    private boolean round(long away) {
        answer(1, ROUND);
        boolean waits = linger.waits(now);
        now += away;
        linger.came(now);
        return waits;
    }

    private void learn() {
        IntStream.range(0, 100).forEach(i -> round(SOON));
    }

    @Test
    void callersThatKeepComingBackAreWaitedForUntilAllAreThere() {
        assertThat(round(SOON)).isFalse();
        learn();
        answer(2, ROUND);
        linger.came(now + SOON);
        assertThat(linger.waits(now + SOON)).isTrue();
        linger.came(now + 2 * SOON);
        assertThat(linger.waits(now + 2 * SOON)).isFalse();
    }

    @Test
    void manyCallersAreNotWaitedFor() {
        learn();
        answer(32, ROUND);
        assertThat(linger.waits(now)).isFalse();
    }

    @Test
    void aLoneCallerNeverWaits() {
        learn();
        assertThat(linger.waits(now)).isFalse();
    }

    @Test
    void callersWithOtherWorkAreNotWaitedFor() {
        assertThat(IntStream.range(0, 100).filter(i -> round(i % 2 == 0 ? SOON : 2 * ROUND)))
                .isEmpty();
    }

    @Test
    void waitingInVainIsSoonGivenUp() {
        learn();
        assertThat(IntStream.range(0, 100).filter(i -> round(2 * ROUND))).hasSizeBetween(1, 4);
    }

    @Test
    void afterASlowRoundNobodyWaitsLong() {
        learn();
        answer(1, 1_000 * ROUND);
        assertThat(linger.waits(now)).isTrue();
        assertThat(linger.waits(now + Linger.LONGEST_NANOS)).isFalse();
    }
}
