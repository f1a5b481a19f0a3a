package io.concordcache.raft.membership;

import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.ClusterId;
import io.concordcache.raft.wire.Response.ProbeResult;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides for a member without a Raft group whether it bootstraps a cluster or joins one. A member that voted and forgot it could
 * vote twice, so one whose name the cluster knows joins as a new incarnation. Not thread-safe.
 */
final class JoinPolicy {
    private final MemberContext context;
    private final ClusterSettings cluster;
    private final BootstrapPolicy bootstrap;
    private final SeedList seeds;
    private final PeerSeedLists peerSeeds;
    private boolean hasProbedAgain;

    JoinPolicy(MemberContext context, PeerSeedLists peerSeeds) {
        this.peerSeeds = peerSeeds;
        this.context = context;
        this.cluster = context.cluster();
        this.bootstrap = new BootstrapPolicy(context);
        this.seeds = new SeedList(cluster.members());
    }

    /** Returns the seed list, merged with the lists of other members. */
    List<Member> list() {
        return seeds.members();
    }

    Decision decide(ProbeResults peers, long nowNanos) {
        Predecessor predecessor = context.predecessor();
        if (predecessor != null) {
            return join(peers, predecessor.clusterId());
        }
        if (cluster.joining() && !cluster.hasDynamicMembership()) {
            return cluster.others().isEmpty()
                    ? new Decision.Stop(
                            cluster.self()
                                    + " is to join a cluster, but the setting members names no other member; add the address of a running member")
                    : join(peers, ClusterId.NONE);
        }
        if (cluster.hasDynamicMembership() && !cluster.joining() && seeds.merge(lists(peers))) {
            return Decision.NONE;
        }
        Decision.Bootstrap decided = bootstrap.follow(peers);
        if (decided == null && !cluster.joining()) {
            decided = bootstrap.initiate(list(), peers, nowNanos);
            if (cluster.hasDynamicMembership() && !seeds.isAgreed(lists(peers))) {
                decided = null;
            }
        }
        boolean isFirstStart = !cluster.self().isLaterIncarnation() && !cluster.joining();
        String mismatch = decided != null || isFirstStart || cluster.startsEmpty() ? mismatch(peers) : null;
        if (mismatch != null) {
            return new Decision.Stop(mismatch);
        }
        if (decided != null) {
            return decided;
        }
        return isFirstStart ? firstStart(peers) : join(peers, ClusterId.NONE);
    }

    private List<List<Member>> lists(ProbeResults peers) {
        return others().map(peers::at)
                .filter(Objects::nonNull)
                .map(ProbeResult::configuredMembers)
                .toList();
    }

    private Stream<Member> others() {
        return list().stream().filter(member -> !member.equals(cluster.self()));
    }

    /**
     * Describes how the fixed lists of empty members differ; null if they agree, or if there will be no bootstrap. A
     * member that noticed the difference first has exited, so its last probe is used.
     */
    private @Nullable String mismatch(ProbeResults peers) {
        boolean hasData =
                peers.others().stream().anyMatch(here -> !here.members().isEmpty());
        if (cluster.hasDynamicMembership() || (hasData && !cluster.startsEmpty())) {
            return null;
        }
        for (Member other : cluster.others()) {
            ProbeResult here = peers.at(other);
            if (here != null && !IncarnationChooser.first(here.member()).equals(other) && !here.hasGroup()) {
                return "the member at " + other.address() + " is " + here.member() + ", but the list says " + other
                        + "; give all members the same list";
            }
            List<Member> list =
                    here == null ? peerSeeds.listOf(other) : here.hasGroup() ? null : here.configuredMembers();
            if (list != null && !names(list).equals(names(cluster.members()))) {
                return "the member lists differ: " + cluster.self() + " was started with " + cluster.members() + ", "
                        + other + " with " + list + "; give all members the same list";
            }
        }
        return null;
    }

    private static Set<String> names(List<Member> members) {
        return members.stream().map(Member::name).collect(Collectors.toSet());
    }

