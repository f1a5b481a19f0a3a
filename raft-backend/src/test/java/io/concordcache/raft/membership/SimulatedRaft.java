package io.concordcache.raft.membership;

import io.concordcache.raft.membership.Violation.Kind;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.Envelope;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Raft as Ratis implements it, in coarse steps: an election or a change of the configuration happens at once, followers lag, and
 * entries may stay uncommitted. Joint configurations and read leases are not modelled.
 */
final class SimulatedRaft {
    private static final long ELECTION_NANOS = Duration.ofSeconds(1).toNanos();

    private final SimulatedNetwork network;
    private final SimulatedHistory history;

    SimulatedRaft(SimulatedNetwork network, SimulatedHistory history) {
        this.network = network;
        this.history = history;
    }

    /** Returns the member itself, if it accepts a Raft message from the sender. */
    private SimulatedMember reach(Member member, SimulatedMember sender) {
        SimulatedMember peer = member.id().equals(sender.self().id()) ? sender : network.at(member, sender);
        return peer != null
                        && peer.directory.hasGroup
                        && peer.self().id().equals(member.id())
                        && network.rules.acceptsRaft(peer.directory.clusterId, sender.directory.clusterId)
                ? peer
                : null;
    }

    private boolean hasLeader(SimulatedMember member) {
        return member.leads || (member.leader != null && network.now - member.leaderHeardAt < ELECTION_NANOS);
    }

    void step(SimulatedMember member) {
        if (member.leads) {
            lead(member);
        } else if (!hasLeader(member) && member.isVoter() && member.policy.mayVote()) {
            campaign(member);
        }
    }

    private void campaign(SimulatedMember candidate) {
        SimulatedDirectory own = candidate.directory;
        List<SimulatedMember> votes = own.membership().voters().stream()
                .map(voter -> reach(voter, candidate))
                .filter(voter -> voter != null
                        && voter.isVoter()
                        && voter.policy.mayVote()
                        && !hasLeader(voter)
                        && voter.membership().isVoter(own.member.id())
                        && SimulatedEntry.isAsNew(own.log, voter.directory.log))
                .toList();
        if (votes.size() <= own.membership().voters().size() / 2) {
            return;
        }
        long term =
                votes.stream().mapToLong(voter -> voter.directory.term).max().orElseThrow() + 1;
        for (SimulatedMember voter : votes) {
            voter.directory.term = term;
            voter.leader = configured(candidate);
            voter.leaderHeardAt = network.now;
        }
        own.log = own.log == null
                ? new SimulatedEntry(null, 0, term, own.initial, 0, new Object())
                : own.log.next(term, own.membership(), own.log.lineage());
        candidate.host.knowsCluster = true;
        candidate.leads = true;
        candidate.leadsSince = network.now;
        candidate.quorumAt = network.now;
        candidate.answeredAt.clear();
        network.note(() -> candidate.toString());
    }

    private void lead(SimulatedMember leader) {
        SimulatedDirectory own = leader.directory;
        if (network.random.nextBoolean()) {
            own.log = own.log.next(own.term, null, own.log.lineage());
        }
        replicate(leader, own.membership().all(), true);
        if (own.membership().isQuorum(voter -> leader.answeredAt.getOrDefault(voter.id(), -1L) == network.now)) {
            leader.quorumAt = network.now;
        }
        leader.leads &= network.now - leader.quorumAt < ELECTION_NANOS;
        ClusterSettings cluster = leader.context.cluster();
        if (leader.leads && cluster.hasDynamicMembership()) {
            Membership next = voterPolicy(leader).next(own.membership(), configured(leader), seenBy(leader));
            if (next != null) {
                change(leader, next);
            }
        }
    }

    /** A member at the address that its configuration has. */
    static Member configured(SimulatedMember member) {
        return Objects.requireNonNullElse(member.membership().find(member.self().id()), member.self());
    }

    static VoterPolicy voterPolicy(SimulatedMember leader) {
        return new VoterPolicy(
                leader.context.cluster().voters(), leader.context.cluster().away());
    }

