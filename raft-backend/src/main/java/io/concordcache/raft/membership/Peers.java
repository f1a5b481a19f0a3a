package io.concordcache.raft.membership;

import io.concordcache.raft.store.ClusterStatus.Role;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.ClusterId;
import io.concordcache.raft.wire.Response.Here;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A member's own state and the responses to one round of probes. Members are identified by id and cluster id, never by
 * address.
 */
public final class Peers {
    /** Orders the configurations of one cluster. */
    static final Comparator<Here> BY_CONFIGURATION = Comparator.<Here>comparingLong(
                    here -> here.clusterId().epoch())
            .thenComparingLong(Here::configurationIndex);

    private final Here own;
    private final Map<String, Here> byAddress;
    private final List<Here> others;

    /** @param byAddress the responses by probed address */
    public Peers(Here own, Map<String, Here> byAddress) {
        this.own = own;
        this.byAddress = new LinkedHashMap<>(byAddress);
        Set<Long> directories = new HashSet<>(Set.of(own.incarnation()));
        this.others = byAddress.values().stream()
                .filter(here -> directories.add(here.incarnation())) // one member may have several addresses
                .toList();
    }

    /**
     * Returns the members to probe next: those named in the responses, except at addresses already probed. A seed list
     * therefore only needs to lead to one member of the cluster.
     */
    public static List<Member> referrals(Collection<Here> answers, Set<String> asked) {
        Set<String> seen = new HashSet<>(asked);
        return answers.stream()
                .flatMap(here -> here.all().stream())
                .filter(member -> seen.add(member.address()))
                .toList();
    }

    public Here own() {
        return own;
    }

    public List<Here> others() {
        return others;
    }

    Stream<Here> all() {
        return Stream.concat(Stream.of(own), others.stream());
    }

    /** Returns the response from this member's address, whoever sent it, or null. */
    @Nullable
    Here at(Member member) {
        return member.address().equals(own.member().address()) ? own : byAddress.get(member.address());
    }

    /** Returns the response of exactly this member of this cluster at this address, or null. */
    @Nullable
    Here from(Member member, ClusterId cluster) {
        Here here = at(member);
        return here != null && is(here, member, cluster) ? here : null;
    }

    private static boolean is(Here here, Member member, ClusterId cluster) {
        return here.hasGroup()
                && here.member().id().equals(member.id())
                && here.clusterId().matches(cluster);
    }

    /** Returns the ids of the members of a configuration that responded. */
    public Set<String> answering(Membership membership) {
        return membership.all().stream()
                .filter(member -> {
                    Here here = from(member, own.clusterId());
                    return here != null && here.status().role() != Role.JOINING;
                })
                .map(Member::id)
                .collect(Collectors.toSet());
    }

    /** Returns the voters in a member's configuration that did not respond. */
    List<Member> missingVoters(Here view) {
        return view.members().stream()
                .filter(voter -> from(voter, view.clusterId()) == null)
                .toList();
    }

    /** Returns whether a quorum of the voters in a member's configuration responded. */
    boolean hasQuorum(Here view) {
        return Membership.of(view).isQuorum(voter -> from(voter, view.clusterId()) != null);
    }

    /**
     * Returns whether a quorum of the voters in a member's configuration has lost its data: members with their names
     * respond, but empty, as other incarnations or for another cluster. That configuration can never commit again.
     */
    boolean isLost(Here view) {
        return Membership.of(view).isQuorum(voter -> {
            List<Here> named = all().filter(here -> here.member().name().equals(voter.name()))
                    .toList();
            return !named.isEmpty() && named.stream().noneMatch(here -> is(here, voter, view.clusterId()));
        });
    }

    /** Returns the other members that hold a configuration which may still commit. */
    List<Here> surviving(ClusterId cluster) {
        return others.stream()
                .filter(here -> !here.members().isEmpty() && here.clusterId().matches(cluster) && !isLost(here))
                .toList();
    }

    /**
     * Returns the other member with the newest configuration of a cluster that has a quorum, or null.
     *
     * @param cluster {@link ClusterId#NONE} for any
     */
    public @Nullable Here running(ClusterId cluster) {
        return surviving(cluster).stream()
                .filter(view -> others.stream().noneMatch(other -> supersedes(other, view)))
                .filter(this::hasQuorum)
                .findFirst()
                .orElse(null);
    }

    /** Without ids, a lost configuration may be that of an earlier cluster. */
    private boolean supersedes(Here newer, Here older) {
        return !newer.members().isEmpty()
                && newer.clusterId().matches(older.clusterId())
                && BY_CONFIGURATION.compare(newer, older) > 0
                && ((newer.clusterId().isKnown() && older.clusterId().isKnown()) || !isLost(newer));
    }

    /** Returns a member of another cluster that has a quorum, or null. */
    @Nullable
    Here otherCluster() {
        Here running = running(ClusterId.NONE);
        if (running == null) {
            return null;
        }
        // Without ids: the configurations of one cluster only get newer.
        boolean haveIds = running.clusterId().isKnown() && own.clusterId().isKnown();
        boolean isOther = haveIds
                ? !running.clusterId().matches(own.clusterId())
                : (isLost(own) && BY_CONFIGURATION.compare(running, own) < 0);
        return isOther ? running : null;
    }
}
