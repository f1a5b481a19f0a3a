package io.concordcache.raft.commit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LingerPolicyTest {
    private static final long ROUND = 200_000;
    private static final long SOON = 10_000;

    private final LingerPolicy linger = new LingerPolicy();
    private long now = Long.MAX_VALUE - 5 * ROUND; // the clock wraps

    private void answer(int callers, long round) {
        linger.onSend(now);
        now += round;
        linger.onComplete(callers, now);
    }

    /**
     * One caller completes while another is queued, and returns after this long. Returns whether the queued one waited.
     */
    private boolean round(long away) {
        answer(1, ROUND);
        boolean waits = linger.shouldWait(now);
        now += away;
        linger.onSubmit(now);
        return waits;
    }

    private void learn() {
        IntStream.range(0, 100).forEach(i -> round(SOON));
    }

    @Test
    void waitsForAllBackToBackCallers() {
        assertThat(round(SOON)).isFalse();
        learn();
        answer(2, ROUND);
        linger.onSubmit(now + SOON);
        assertThat(linger.shouldWait(now + SOON)).isTrue();
        linger.onSubmit(now + 2 * SOON);
        assertThat(linger.shouldWait(now + 2 * SOON)).isFalse();
    }

    @Test
    void manyCallersAreNotWaitedFor() {
        learn();
        answer(32, ROUND);
        assertThat(linger.shouldWait(now)).isFalse();
    }

    @Test
    void aLoneCallerNeverWaits() {
        learn();
        assertThat(linger.shouldWait(now)).isFalse();
    }

    @Test
    void callersWithOtherWorkAreNotWaitedFor() {
        assertThat(IntStream.range(0, 100).filter(i -> round(i % 2 == 0 ? SOON : 2 * ROUND)))
                .isEmpty();
    }

    @Test
    void stopsLingeringAfterWastedWaits() {
        learn();
        assertThat(IntStream.range(0, 100).filter(i -> round(2 * ROUND))).hasSizeBetween(1, 4);
    }

    @Test
    void lingeringStaysShortAfterASlowRound() {
        learn();
        answer(1, 1_000 * ROUND);
        assertThat(linger.shouldWait(now)).isTrue();
        assertThat(linger.shouldWait(now + LingerPolicy.LONGEST_NANOS)).isFalse();
    }
}