    Function<Member, VoterPolicy.FollowerStatus> seenBy(SimulatedMember leader) {
        return member -> {
            Long at = leader.answeredAt.get(member.id());
            return new VoterPolicy.FollowerStatus(
                    (network.now - (at == null ? leader.leadsSince : at)) / 1_000_000, at == null ? -1 : 1);
        };
    }

    private void replicate(SimulatedMember leader, List<Member> to, boolean mayLag) {
        SimulatedDirectory own = leader.directory;
        List<SimulatedMember> upToDate = new ArrayList<>();
        for (Member member : to) {
            SimulatedMember follower = reach(member, leader);
            if (follower == null) {
                continue;
            }
            if (follower.directory.term > own.term) {
                own.term = follower.directory.term;
                leader.leads = false;
                return;
            }
            leader.answeredAt.put(member.id(), network.now);
            if (follower != leader) {
                follow(follower, leader, mayLag && network.random.nextInt(6) == 0);
            }
            if (follower.directory.log == own.log) {
                upToDate.add(follower);
            }
        }
        if (own.membership()
                .isQuorum(voter ->
                        upToDate.stream().anyMatch(each -> each.self().id().equals(voter.id())))) {
            history.committed(own.log, own.clusterId);
            upToDate.forEach(each -> each.applied = own.log);
        }
    }

    private void follow(SimulatedMember follower, SimulatedMember leader, boolean lags) {
        SimulatedDirectory own = follower.directory;
        own.term = leader.directory.term;
        follower.leads = false;
        follower.leader = configured(leader);
        follower.leaderHeardAt = network.now;
        if (!lags) {
            if (!SimulatedEntry.contains(leader.directory.log, follower.applied)) {
                throw new Violation(Kind.LOST_WRITE, leader + " overwrites what was applied by " + follower);
            }
            own.log = leader.directory.log;
            own.clusterId = PeerMessagePolicy.following(own.clusterId, leader.directory.clusterId);
            follower.host.knowsCluster = true;
        }
    }

    /** Changes the configuration; false if the leader cannot do that now. */
    boolean change(SimulatedMember leader, Membership next) {
        SimulatedDirectory own = leader.directory;
        Membership now = own.membership();
        if (next.equals(now)) {
            return true;
        }
        Predicate<Member> answers = member -> {
            SimulatedMember peer = reach(member, leader);
            return peer != null && peer.directory.term <= own.term;
        };
        long added =
                next.voters().stream().filter(voter -> !now.isVoter(voter.id())).count();
        boolean changesMajority = 2 * added >= next.voters().size()
                && !(now.voters().size() == 1 && added == 1 && next.voters().size() == 2);
        if (!leader.leads
                || changesMajority
                || !now.isQuorum(answers)
                || !next.isQuorum(answers)
                || !next.all().stream()
                        .filter(member -> !now.all().contains(member))
                        .allMatch(answers)) {
            return false;
        }
        own.log = own.log.next(own.term, next, own.log.lineage());
        network.note(() -> "change to " + next);
        // A removed voter learns of it with the joint configuration; a removed learner may not.
        replicate(
                leader,
                Stream.concat(next.all().stream(), now.voters().stream().filter(answers))
                        .distinct()
                        .toList(),
                false);
        leader.leads &= next.isVoter(own.member.id());
        return true;
    }

    /** Whether a linearizable read succeeds, as {@code ReadBarrier} decides it; checks what it would return. */
    boolean read(SimulatedMember reader) {
        Membership membership = reader.membership();
        if (reader.applied == null
                || reader.isPaused
                || membership.find(reader.self().id()) == null) {
            return false;
        }
        int answers = 0;
        for (Member voter : membership.voters()) {
            SimulatedMember peer = voter.id().equals(reader.self().id()) ? reader : network.at(voter, reader);
            if (peer == null
                    || !network.rules.reportsPosition(
                            peer.self(),
                            peer.directory.clusterId,
                            peer.membership(),
                            reader.self(),
                            new Envelope(reader.directory.clusterId, voter.id()))) {
                continue;
            }
            if (peer.directory.membershipIndex() <= reader.directory.membershipIndex()
                    && peer.directory.lastIndex() <= reader.applied.index()) {
                answers++;
            }
        }
        if (answers <= membership.voters().size() / 2) {
            return false;
        }
        history.read(reader);
        return true;
    }
}
