package io.concordcache.raft.membership;

import static io.concordcache.raft.membership.ProbeResponseBuilder.A;
import static io.concordcache.raft.membership.ProbeResponseBuilder.B;
import static io.concordcache.raft.membership.ProbeResponseBuilder.C;
import static io.concordcache.raft.membership.ProbeResponseBuilder.D;
import static io.concordcache.raft.membership.ProbeResponseBuilder.THREE;
import static io.concordcache.raft.membership.ProbeResponseBuilder.answer;
import static io.concordcache.raft.membership.ProbeResponseBuilder.peers;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.ClusterId;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecoveryPolicyTest {
    private static final List<Member> FIVE = List.of(A, B, C, D, new Member("e", "e", 1));

    private static ProbeResponseBuilder voter(Member member, long lastTerm, long lastIndex) {
        return answer(member).in(0, FIVE).log(lastTerm, lastIndex);
    }

    private static RecoveryPolicy.Outcome decide(ProbeResponseBuilder own, ProbeResponseBuilder... others) {
        return RecoveryPolicy.decide(peers(own, others), false);
    }

    private static RecoveryPolicy.Proceed proceed(List<Member> voters, Member... replicas) {
        return new RecoveryPolicy.Proceed(new Membership(voters, List.of(replicas)));
    }

    private static String why(RecoveryPolicy.Outcome outcome) {
        return ((RecoveryPolicy.Refused) outcome).why();
    }

    @Test
    void withEqualLogsOnlyOneMemberProceeds() {
        assertThat(decide(voter(A, 1, 9), voter(B, 1, 9))).isEqualTo(proceed(List.of(A, B)));
        assertThat(decide(voter(B, 1, 9), voter(A, 1, 9))).isEqualTo(new RecoveryPolicy.Forward(A));
    }

    @Test
    void theLongerLogProceeds() {
        assertThat(decide(voter(A, 1, 8), voter(B, 1, 9))).isEqualTo(new RecoveryPolicy.Forward(B));
    }

    @Test
    void theTermTakesPrecedenceOverTheIndex() {
        assertThat(decide(voter(A, 1, 20), voter(B, 2, 9))).isEqualTo(new RecoveryPolicy.Forward(B));
    }

    @Test
    void recoveryIsRefusedWithAQuorumUnlessItElectsNoLeader() {
        ProbeResults three = peers(voter(A, 1, 9), voter(B, 1, 9), voter(C, 1, 9));
        assertThat(why(RecoveryPolicy.decide(three, false))).contains("elect a leader by themselves");
        assertThat(RecoveryPolicy.decide(three, true)).isEqualTo(proceed(THREE));
    }

    @Test
    void learnersAreNeitherCountedNorPromoted() {
        Member e = FIVE.get(4);
        assertThat(decide(
                        answer(A).in(0, THREE, D, e),
                        answer(D).in(0, THREE, D, e),
                        answer(e).in(0, THREE, D, e)))
                .isEqualTo(proceed(List.of(A), D, e));
    }

    @Test
    void aLearnerWithTheNewestLogBecomesTheOnlyVoter() {
        assertThat(decide(
                        answer(D).in(0, THREE, D).log(1, 9),
                        answer(A).in(0, THREE, D).log(1, 8)))
                .isEqualTo(proceed(List.of(D)));
    }

    @Test
    void anEmptyMemberHasNothingToRecover() {
        assertThat(why(decide(answer(A)))).contains("no responding member has any data");
        assertThat(decide(answer(A), voter(B, 1, 9))).isEqualTo(new RecoveryPolicy.Forward(B));
    }

    @Test
    void aRecoveryBesideAnotherClusterIsRefused() {
        ClusterId other = new ClusterId(8, 0);
        assertThat(why(decide(
                        answer(D).in(0, THREE, D),
                        answer(A).in(0, THREE).of(other),
                        answer(B).in(0, THREE).of(other))))
                .contains("another cluster");
        assertThat(why(decide(
                        answer(C),
                        answer(D).in(0, THREE, D),
                        answer(A).in(0, THREE).of(other))))
                .contains("another cluster");
    }
}
