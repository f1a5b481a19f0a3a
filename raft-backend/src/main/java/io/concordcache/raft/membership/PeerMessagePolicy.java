package io.concordcache.raft.membership;

import io.concordcache.raft.wire.ClusterId;
import io.concordcache.raft.wire.Envelope;
import org.jspecify.annotations.Nullable;

/** Decides whether a message may count towards a quorum, a lease or a read at the member that receives it. */
public final class PeerMessagePolicy {
    private PeerMessagePolicy() {}

    /** Returns why a Raft message is refused, or null. Members that a recovery left behind are fenced by its epoch. */
    public static @Nullable String raftRefusal(ClusterId own, ClusterId sender) {
        if (!own.matches(sender)) {
            return otherCluster(own, sender);
        }
        return sender.epoch() < own.epoch() ? "the sender has missed a recovery of this cluster" : null;
    }

    /** Returns why a request is refused, or null. */
    public static @Nullable String refusal(String self, ClusterId own, Envelope envelope) {
        if (!own.matches(envelope.clusterId())) {
            return otherCluster(own, envelope.clusterId());
        }
        return envelope.addressee().isEmpty() || envelope.addressee().equals(self)
                ? null
                : "this is the member " + self + ", not " + envelope.addressee();
    }

    private static String otherCluster(ClusterId own, ClusterId sender) {
        return "this member belongs to the cluster with id " + own.text() + ", not " + sender.text();
    }

    /** Returns whether a member reports its log position for another's read. */
    public static boolean reportsPosition(Membership membership, String self, String reader) {
        return membership.find(self) != null && membership.find(reader) != null;
    }

    /** Returns the cluster id of a follower whose log has reached the term of a leader with this id. */
    public static ClusterId following(ClusterId own, ClusterId leader) {
        return new ClusterId(
                own.isKnown() ? own.bootstrap() : leader.bootstrap(), Math.max(own.epoch(), leader.epoch()));
    }
}
