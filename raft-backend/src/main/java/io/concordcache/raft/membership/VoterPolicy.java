package io.concordcache.raft.membership;

import io.concordcache.raft.store.Member;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides, on the leader, which members vote with dynamic membership: as many as allowed, and none that stays
 * unreachable while a learner could replace it. Decides one change at a time and holds no state.
 */
public final class VoterPolicy {
    /** A member that has been silent for longer is treated as unresponsive. */
    private static final long RESPONSIVE_MILLIS = 1_000;

    /**
     * The leader's view of another member: how long it has been silent, and its match index. The match index is
     * negative until the member has responded to a newly elected leader.
     */
    public record FollowerStatus(long silentMillis, long matched) {
        boolean isResponsive() {
            return matched >= 0 && silentMillis < RESPONSIVE_MILLIS;
        }

        /** Returns a copy for a member that did not respond to a probe. */
        public FollowerStatus asUnresponsive() {
            return new FollowerStatus(Math.max(silentMillis, RESPONSIVE_MILLIS), matched);
        }

        boolean isKnown() {
            return matched >= 0 || silentMillis >= RESPONSIVE_MILLIS;
        }
    }

    private final int maxVoters;
    private final long unreachableMillis;

    /**
     * @param maxVoters the maximum number of voters
     * @param away how long a member may be unreachable before it is replaced
     */
    public VoterPolicy(int maxVoters, Duration away) {
        this.maxVoters = maxVoters;
        this.unreachableMillis = away.toMillis();
    }

    /**
     * Returns the next change, or null if none is needed.
     *
     * @param seen the status of each member except the leader
     */
    public @Nullable Membership next(Membership now, Member leader, Function<Member, FollowerStatus> seen) {
        Member successor = bestLearner(now, leader, seen);
        Member gone = now.voters().stream()
                .filter(voter -> isUnreachable(voter, leader, seen))
                .findFirst()
                .orElse(null);
        int voters = now.voters().size();
        if (successor != null && voters < maxVoters) {
            return now.withVoter(successor);
        }
        if (gone != null && (successor != null || voters > maxVoters)) {
            return voters > maxVoters || successor == null
                    ? now.without(gone)
                    : now.without(gone).withVoter(successor);
        }
        return now.replicas().stream()
                .filter(replica -> isUnreachable(replica, leader, seen))
                .findFirst()
                .map(now::without)
                .orElse(null);
    }

    private boolean isUnreachable(Member member, Member leader, Function<Member, FollowerStatus> seen) {
        return !member.equals(leader) && seen.apply(member).silentMillis >= unreachableMillis;
    }

    /** Returns the responsive learner with the longest log, or null. */
    private static @Nullable Member bestLearner(Membership now, Member not, Function<Member, FollowerStatus> seen) {
        return now.replicas().stream()
                .filter(replica -> !replica.equals(not) && seen.apply(replica).isResponsive())
                .max(Comparator.comparingLong(replica -> seen.apply(replica).matched()))
                .orElse(null);
    }

    /**
     * Returns the configuration after a member leaves gracefully. A learner replaces it, and unresponsive voters that
     * would prevent a quorum are dropped. The last voter stays until there is another. Returns null if it is not known
     * yet which members respond.
     */
    public @Nullable Membership without(
            Member leaving, Membership now, Member leader, Function<Member, FollowerStatus> seen) {
        if (!now.voters().contains(leaving)) {
            return now.without(leaving);
        }
        if (now.voters().stream()
                .anyMatch(voter -> !voter.equals(leader)
                        && !voter.equals(leaving)
                        && !seen.apply(voter).isKnown())) {
            return null;
        }
        Member successor = bestLearner(now, leaving, seen);
        if (now.voters().size() == 1) {
            return successor == null ? now : now.withVoter(successor);
        }
        Membership left = now.without(leaving);
        if (successor != null && left.voters().size() > 1) { // Raft servers refuse to change half of the voters at once
            return left.withVoter(successor);
        }
        List<Member> silent = left.voters().stream()
                .filter(voter -> !voter.equals(leader) && !seen.apply(voter).isResponsive())
                .toList();
        if (2 * silent.size() >= left.voters().size()) {
            for (Member away : silent) {
                left = left.without(away);
            }
        }
        return left;
    }

    /** As {@link #without}, but returns null unless a learner replaces the voter. */
    public @Nullable Membership replacing(
            Member voter, Membership now, Member leader, Function<Member, FollowerStatus> seen) {
        Membership next = without(voter, now, leader, seen);
        return next == null
                        || next.equals(now)
                        || next.voters().size() < now.voters().size()
                ? null
                : next;
    }
}
