package io.concordcache.hibernate.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.check.CheckSchedule.Step;
import org.junit.jupiter.api.Test;

class CheckScheduleTest {
    private static final long SECOND = 1_000_000_000;

    private final CheckSchedule schedule = new CheckSchedule(0);

    @Test
    void anIdlePoolIsAskedEachSecondAndABusyOneEveryOther() {
        schedule.onComparison(0, 0);
        schedule.onAnswer(0);
        assertThat(schedule.due(SECOND - 1)).isEqualTo(Step.NONE);
        assertThat(schedule.due(SECOND)).isEqualTo(Step.PING);
        schedule.onStatement(2 * SECOND - 1);
        assertThat(schedule.due(2 * SECOND - 1)).isEqualTo(Step.NONE);
        assertThat(schedule.due(2 * SECOND)).isEqualTo(Step.PING);
        assertThat(schedule.due(5 * SECOND)).isEqualTo(Step.COMPARE);
    }

    @Test
    void anAnswerPermitsHitsForThreeSeconds() {
        assertThat(schedule.hasRecentAnswer(0)).isFalse();
        schedule.onAnswer(SECOND);
        assertThat(schedule.hasRecentAnswer(4 * SECOND - 1)).isTrue();
        assertThat(schedule.hasRecentAnswer(4 * SECOND)).isFalse();
    }

    @Test
    void aStatementProlongsHitsButDoesNotResumeThem() {
        schedule.onAnswer(0);
        schedule.onStatement(2 * SECOND);
        assertThat(schedule.hasRecentAnswer(4 * SECOND)).isTrue();
        schedule.onStatement(5 * SECOND);
        assertThat(schedule.hasRecentAnswer(5 * SECOND)).isFalse();
    }

    @Test
    void anUnusedInstanceStopsAskingAfterTenMinutes() {
        assertThat(schedule.due(599 * SECOND)).isEqualTo(Step.COMPARE);
        assertThat(schedule.due(600 * SECOND)).isEqualTo(Step.NONE);
        schedule.onUse(700 * SECOND);
        assertThat(schedule.due(700 * SECOND)).isEqualTo(Step.COMPARE);
    }
}
