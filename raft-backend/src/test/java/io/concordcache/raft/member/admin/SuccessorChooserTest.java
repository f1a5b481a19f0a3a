package io.concordcache.raft.member.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.member.admin.SuccessorChooser.State;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.Response;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

class SuccessorChooserTest {
    private static final Member FIRST = new Member("first", "host", 1);
    private static final Member SECOND = new Member("second", "host", 2);
    private static final int TIMEOUT_ROUNDS = 5;

    /** Also the clock. */
    private int rounds;

    private boolean isLeader = true;

    private Member choose(IntFunction<State> firstByRound, State second) {
        rounds = 0;
        return new SuccessorChooser(
                        member -> CompletableFuture.completedFuture(
                                member.equals(FIRST) ? firstByRound.apply(++rounds) : second),
                        () -> isLeader,
                        () -> rounds)
                .choose(List.of(FIRST, SECOND), Duration.ofNanos(TIMEOUT_ROUNDS));
    }

    @Test
    void waitsForALaggingVoterAndKeepsTheOrder() {
        assertThat(choose(round -> round < 3 ? State.LAGGING : State.READY, State.READY))
                .isEqualTo(FIRST);
        assertThat(rounds).isEqualTo(3);
    }

    @Test
    void takesTheBestAtTheTimeout() {
        assertThat(choose(round -> State.STOPPED, State.STOPPED)).isNull();
        assertThat(choose(round -> State.SILENT, State.LAGGING)).isEqualTo(SECOND);
        assertThat(choose(round -> State.LAGGING, State.READY)).isEqualTo(SECOND);
        assertThat(choose(round -> State.LAGGING, State.UNKNOWN)).isEqualTo(SECOND);
        assertThat(choose(round -> State.LAGGING, State.STOPPED)).isEqualTo(FIRST);
        assertThat(rounds).isEqualTo(TIMEOUT_ROUNDS);
    }

    @Test
    void waitsNeitherForRejectingNorForStoppedMembers() {
        State rejecting =
                TransferReadiness.stateOf(new Response.Failed(Response.Failed.Kind.REJECTED, "FORBIDDEN", ""), null);
        State stopped = TransferReadiness.stateOf(new Response.Failed(Response.Failed.Kind.UNAVAILABLE, "", ""), null);

        assertThat(choose(round -> rejecting, State.READY)).isEqualTo(SECOND);
        assertThat(choose(round -> stopped, rejecting)).isEqualTo(SECOND);
        assertThat(rounds).isOne();
    }

    @Test
    void stopsWaitingWhenLeadershipIsLost() {
        isLeader = false;

        assertThat(choose(round -> State.LAGGING, State.LAGGING)).isEqualTo(FIRST);
        assertThat(rounds).isOne();
    }
}
