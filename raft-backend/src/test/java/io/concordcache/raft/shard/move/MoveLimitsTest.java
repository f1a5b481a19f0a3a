package io.concordcache.raft.shard.move;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MoveLimitsTest {
    private static MoveLimits afterMany(MoveLimits first, long millis, boolean moved) {
        MoveLimits limits = first;
        for (int i = 0; i < 30; i++) {
            limits = limits.after(millis, moved);
        }
        return limits;
    }

    @Test
    void fastMovesGrowToFourMegabytes() {
        assertThat(MoveLimits.INITIAL.after(50, true).maxBytes()).isEqualTo(320 << 10);
        assertThat(afterMany(MoveLimits.INITIAL, 50, true)).isEqualTo(new MoveLimits(4 << 20, 2_000, 50));
    }

    @Test
    void slowMovesShrinkTo64Kilobytes() {
        MoveLimits fast = new MoveLimits(256 << 10, 2_000, 50);
        assertThat(fast.after(300, true).maxBytes()).isEqualTo(128 << 10);
        assertThat(afterMany(fast, 300, true)).isEqualTo(new MoveLimits(64 << 10, 2_000, 50));
        assertThat(afterMany(MoveLimits.INITIAL, 700, true).maxBytes()).isEqualTo(64 << 10);
    }

    @Test
    void movesGrowAlthoughTheirFsyncsAloneExceedTheTarget() {
        MoveLimits limits = MoveLimits.INITIAL;
        for (int i = 0; i < 30; i++) {
            limits = limits.after(250 + (limits.maxBytes() >> 20) * 50, true);
        }
        assertThat(limits.maxBytes()).isEqualTo(4 << 20);
    }

    @Test
    void aFastFailureChangesNothing() {
        assertThat(MoveLimits.INITIAL.after(10, false)).isEqualTo(MoveLimits.INITIAL);
    }

    @Test
    void theTimeoutGrowsOnlyAfterTheSmallestMoveHasTimedOut() {
        MoveLimits smallest = MoveLimits.INITIAL.after(2_500, false).after(2_500, false);

        assertThat(smallest).isEqualTo(new MoveLimits(64 << 10, 2_000));
        assertThat(smallest.after(2_500, false).freezeMillis()).isEqualTo(4_000);
        assertThat(afterMany(smallest, 100_000, false).freezeMillis()).isEqualTo(60_000);
    }

    @Test
    void theTimeoutFallsBackAfterAFastMove() {
        assertThat(new MoveLimits(64 << 10, 60_000).after(50, true).freezeMillis())
                .isEqualTo(2_000);
    }
}
