package io.concordcache.hibernate.region;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;

class LookupHistoryTest {
    private static final long ROUND_TRIP = 1_000_000;

    private static LookupHistory afterMisses(int count, long statementNanos) {
        LookupHistory history = LookupHistory.INITIAL;
        for (int i = 0; i < count; i++) {
            history = history.afterLookup(false, ROUND_TRIP).afterStatement(statementNanos);
        }
        return history;
    }

    @Test
    void sessionsWaitForTheFirstEighteenMissesHoweverFastTheStatementIs() {
        assertThat(afterMisses(17, 1).isWorthWaiting()).isTrue();
        assertThat(afterMisses(18, 1).isWorthWaiting()).isFalse();
        assertThat(afterMisses(18, 2 * ROUND_TRIP).isWorthWaiting()).isFalse();
    }

    @Test
    void threeMissesSufficeAfterAClear() {
        LookupHistory history =
                LookupHistory.INITIAL.afterLookup(true, ROUND_TRIP).afterClear();
        for (int i = 0; i < 3; i++) {
            assertThat(history.isWorthWaiting()).isTrue();
            history = history.afterLookup(false, ROUND_TRIP);
        }

        assertThat(history.isWorthWaiting()).isFalse();
        assertThat(history.afterClear().isWorthWaiting()).isFalse();
    }

    @Test
    void aClearBeforeTheFirstLookupChangesNothing() {
        assertThat(LookupHistory.INITIAL.afterClear()).isEqualTo(LookupHistory.INITIAL);
    }

    @Test
    void oneHitMakesThemWaitAgain() {
        assertThat(afterMisses(10_000, 1).afterLookup(true, ROUND_TRIP).isWorthWaiting())
                .isTrue();
    }

    @Test
    void aSlowStatementIsWorthWaitingForRarerHits() {
        assertThat(afterMisses(30, 100 * ROUND_TRIP).isWorthWaiting()).isTrue();
        assertThat(afterMisses(40, 100 * ROUND_TRIP).isWorthWaiting()).isFalse();
    }

    @Test
    void lookupsThatCannotBeMeasuredAreProbed() {
        LookupHistory history = afterMisses(18, 1);
        int awaited = 0;
        for (int i = 0; i < 900; i++) {
            awaited += history.isWorthWaiting() ? 1 : 0;
            history = history.isWorthWaiting() ? history.afterLookup(false, ROUND_TRIP) : history.afterOmittedLookup();
        }
        assertThat(awaited).isBetween(90, 110);
    }

    @Test
    void fewHitsAreLostAtAnyShare() {
        Random random = new Random(1);
        int lookups = 20_000;
        for (double share = 0; share <= 1; share += 0.05) {
            LookupHistory history = LookupHistory.INITIAL;
            int lost = 0;
            for (int i = 0; i < lookups; i++) {
                boolean isHit = random.nextDouble() < share;
                lost += isHit && !history.isWorthWaiting() ? 1 : 0;
                history = history.afterLookup(isHit, ROUND_TRIP);
            }
            assertThat(lost).as("at a share of %s", share).isLessThan(lookups * 6 / 100);
        }
    }
}
