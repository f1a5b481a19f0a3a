package io.concordcache.raft.membership;

import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.Response.ProbeResult;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Detects that the cluster continues without a member that holds data. The member's own log does not show that, and no
 * leader replicates to it any more.
 */
final class RemovalDetector {
    private RemovalDetector() {}

    /** Returns the decision for a member that was removed or replaced; null if it may still be a member. */
    static @Nullable Decision decide(MemberContext context, ProbeResults peers) {
        ProbeResult own = peers.own();
        ProbeResult original = originalOfCopy(peers);
        if (original != null) {
            return new Decision.Stop("its directory is a copy of that of " + original.member() + ", which is running."
                    + " Start this member with an empty directory and a name of its own");
        }
        ProbeResult newest = evidence(peers);
        if (newest == null || Membership.of(newest).find(own.member().id()) != null) {
            return null;
        }
        ClusterSettings cluster = context.cluster();
        Member self = context.self();
        Member successor = newest.all().stream()
                .filter(member -> member.name().equals(self.name()))
                .findFirst()
                .orElse(null);
        boolean isRecovered = newest.clusterId().epoch() > own.clusterId().epoch();
        String why = successor != null
                ? successor.address() + " started with an empty directory and took the place of " + self.name()
                : self + " was removed from the cluster of " + newest.members() + (isRecovered ? " by a recovery" : "");
        if (cluster.hasDynamicMembership() || cluster.startsEmpty() || (isRecovered && hasMoved(peers))) {
            return retire(context, why, own, newest.all());
        }
        return new Decision.Stop(why + "; its data is outdated. To run " + self.name() + " here, "
                + (context.hasDisk() ? "move the directory away and start it again" : "restart this member")
                + (successor != null || isRecovered
                        ? ""
                        : " with join, then run: concord members add " + IncarnationChooser.first(self)));
    }

    /** Returns the member that runs at the configured address with the same directory number as this one, or null. */
    private static @Nullable ProbeResult originalOfCopy(ProbeResults peers) {
        ProbeResult own = peers.own();
        Member configured = Membership.of(own).find(own.member().id());
        ProbeResult there = configured == null ? null : peers.at(configured);
        return there != null
                        && there.incarnation() == own.incarnation()
                        && !there.member().equals(own.member())
                ? there
                : null;
    }

    /**
     * Returns a member whose configuration is final and at least as new as this member's, or null. An entry that only a
     * minority has may be truncated; a recovery needs no quorum.
     */
    private static @Nullable ProbeResult evidence(ProbeResults peers) {
        ProbeResult own = peers.own();
        ProbeResult recovered = peers.others().stream()
                .filter(here -> !here.members().isEmpty() && here.clusterId().matches(own.clusterId()))
                .filter(here -> here.clusterId().epoch() > own.clusterId().epoch())
                .max(ProbeResults.BY_CONFIGURATION)
                .orElse(null);
        if (recovered != null) {
            return recovered;
        }
        ProbeResult newest = peers.running(own.clusterId());
        if (newest == null || ProbeResults.BY_CONFIGURATION.compare(newest, own) < 0) {
            return null;
        }
        boolean isAgreed = Membership.of(newest).isQuorum(voter -> {
            ProbeResult here = peers.from(voter, own.clusterId());
            return here != null && here.configurationIndex() == newest.configurationIndex();
        });
        return isAgreed ? newest : null;
    }

    /** Returns whether the configuration has this member at an address where it does not respond. */
    static boolean hasMoved(ProbeResults peers) {
        ProbeResult own = peers.own();
        Member configured = Membership.of(own).find(own.member().id());
        if (configured == null) {
            return false;
        }
        ProbeResult there = peers.at(configured);
        return there == null || there.incarnation() != own.incarnation();
    }

    static Decision.Retire retire(MemberContext context, String why, ProbeResult own, List<Member> contacts) {
        return new Decision.Retire(
                why,
                context.nextIncarnation(),
                LogPosition.of(own),
                context.cluster().startsEmpty() ? null : new Predecessor(own.clusterId(), contacts));
    }
}
