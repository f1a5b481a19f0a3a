package io.concordcache.raft.membership;

import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.ClusterId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Decides, on the leader, whether a member is added and which member it replaces. */
public final class AdmissionPolicy {
    /** The outcome of a request to add a member. */
    public sealed interface Outcome {}

    /** The configuration with the member; unchanged if it was added before. */
    public record Admitted(Membership next) implements Outcome {}

    public record Refused(String why) implements Outcome {}

    private AdmissionPolicy() {}

    /**
     * Decides one request.
     *
     * @param cluster the leader's settings
     * @param isRunning whether a member of the configuration responds with the expected identity
     */
    public static Outcome decide(
            ClusterSettings cluster, ClusterId clusterId, Membership now, Member added, Predicate<Member> isRunning) {
        if (added.isLaterIncarnation() && now.all().contains(added)) {
            return new Admitted(now);
        }
        List<Member> replaced = new ArrayList<>();
        for (Member known : now.all()) {
            boolean sameName = known.name().equals(added.name());
            if (!sameName && !known.address().equals(added.address())) {
                continue;
            }
            if (!added.isLaterIncarnation() || !(sameName || cluster.hasDynamicMembership())) {
                return new Refused("there is already a member " + known);
            }
            if (isRunning.test(known)) {
                return new Refused("the member " + known + " is running, so " + added.address()
                        + " cannot replace it; give each member a unique name");
            }
            replaced.add(known);
        }
        if (!replaced.isEmpty()) {
            Membership next = now.replacing(replaced.get(0), added);
            return new Admitted(replaced.size() == 1 ? next : next.without(replaced.get(1)));
        }
        if (cluster.hasDynamicMembership()) {
            return new Admitted(now.withReplica(added));
        }
        if (cluster.startsEmpty()) {
            return new Refused(fixedList("members add"));
        }
        // A recovery drops members that the list still names, and they return without a command.
        boolean wasDropped = clusterId.epoch() > 0
                && cluster.members().stream().anyMatch(listed -> listed.name().equals(added.name()));
        return added.isLaterIncarnation() && !wasDropped
                ? new Refused(added.name() + " is not a member; start it with join and an empty directory, then run:"
                        + " concord members add " + IncarnationChooser.first(added))
                : new Admitted(now.withVoter(added));
    }

    /**
     * Explains why a command is refused under {@code start-empty}: members compute a quorum from their list, so no
     * other member may vote.
     */
    public static String fixedList(String command) {
        return command + " is not available with lost-majority start-empty, where the list names all members;"
                + " start each member with lost-majority wait first";
    }
}
