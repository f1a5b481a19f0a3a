package io.concordcache.raft.membership;

import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.ClusterId;
import io.concordcache.raft.wire.Response.ProbeResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Decides when members without data bootstrap a cluster: when all listed members are empty or, with
 * {@code lost-majority: start-empty}, a majority. The first of them by name generates the cluster id and fixes the
 * configuration, and the others follow it. Each member follows once, so at most one of two concurrent bootstraps gets a
 * quorum. Not thread-safe.
 */
final class BootstrapPolicy {
    /** Half of the time after which a start fails. */
    private static final Duration MAX_FIXED_LIST_DELAY = Duration.ofMinutes(1);

    private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.\\d+){3}|::1", Pattern.CASE_INSENSITIVE);

    private final MemberContext context;

    private Set<String> empty = Set.of();
    private long emptySince;

    BootstrapPolicy(MemberContext context) {
        this.context = context;
    }

    /** Returns the bootstrap in which another member has included this one, or null. */
    Decision.@Nullable Bootstrap follow(ProbeResults peers) {
        Member self = context.self();
        for (ProbeResult here : peers.others()) {
            Member listed = here.all().stream()
                    .filter(member -> member.name().equals(self.name())
                            && member.address().equals(self.address()))
                    .findFirst()
                    .orElse(null);
            // The id of a later incarnation implies its directory; that of a first one does not.
            boolean isMeant = here.callerIncarnation() == peers.own().incarnation()
                    || (self.isLaterIncarnation() && self.equals(listed));
            if (listed != null && isMeant) {
                return new Decision.Bootstrap(
                        listed,
                        Membership.of(here),
                        new ClusterId(here.clusterId().bootstrap(), 0),
                        Map.of());
            }
        }
        return null;
    }

    /**
     * Returns the bootstrap that this member initiates; null if another member has to, or it is too early.
     *
     * @param list all initial members, this one included
     */
    Decision.@Nullable Bootstrap initiate(List<Member> list, ProbeResults peers, long nowNanos) {
        Map<String, ProbeResult> without = new HashMap<>();
        for (Member member : list) {
            ProbeResult here = peers.at(member);
            if (here != null
                    && !here.hasGroup()
                    && here.member().name().equals(member.name())
                    && PeerSeedLists.covers(
                            here.configuredMembers(), List.of(context.self()))) { // else it could not follow
                without.put(member.name(), here);
            }
        }
        boolean all = without.size() == list.size();
        if (!all) { // the old cluster may mistake a first incarnation for the member that it knows
            without.values().removeIf(here -> !here.member().isLaterIncarnation());
        }
        boolean isLed = peers.others().stream().anyMatch(here -> here.leader() != null);
        boolean isMajority = context.cluster().startsEmpty() && without.size() > list.size() / 2;
        if (all ? existingClusterMayContinue(peers) : isLed || !isMajority) {
            empty = Set.of();
            return null;
        }
        if (!empty.equals(without.keySet())) {
            empty = Set.copyOf(without.keySet());
            emptySince = nowNanos;
        }
        boolean isFirst = context.self().name().equals(Collections.min(empty));
        if (!isFirst || nowNanos - emptySince < delay(all).toNanos()) {
            return null;
        }
        return bootstrap(list, without, all);
    }

    /**
     * Returns whether members outside the list have a cluster that takes precedence. With disks any data does, since a
     * recovery can use it. Without disks, a cluster whose voters have all restarted is lost.
     */
    private boolean existingClusterMayContinue(ProbeResults peers) {
        return !peers.surviving(ClusterId.NONE).isEmpty()
                || (context.hasDisk()
                        && peers.others().stream()
                                .anyMatch(here -> here.status().lastIndex() >= 0));
    }

    /**
     * Returns how long the same members must have been empty. If members outside the list may exist, their read leases
     * must expire, and a cluster that they still run needs time to announce itself.
     */
    private Duration delay(boolean all) {
        ClusterSettings cluster = context.cluster();
        if (all && !cluster.hasDynamicMembership()) {
            return fixedListDelay();
        }
        Duration least = all ? PeerSeedLists.ANNOUNCEMENT_TIMEOUT : cluster.away();
        return Collections.max(List.of(least, context.readLease().multipliedBy(2)));
    }

    /**
     * Empty members cannot tell a first start from a loss of their data. Clients may still hold leases from hosts that
     * have vanished, and the cluster may have outgrown the list. On loopback, the end of a process closes its clients'
     * connections, which ends their leases.
     */
    private Duration fixedListDelay() {
        if (context.cluster().members().stream()
                .allMatch(member -> LOOPBACK.matcher(member.host()).matches())) {
            return Duration.ZERO;
        }
        Duration lease = context.readLease().plus(context.readLease().dividedBy(10)); // clock rates differ
        return Collections.max(
                List.of(PeerSeedLists.ANNOUNCEMENT_TIMEOUT, Collections.min(List.of(lease, MAX_FIXED_LIST_DELAY))));
    }

    /** If other members may still have data, each member gets an id that no configuration has had. */
    private Decision.Bootstrap bootstrap(List<Member> list, Map<String, ProbeResult> without, boolean all) {
        Member self = context.self();
        List<Member> members = new ArrayList<>();
        Map<String, Long> directories = new HashMap<>();
        for (Member listed : list) {
            ProbeResult here = without.get(listed.name());
            Member member = all && here != null
                    ? here.member()
                    : listed.nextIncarnation((int) context.random().getAsLong());
            members.add(member);
            if (listed.name().equals(self.name())) {
                self = member;
            } else if (here != null) {
                directories.put(here.member().id(), here.incarnation());
            }
        }
        int voters =
                context.cluster().hasDynamicMembership() ? context.cluster().voters() : members.size();
        return new Decision.Bootstrap(self, Membership.of(members, voters), context.newClusterId(0), directories);
    }
}
