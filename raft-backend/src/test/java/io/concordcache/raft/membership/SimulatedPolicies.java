package io.concordcache.raft.membership;

import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.ClusterId;
import io.concordcache.raft.wire.Envelope;
import io.concordcache.raft.wire.Response.ProbeResult;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/** The decisions that the simulation takes from the product. A canary overrides one of them. */
class SimulatedPolicies {
    Decision decide(
            MembershipDecider policy, MemberContext context, ProbeResults peers, boolean hasGroup, long nowNanos) {
        return policy.decide(peers, hasGroup, nowNanos);
    }

    List<Member> referrals(Collection<ProbeResult> answers, Set<String> asked) {
        return ProbeResults.referrals(answers, asked);
    }

    boolean hearsIntroductions() {
        return true;
    }

    Duration leaderTimeout(boolean isVoter) {
        return MembershipDecider.LEADER_TIMEOUT;
    }

    boolean acceptsRaft(ClusterId own, ClusterId sender) {
        return PeerMessagePolicy.raftRefusal(own, sender) == null;
    }

    boolean reportsPosition(Member self, ClusterId own, Membership membership, Member reader, Envelope envelope) {
        return PeerMessagePolicy.refusal(self.id(), own, envelope) == null
                && PeerMessagePolicy.reportsPosition(membership, self.id(), reader.id());
    }

    ShutdownPolicy.Change shutdown(Member self, boolean hasDisk, Membership now, Set<String> answering) {
        return ShutdownPolicy.next(self, hasDisk, now, answering);
    }

    RecoveryPolicy.Outcome recover(ProbeResults peers, boolean isElectionStalled) {
        return RecoveryPolicy.decide(peers, isElectionStalled);
    }
}
