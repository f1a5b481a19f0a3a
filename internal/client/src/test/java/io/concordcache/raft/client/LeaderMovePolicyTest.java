package io.concordcache.raft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.store.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LeaderMovePolicyTest {
    private static final Member A = new Member("a", "127.0.0.1", 1);
    private static final Member B = new Member("b", "127.0.0.1", 2);

    private final LeaderMovePolicy policy = new LeaderMovePolicy();

    private int ticksUntilDue(Member leader) {
        return IntStream.rangeClosed(1, 1_000)
                .filter(tick -> policy.tick(leader))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void onlyALeaderThatLastsIsAsked() {
        for (int i = 0; i < 10; i++) {
            assertThat(policy.tick(A)).isFalse();
            assertThat(policy.tick(B)).isFalse();
            assertThat(policy.tick(null)).isFalse();
            assertThat(policy.tick(null)).isFalse();
        }

        assertThat(ticksUntilDue(A)).isEqualTo(2);
    }

    @Test
    void aRefusalDelaysOnlyTheNextRequestToThatLeader() {
        policy.refused(A);
        assertThat(ticksUntilDue(A)).isEqualTo(LeaderMovePolicy.REFUSAL_TICKS);

        policy.refused(A);
        assertThat(ticksUntilDue(B)).isEqualTo(2);
    }

    @Test
    void aClientThatKeepsFailingOverReturnsLessAndLessOften() {
        var _ = ticksUntilDue(A);
        List<Integer> pauses = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            policy.moved();
            pauses.add(ticksUntilDue(A));
        }
        assertThat(pauses).containsExactly(1, 2, 4, 8, 16, 32, 32, 32);

        IntStream.range(0, LeaderMovePolicy.QUIET_TICKS).forEach(tick -> policy.tick(A));
        policy.moved();
        assertThat(ticksUntilDue(A)).isEqualTo(1);
    }
}
