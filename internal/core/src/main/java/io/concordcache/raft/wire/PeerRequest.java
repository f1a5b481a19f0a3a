package io.concordcache.raft.wire;

import io.concordcache.raft.core.Needs;
import io.concordcache.raft.store.Member;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A request by which members find each other and coordinate their replicas. Clients send only the probe. */
public sealed interface PeerRequest extends Request {

    /**
     * Requests a member's identity and log position. Used for bootstrap and for the status.
     *
     * @param from the calling member, null for a client
     * @param wantsClients whether the response may include
     *     {@link io.concordcache.raft.store.ClusterStatus.MemberStatus#clients} and distinguish learners from voters
     */
    record Probe(@Nullable PeerIdentity from, boolean wantsClients) implements PeerRequest {
        /** Creates a probe whose response omits clients. */
        public Probe(@Nullable PeerIdentity from) {
            this(from, false);
        }

        @Override
        public void needs(Needs needs) {
            // open to all: members use it to identify each other
        }
    }

    /**
     * The identity that a member sends with its probes.
     *
     * @param incarnation chosen at random when its data directory was created, so it changes if the directory is lost
     * @param members the member list that it was started with
     */
    record PeerIdentity(Member self, long incarnation, List<Member> members) {
        public PeerIdentity {
            members = List.copyOf(members);
        }
    }

    /**
     * Requests a member's last log index, for a quorum read.
     *
     * @param from the calling member's id; a leader immediately sends it the commit index
     */
    record Position(String from) implements PeerRequest {
        @Override
        public void needs(Needs needs) {
            needs.membership();
        }
    }

    /**
     * Requests a voter's {@link Response.Readiness} before a transfer of leadership.
     *
     * @param index the commit index that the leader sends to its followers
     */
    record Readiness(long index) implements PeerRequest {
        @Override
        public void needs(Needs needs) {
            needs.membership();
        }
    }

    /** Announces that the caller is loading its data. It opens its port only afterwards, and must not be taken for lost. */
    record Starting(Member self) implements PeerRequest {
        @Override
        public void needs(Needs needs) {
            needs.cluster();
        }
    }

    /**
     * Requests a chunk of a snapshot, to replace a member's corrupt one. The response is a {@link Response.SnapshotChunk}.
     *
     * @param from the lowest acceptable snapshot index
     * @param term the snapshot's term; term and index are -1 for the latest snapshot
     * @param index the snapshot's index
     * @param offset the chunk's offset in bytes
     */
    record Fetch(long from, long term, long index, long offset) implements PeerRequest {
        @Override
        public void needs(Needs needs) {
            needs.membership();
        }
    }
}
