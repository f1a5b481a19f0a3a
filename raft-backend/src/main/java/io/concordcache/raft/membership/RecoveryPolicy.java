package io.concordcache.raft.membership;

import io.concordcache.raft.store.ClusterStatus.Role;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.Response.Here;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides how the surviving members continue after the quorum is lost for good. Raft has no safe way to do that: the operator
 * promises that the members which do not answer are not running.
 */
public final class RecoveryPolicy {
    /** For how long a quorum must elect no leader before it may be recovered. */
    static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(10);

    /** What a member does when it is asked to recover. */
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
     * @param isElectionStalled see {@link MemberPolicy#isElectionStalled}
     */
    public static Outcome decide(Peers peers, boolean isElectionStalled) {
        Here own = peers.own();
        List<Here> survivors = peers.all()
                .filter(here -> here.clusterId().matches(own.clusterId()))
                .toList();
        for (Here here : survivors) {
            if (here.status().role() == Role.LEADER) {
                return new Refused("the cluster has a leader, " + here.member() + ": nothing is to be recovered");
            }
            if (here.status().role() == Role.IMPAIRED) {
                return new Refused(here.member() + " is running but cannot read or write its log ("
                        + here.status().problem() + "); repair or stop it first");
            }
        }
        Here other = otherCluster(peers);
        if (other != null) {
            return new Refused(
                    other.member() + " belongs to another cluster of the same name, and a recovery would"
                            + " make two. Stop the members of the cluster that you give up; concord status shows their cluster ids");
        }
        Here best = survivors.stream()
                .filter(here -> !here.members().isEmpty())
                .max(byLog(survivors))
                .orElse(null);
        if (best == null) {
            return new Refused("no member that answers has any data; start one that has, or start all members of the"
                    + " list to bootstrap an empty cluster");
        }
        if (best.incarnation() != own.incarnation()) {
            return new Forward(best.member());
        }
        if (peers.hasQuorum(own) && !isElectionStalled) {
            return new Refused("a quorum of the voters " + own.members() + " is running, so they elect a leader by"
                    + " themselves; try again if there is none after " + SETTLE_TIMEOUT.toSeconds()
                    + " s");
        }
        return new Proceed(remaining(peers));
    }

    /** A member with data of another cluster than this member's, or than that of the others; null if there is none. */
    private static @Nullable Here otherCluster(Peers peers) {
        List<Here> withData =
                peers.all().filter(here -> !here.members().isEmpty()).toList();
        return withData.stream()
                .filter(here -> !here.clusterId().matches(peers.own().clusterId())
                        || !here.clusterId().matches(withData.get(0).clusterId()))
                .findFirst()
                .orElseGet(peers::otherCluster);
    }

    /** By term first (Raft, 5.4.1), unless a member of an older release does not tell it. All survivors get the same order. */
    private static Comparator<Here> byLog(List<Here> survivors) {
        boolean knowsTerms = survivors.stream().allMatch(here -> here.details() != null);
        return Comparator.<Here>comparingLong(here -> here.clusterId().epoch())
                .thenComparingLong(here -> knowsTerms ? here.lastTerm() : 0)
                .thenComparingLong(here -> here.status().lastIndex())
                .thenComparing(here -> Membership.of(here).isVoter(here.member().id()))
                .thenComparing(here -> here.member().id(), Comparator.reverseOrder());
    }

    /**
     * This member, the voters that would vote for it, and the replicas. Ratis neither changes the address of a member nor takes
     * the vote from a running one, so all others are dropped and rejoin as new incarnations.
     */
    private static Membership remaining(Peers peers) {
        Here own = peers.own();
        Member self = own.member();
        List<Member> voters = new ArrayList<>(List.of(self));
        List<Member> replicas = new ArrayList<>();
        for (Member member : RemovalPolicy.hasMoved(peers) ? List.<Member>of() : own.all()) {
            Here here = peers.from(member, own.clusterId());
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
