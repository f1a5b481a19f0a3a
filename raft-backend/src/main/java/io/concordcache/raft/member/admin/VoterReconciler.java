package io.concordcache.raft.member.admin;

import io.concordcache.raft.commit.StoreThreads;
import io.concordcache.raft.member.replica.Replica;
import io.concordcache.raft.membership.Membership;
import io.concordcache.raft.membership.VoterPolicy;
import io.concordcache.raft.ratis.RatisMember;
import io.concordcache.raft.ratis.replication.FollowerTracker;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.StoreUnavailableException;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains the number of voters while this member leads a cluster with dynamic membership; {@link VoterPolicy}
 * decides.
 */
public final class VoterReconciler {
    private static final Logger LOG = LoggerFactory.getLogger(VoterReconciler.class);

    private final ClusterSettings cluster;
    private final Replica replica;
    private final VoterPolicy policy;
    private final AtomicBoolean changing = new AtomicBoolean();

    public VoterReconciler(ClusterSettings cluster, Replica replica) {
        this.cluster = cluster;
        this.replica = replica;
        this.policy = new VoterPolicy(cluster.voters(), cluster.away());
    }

    /** Starts the next change, if one is due and none is in flight. Does not wait. */
    public void reconcile() {
        RatisMember member = replica.memberOrNull();
        if (member == null
                || !cluster.hasDynamicMembership()
                || !replica.isLeading()
                || !changing.compareAndSet(false, true)) {
            return;
        }
        Membership now = member.membership();
        Membership next = policy.next(now, cluster.self(), this::seen);
        if (next == null) {
            changing.set(false);
            return;
        }
        // On another thread: the holder of the Raft server's lock may be blocked on disk I/O.
        StoreThreads.daemon("concord-seats")
                .newThread(() -> change(member, now, next))
                .start();
    }

    private void change(RatisMember member, Membership now, Membership next) {
        var _ = member.changeMembership(now, next).whenComplete((done, failure) -> {
            changing.set(false);
            if (failure == null) {
                LOG.info("The voters are now {}, the learners {}", next.voters(), next.replicas());
            } else {
                LOG.debug("The change of voters failed", failure);
            }
        });
    }

    /**
     * Returns the configuration after a member is removed; see {@link VoterPolicy#without}.
     *
     * @param answering ids of the members that have just responded
     * @throws StoreUnavailableException if this member has not been the leader long enough to know which members
     *     respond
     */
    Membership without(Member leaving, Membership now, Set<String> answering) {
        Membership next = policy.without(leaving, now, cluster.self(), seen(answering));
        if (next == null) {
            throw new StoreUnavailableException("not removed: " + cluster.self()
                    + " has just become leader and does not know yet which members respond");
        }
        return next;
    }

    /** As {@link #without}, but fails unless a learner takes the voter's place. */
    Membership replacing(Member voter, Membership now, Set<String> answering) {
        Membership next = policy.replacing(voter, now, cluster.self(), seen(answering));
        if (next == null) {
            throw new StoreUnavailableException("not replaced: no learner can take the place of " + voter + " now");
        }
        return next;
    }

    private Function<Member, VoterPolicy.FollowerStatus> seen(Set<String> answering) {
        return member ->
                answering.contains(member.id()) ? seen(member) : seen(member).asUnresponsive();
    }

    private VoterPolicy.FollowerStatus seen(Member member) {
        FollowerTracker followers = replica.stateMachine().followers();
        return new VoterPolicy.FollowerStatus(followers.silentMillis(member.id()), followers.matching(member.id()));
    }
}
