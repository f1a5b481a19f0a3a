package io.concordcache.raft.membership;

import io.concordcache.raft.store.ClusterStatus.MemberStatus;
import io.concordcache.raft.store.ClusterStatus.Role;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.Response.ProbeResult;
import java.util.HashMap;
import java.util.Map;

/** One incarnation of a member in a running process. */
final class SimulatedMember {
    final SimulatedHost host;
    final SimulatedDirectory directory;
    final MemberContext context;
    final MembershipDecider policy;
    final PeerSeedLists introductions;

    /** On the leader: when each member last responded. */
    final Map<String, Long> answeredAt = new HashMap<>();

    boolean isPaused;
    boolean leads;
    long leadsSince;
    long quorumAt;
    Member leader;
    long leaderHeardAt;
    SimulatedEntry applied;
    String problem;

    /** An earlier response to a probe, which may still be in flight. */
    ProbeResult earlier;

    SimulatedMember(SimulatedHost host, SimulatedDirectory directory, MemberContext context, long now) {
        this.host = host;
        this.directory = directory;
        this.context = context;
        this.introductions = new PeerSeedLists(context.cluster().members());
        this.policy = new MembershipDecider(context, introductions, now);
    }

    Member self() {
        return directory.member;
    }

    Membership membership() {
        return directory.membership();
    }

    boolean isVoter() {
        return membership().isVoter(self().id());
    }

    /** @param caller null for this member's own view */
    ProbeResult here(Member caller, SimulatedPolicies rules, long now) {
        Membership membership = membership();
        boolean isVoter = isVoter();
        boolean isLed = leader != null
                && now - leaderHeardAt < rules.leaderTimeout(isVoter).toNanos();
        Role role = leads
                ? Role.LEADER
                : membership.find(self().id()) == null
                        ? Role.JOINING
                        : !isLed ? Role.CANDIDATE : isVoter ? Role.FOLLOWER : Role.REPLICA;
        return new ProbeResult(
                new MemberStatus(self(), role, directory.term, directory.lastIndex(), -1, -1, 0, 0, problem),
                directory.number,
                caller == null ? 0 : directory.initialDirectories.getOrDefault(caller.id(), 0L),
                directory.hasGroup || context.predecessor() != null,
                directory.membershipIndex(),
                membership.voters(),
                leads ? self().id() : isLed ? leader.id() : null,
                policy.list(),
                membership.replicas(),
                new Response.Details(directory.clusterId, directory.log == null ? 0 : directory.log.term()));
    }

    @Override
    public String toString() {
        return self() + (leads ? " leads " : " in ") + membership() + ", " + directory.log + ", " + directory.clusterId
                + (problem == null ? "" : ": " + problem);
    }
}
