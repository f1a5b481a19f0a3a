package io.concordcache.raft.membership;

import io.concordcache.raft.store.ClusterStatus.Role;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.ClusterId;
import io.concordcache.raft.wire.Response.ProbeResult;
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
public final class ProbeResults {
    /** Orders the configurations of one cluster. */
    static final Comparator<ProbeResult> BY_CONFIGURATION = Comparator.<ProbeResult>comparingLong(
                    here -> here.clusterId().epoch())
            .thenComparingLong(ProbeResult::configurationIndex);

    private final ProbeResult own;
    private final Map<String, ProbeResult> byAddress;
    private final List<ProbeResult> others;

    /** @param byAddress the responses by probed address */
    public ProbeResults(ProbeResult own, Map<String, ProbeResult> byAddress) {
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
    public static List<Member> referrals(Collection<ProbeResult> answers, Set<String> asked) {
        Set<String> seen = new HashSet<>(asked);
        return answers.stream()
                .flatMap(here -> here.all().stream())
                .filter(member -> seen.add(member.address()))
                .toList();
    }

    public ProbeResult own() {
        return own;
    }

    public List<ProbeResult> others() {
        return others;
    }

    Stream<ProbeResult> all() {
        return Stream.concat(Stream.of(own), others.stream());
    }

    /** Returns the response from this member's address, whoever sent it, or null. */
    @Nullable
    ProbeResult at(Member member) {
        return member.address().equals(own.member().address()) ? own : byAddress.get(member.address());
    }

    /** Returns the response of exactly this member of this cluster at this address, or null. */
    @Nullable
    ProbeResult from(Member member, ClusterId cluster) {
        ProbeResult here = at(member);
        return here != null && isSameMember(here, member, cluster) ? here : null;
    }

    private static boolean isSameMember(ProbeResult here, Member member, ClusterId cluster) {
        return here.hasGroup()
                && here.member().id().equals(member.id())
                && here.clusterId().matches(cluster);
    }

    /** Returns the ids of the members of a configuration that responded. */
    public Set<String> reachableIds(Membership membership) {
        return membership.all().stream()
                .filter(member -> {
                    ProbeResult here = from(member, own.clusterId());
                    return here != null && here.status().role() != Role.JOINING;
                })
                .map(Member::id)
                .collect(Collectors.toSet());
    }

    /** Returns the voters in a member's configuration that did not respond. */
    List<Member> missingVoters(ProbeResult view) {
        return view.members().stream()
                .filter(voter -> from(voter, view.clusterId()) == null)
                .toList();
    }

    /** Returns the voters of any known configuration at whose addresses nobody responded. */
    List<Member> silentVoters() {
        return all().flatMap(here -> here.members().stream())
                .distinct()
                .filter(voter -> at(voter) == null)
                .toList();
    }

    /** Returns whether a voter of any known configuration responded as another incarnation, or from another address. */
    boolean hasDisplacedVoter() {
        return all().flatMap(here -> here.members().stream())
                .anyMatch(voter -> all().map(ProbeResult::member)
                        .anyMatch(member -> member.name().equals(voter.name()) && !member.equals(voter)));
    }

    /** Returns whether no responding member has a log entry, as during a bootstrap. */
    boolean hasOnlyEmptyLogs() {
        return all().allMatch(here -> here.status().lastIndex() < 0);
    }

    /** Returns whether a quorum of the voters in a member's configuration responded. */
    boolean hasQuorum(ProbeResult view) {
        return Membership.of(view).isQuorum(voter -> from(voter, view.clusterId()) != null);
    }

    /** Returns whether a quorum of this member's voters responded, each with the same configuration as this member. */
    boolean hasAgreeingQuorum() {
        return Membership.of(own).isQuorum(voter -> {
            ProbeResult here = from(voter, own.clusterId());
            return here != null
                    && BY_CONFIGURATION.compare(here, own) == 0
                    && Set.copyOf(here.members()).equals(Set.copyOf(own.members()));
        });
    }

    /**
     * Returns whether a quorum of the voters in a member's configuration has lost its data: members with their names
     * respond, but empty, as other incarnations or for another cluster. That configuration can never commit again.
     */
    boolean isLost(ProbeResult view) {
        return Membership.of(view).isQuorum(voter -> {
            List<ProbeResult> named = all().filter(here -> here.member().name().equals(voter.name()))
                    .toList();
            return !named.isEmpty() && named.stream().noneMatch(here -> isSameMember(here, voter, view.clusterId()));
        });
    }

    /** Returns the other members that hold a configuration which may still commit. */
    List<ProbeResult> surviving(ClusterId cluster) {
        return others.stream()
                .filter(here -> !here.members().isEmpty() && here.clusterId().matches(cluster) && !isLost(here))
                .toList();
    }

    /**
     * Returns the other member with the newest configuration of a cluster that has a quorum, or null.
     *
     * @param cluster {@link ClusterId#NONE} for any
     */
    public @Nullable ProbeResult running(ClusterId cluster) {
        return surviving(cluster).stream()
                .filter(view -> others.stream().noneMatch(other -> supersedes(other, view)))
                .filter(this::hasQuorum)
                .findFirst()
                .orElse(null);
    }

    /** Without ids, a lost configuration may be that of an earlier cluster. */
    private boolean supersedes(ProbeResult newer, ProbeResult older) {
        return !newer.members().isEmpty()
                && newer.clusterId().matches(older.clusterId())
                && BY_CONFIGURATION.compare(newer, older) > 0
                && ((newer.clusterId().isKnown() && older.clusterId().isKnown()) || !isLost(newer));
    }

    /** Returns a member of another cluster that has a quorum, or null. */
    @Nullable
    ProbeResult otherCluster() {
        ProbeResult running = running(ClusterId.NONE);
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
