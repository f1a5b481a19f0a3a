package io.concordcache.raft.ratis.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LogContinuityTest {
    private final LogContinuity continuity = new LogContinuity();

    @Test
    void replayedCommandsProveNothing() {
        continuity.leaderSeen(5);
        continuity.commandApplied(4);
        continuity.raftEntryApplied(5);
        assertThat(continuity.isKnown()).isFalse();

        continuity.commandApplied(5);
        assertThat(continuity.isKnown()).isTrue();
    }

    @Test
    void itSurvivesAFailoverButNotARecoveryByAnotherMember() {
        continuity.leaderSeen(5);
        continuity.commandApplied(5);
        continuity.leaderSeen(6);
        continuity.raftEntryApplied(6);
        assertThat(continuity.isKnown()).isTrue();

        continuity.raftEntryApplied(6 + ForcedConfiguration.RECOVERY_TERMS);
        assertThat(continuity.isKnown()).isFalse();
    }
}