    /** A first incarnation can only take part in a bootstrap; if a cluster exists, a later incarnation replaces it. */
    private Decision firstStart(ProbeResults peers) {
        Member self = cluster.self();
        List<ProbeResult> existing = peers.others().stream()
                .filter(here -> !here.members().isEmpty())
                .toList();
        for (ProbeResult here : existing) {
            if (knowsName(here)
                    || (!cluster.hasDynamicMembership()
                            && names(here.configuredMembers()).contains(self.name()))) {
                if (!hasProbedAgain && mayPrecedeBootstrap(peers)) {
                    hasProbedAgain = true;
                    return Decision.NONE;
                }
                return lostDirectory(here);
            }
        }
        if (existing.isEmpty()) {
            return new Decision.Wait(withoutCluster(peers));
        }
        Member other = existing.get(0).member();
        return cluster.hasDynamicMembership()
                ? new Decision.Discard(self + " joins the cluster of " + other, context.nextIncarnation(), true)
                : new Decision.Stop("the cluster of " + other + " already exists and " + self.id()
                        + " is not a member; start it with join, then run: concord members add " + self);
    }

    /** Only the initiator knows whom it has included, and one round of probes may reach it before the bootstrap and its follower afterwards. */
    private boolean mayPrecedeBootstrap(ProbeResults peers) {
        Member initiator = Collections.min(list(), Comparator.comparing(Member::name));
        ProbeResult answer = peers.at(initiator);
        return !initiator.equals(cluster.self()) && (answer == null || !answer.hasGroup());
    }

    private boolean knowsName(ProbeResult here) {
        return here.all().stream()
                .anyMatch(known -> known.name().equals(cluster.self().name()));
    }

    private Decision lostDirectory(ProbeResult witness) {
        return new Decision.Discard(
                "the member " + cluster.self().name() + " has lost its directory: " + witness.member()
                        + " knows it with other data. It rejoins as a new incarnation",
                context.nextIncarnation(),
                false);
    }

    private Decision join(ProbeResults peers, ClusterId wanted) {
        ProbeResult running = peers.running(wanted);
        if (running == null) {
            return whyNotJoined(context, peers, wanted, withoutCluster(peers));
        }
        if (!cluster.self().isLaterIncarnation() && knowsName(running)) {
            return lostDirectory(running);
        }
        // The epoch comes with the log.
        return new Decision.Join(new ClusterId(running.clusterId().bootstrap(), 0));
    }

    /**
     * Explains why a member that is in no configuration finds no cluster to join.
     *
     * @param otherwise the reason if no member has data
     */
    static Decision.Wait whyNotJoined(MemberContext context, ProbeResults peers, ClusterId wanted, String otherwise) {
        ProbeResult other = peers.running(ClusterId.NONE);
        if (other != null) {
            return new Decision.Wait(OperatorAdvice.otherCluster(context, other));
        }
        return peers.all()
                .filter(here -> !here.members().isEmpty() && here.clusterId().matches(wanted))
                .max(ProbeResults.BY_CONFIGURATION)
                .map(newest -> OperatorAdvice.noQuorum(context, peers, newest))
                .orElseGet(() -> new Decision.Wait(otherwise));
    }

    private String withoutCluster(ProbeResults peers) {
        List<Member> missing = others().filter(member -> {
                    ProbeResult here = peers.at(member);
                    return here == null || !here.member().name().equals(member.name());
                })
                .toList();
        if (context.predecessor() != null) {
            return "no member of this member's cluster responds. Start them; if the cluster is gone for good, "
                    + OperatorAdvice.reset(context);
        }
        if (cluster.joining()) {
            return "there is no cluster to join at " + cluster.others()
                    + ". Start its members, or correct the list of members and restart this member";
        }
        return missing.isEmpty()
                ? "all of " + list()
                        + " respond, and the one whose name sorts first is about to bootstrap the cluster. If that does not happen,"
                        + " correct the list of members on each of them and restart this member"
                : "no response from " + missing + ". At the first start all members of the list must run: start them,"
                        + " or correct the list of members and restart this member";
    }
}
