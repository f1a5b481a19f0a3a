package io.concordcache.raft.membership;

import io.concordcache.raft.store.ClusterStatus.Role;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.Response.ProbeResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides how the surviving members continue after the quorum is permanently lost. Raft has no safe way to do that: the
 * operator guarantees that the members which do not respond are not running.
 */
public final class RecoveryPolicy {
    /** How long a quorum must fail to elect a leader before it may be recovered. */
    static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(10);

    /** The outcome of a request to recover. */
    public sealed interface Outcome {}

    /** This member has the newest log, and continues with this configuration. */
    public record Proceed(Membership membership) implements Outcome {}

    /** Another member has the newest log. */
    public record Forward(Member to) implements Outcome {}

    public record Refused(String why) implements Outcome {}

    private RecoveryPolicy() {}

    /**
     * Decides one request.
     *
     * @param isElectionStalled see {@link MembershipDecider#isElectionStalled}
     */
    public static Outcome decide(ProbeResults peers, boolean isElectionStalled) {
        ProbeResult own = peers.own();
        List<ProbeResult> survivors = peers.all()
                .filter(here -> here.clusterId().matches(own.clusterId()))
                .toList();
        for (ProbeResult here : survivors) {
            if (here.status().role() == Role.LEADER) {
                return new Refused("the cluster has a leader, " + here.member() + ", so there is nothing to recover");
            }
            if (here.status().role() == Role.IMPAIRED) {
                return new Refused(here.member() + " is running but cannot read or write its log ("
                        + here.status().problem() + "); repair or stop it first");
            }
        }
        ProbeResult other = otherCluster(peers);
        if (other != null) {
            return new Refused(
                    other.member() + " belongs to another cluster of the same name, and a recovery would"
                            + " cause split brain. Stop the members of the cluster that you abandon; concord status shows their cluster ids");
        }
        ProbeResult best = survivors.stream()
                .filter(here -> !here.members().isEmpty())
                .max(byLog())
                .orElse(null);
        if (best == null) {
            return new Refused("no responding member has any data; start one that does, or start all members of the"
                    + " list to bootstrap an empty cluster");
        }
        if (best.incarnation() != own.incarnation()) {
            return new Forward(best.member());
        }
        if (peers.hasQuorum(own) && !isElectionStalled) {
            return new Refused("a quorum of the voters " + own.members() + " is running, so they elect a leader by"
                    + " themselves; concord status shows what to do if they cannot");
        }
        return new Proceed(remaining(peers));
    }

    /** Describes the recovery to this configuration and what it loses, as a phrase that completes "this would". */
    public static String describe(ProbeResults peers, Membership next) {
        ProbeResult own = peers.own();
        Set<String> withData = peers.all()
                .filter(here -> !here.members().isEmpty() && here.clusterId().matches(own.clusterId()))
                .map(here -> here.member().id())
                .collect(Collectors.toSet());
        List<Member> lost = own.all().stream()
                .filter(member -> !withData.contains(member.id()))
                .toList();
        String effect = "continue with the voters " + next.voters() + " from the log of "
                + own.member().name() + ", which ends at index " + own.status().lastIndex();
        return lost.isEmpty()
                ? effect + ". All members respond, so no acknowledged write is lost"
                : effect + ", and lose any writes that only " + lost + " have. If those still have their directories,"
                        + " start them instead; if they are still running, there will be two clusters";
    }

    /** Returns a member with data of a different cluster than this member's or the others', or null. */
    private static @Nullable ProbeResult otherCluster(ProbeResults peers) {
        List<ProbeResult> withData =
                peers.all().filter(here -> !here.members().isEmpty()).toList();
        return withData.stream()
                .filter(here -> !here.clusterId().matches(peers.own().clusterId())
                        || !here.clusterId().matches(withData.get(0).clusterId()))
                .findFirst()
                .orElseGet(peers::otherCluster);
    }

    /** Compares by term first (Raft, 5.4.1). All survivors get the same order. */
    private static Comparator<ProbeResult> byLog() {
        return Comparator.<ProbeResult>comparingLong(here -> here.clusterId().epoch())
                .thenComparingLong(ProbeResult::lastTerm)
                .thenComparingLong(here -> here.status().lastIndex())
                .thenComparing(here -> Membership.of(here).isVoter(here.member().id()))
                .thenComparing(here -> here.member().id(), Comparator.reverseOrder());
    }

    /**
     * Returns this member, the voters that would vote for it, and the learners. Ratis can neither change a member's
     * address nor demote a running voter, so all others are dropped and rejoin as new incarnations.
     */
    private static Membership remaining(ProbeResults peers) {
        ProbeResult own = peers.own();
        Member self = own.member();
        List<Member> voters = new ArrayList<>(List.of(self));
        List<Member> replicas = new ArrayList<>();
        for (Member member : RemovalDetector.hasMoved(peers) ? List.<Member>of() : own.all()) {
            ProbeResult here = peers.from(member, own.clusterId());
            if (here == null || member.id().equals(self.id())) {
                continue;
            }
            Membership view = Membership.of(here);
            if (view.isVoter(member.id()) && view.isVoter(self.id())) {
                voters.add(member);
            } else if (view.replicas().contains(member)) {
                replicas.add(member);
            }
        }
        return new Membership(voters, replicas);
    }
}
