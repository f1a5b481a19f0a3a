package io.concordcache.raft.member.identity;

import io.concordcache.raft.membership.PeerMessagePolicy;
import io.concordcache.raft.membership.PeerSeedLists;
import io.concordcache.raft.ratis.transport.ClusterGuard;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.ClusterId;
import io.concordcache.raft.wire.Envelope;
import io.concordcache.raft.wire.PeerRequest;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.StatusRequest;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Checks the cluster id of each message from a peer, and holds votes back until the
 * {@link io.concordcache.raft.member.admin.MembershipMonitor} allows them.
 */
public final class ClusterIdGuard implements ClusterGuard {
    /** Longer than the first probes take. */
    private static final long FIRST_PROBES_MILLIS = 1_500;

    private final Member self;
    private final IdentityFile identity;
    private final PeerSeedLists peerSeeds;
    private final CountDownLatch decided = new CountDownLatch(1);
    private volatile boolean mayVote;

    public ClusterIdGuard(Member self, IdentityFile identity, PeerSeedLists peerSeeds) {
        this.self = self;
        this.identity = identity;
        this.peerSeeds = peerSeeds;
    }

    @Override
    public ClusterId clusterId() {
        return identity.clusterId();
    }

    public void allowVotes(boolean allowed) {
        mayVote = allowed;
        decided.countDown();
    }

    @Override
    public void awaitVoting() throws IOException {
        try {
            if (!decided.await(FIRST_PROBES_MILLIS, TimeUnit.MILLISECONDS) || !mayVote) {
                throw new IOException(self + " does not take part in elections now");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted before a vote");
        }
    }

    @Override
    public void following(ClusterId leader) throws IOException {
        if (!leader.equals(identity.clusterId())) {
            identity.update(own -> PeerMessagePolicy.following(own, leader));
        }
    }

    /** Records a probe from a caller that may be a member. */
    public void recordProbe(PeerRequest.PeerIdentity caller, Envelope envelope) {
        peerSeeds.recordProbe(caller, envelope.clusterId(), clusterId(), System.nanoTime());
    }

    /** Records the announcement of a member of this cluster that is loading its data. */
    public void recordStart(Member member) {
        peerSeeds.recordStart(member, System.nanoTime());
    }

    /** Returns the names of the members that are loading their data. */
    public List<String> starting() {
        return peerSeeds.starting(System.nanoTime());
    }

    /** Returns why a request is not addressed to this member, or null if it is. Probes and status requests always pass. */
    public @Nullable String refusal(Request request, Envelope envelope) {
        if (request instanceof PeerRequest.Starting) { // its sender cannot know the incarnations yet
            return PeerMessagePolicy.refusal(envelope.addressee(), clusterId(), envelope);
        }
        return request instanceof PeerRequest.Probe || request instanceof StatusRequest.Status
                ? null
                : PeerMessagePolicy.refusal(self.id(), clusterId(), envelope);
    }
}
