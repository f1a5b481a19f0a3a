package io.concordcache.raft.membership;

import static io.concordcache.raft.membership.ProbeResponseBuilder.A;
import static io.concordcache.raft.membership.ProbeResponseBuilder.B;
import static io.concordcache.raft.membership.ProbeResponseBuilder.C;
import static io.concordcache.raft.membership.ProbeResponseBuilder.ID;
import static io.concordcache.raft.membership.ProbeResponseBuilder.THREE;
import static io.concordcache.raft.membership.ProbeResponseBuilder.answer;
import static io.concordcache.raft.membership.ProbeResponseBuilder.context;
import static io.concordcache.raft.membership.ProbeResponseBuilder.peers;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.LostMajorityPolicy;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.ClusterId;
import io.concordcache.raft.wire.Envelope;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how a cluster of release 0.2.0 gets its id, and which messages the id rejects. */
class ClusterIdPolicyTest {
    private static final ClusterId OTHER = new ClusterId(8, 0);

    private static ProbeResponseBuilder upgraded(Member member) {
        return answer(member).in(0, THREE).of(ClusterId.NONE).ledBy(A);
    }

    private static Decision leaderDecides(ProbeResponseBuilder... followers) {
        MembershipDecider policy = new MembershipDecider(
                context(A, ClusterSettings.ALL, LostMajorityPolicy.WAIT), new PeerSeedLists(THREE), 0);
        return policy.decide(peers(upgraded(A), followers), true, 0);
    }

    @Test
    void theLeaderAssignsAnIdWhenAllAreUpgraded() {
        Decision.AssignId assigned = (Decision.AssignId) leaderDecides(upgraded(B), upgraded(C));
        assertThat(assigned.clusterId().isKnown()).isTrue();
        assertThat(assigned.term()).isEqualTo(3);
    }

    @Test
    void assignsNoIdWhileAMemberMayHaveAnUnknownOne() {
        assertThat(leaderDecides(upgraded(B))).isEqualTo(Decision.NONE);
        assertThat(leaderDecides(upgraded(B), upgraded(C).term(2))).isEqualTo(Decision.NONE);
    }

    @Test
    void anIdThatAFollowerHasIsKept() {
        assertThat(leaderDecides(upgraded(B).of(ID))).isEqualTo(new Decision.AssignId(ID, 3));
    }

    @Test
    void aRecoveryThatAnOlderReleaseDidNotCountIsAdopted() {
        assertThat(leaderDecides(answer(B).in(0, THREE).of(ID.recovered())))
                .isEqualTo(new Decision.AssignId(ID.recovered(), 3));
        assertThat(leaderDecides(answer(B).in(0, List.of(B)).log(101, 0).of(ID.recovered())))
                .isInstanceOf(Decision.Stop.class);
    }

    @Test
    void raftMessagesOfOtherClustersAndEarlierEpochsAreRefused() {
        assertThat(PeerMessagePolicy.raftRefusal(ID, OTHER)).contains(ID.text(), OTHER.text());
        assertThat(PeerMessagePolicy.raftRefusal(ID.recovered(), ID)).contains("recovery");
        assertThat(PeerMessagePolicy.raftRefusal(ID, ID.recovered())).isNull();
        assertThat(PeerMessagePolicy.raftRefusal(ID, ClusterId.NONE)).isNull();
    }

    @Test
    void requestsForOtherClustersAndMembersAreRefused() {
        assertThat(PeerMessagePolicy.refusal("a", ID, new Envelope(OTHER, ""))).contains(OTHER.text());
        assertThat(PeerMessagePolicy.refusal("a+1", ID, new Envelope(ID, "a"))).contains("not a");
        assertThat(PeerMessagePolicy.refusal("a", ID, new Envelope(ID, "a"))).isNull();
    }
}
