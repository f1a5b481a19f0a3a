package io.concordcache.raft.membership;

import io.concordcache.raft.store.Member;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides, on the leader, which members vote where membership is dynamic: as many as allowed, and none that stays unreachable
 * while a replica could take its place. Decides one change at a time and holds no state.
 */
public final class VoterPolicy {
    /** One that has been silent for longer is not counted on. */
    private static final long ANSWERS_MILLIS = 1_000;

    /**
     * What the leader knows of another member: for how long it has not answered, and up to where its log matches. A leader that has just
     * been elected does not know yet who answers; then nothing matches.
     */
    public record Seen(long silentMillis, long matched) {
        boolean answers() {
            return matched >= 0 && silentMillis < ANSWERS_MILLIS;
        }

        /** The same of one that was asked and did not answer. */
        public Seen unanswered() {
            return new Seen(Math.max(silentMillis, ANSWERS_MILLIS), matched);
        }

        boolean isKnown() {
            return matched >= 0 || silentMillis >= ANSWERS_MILLIS;
        }
    }

    private final int most;
    private final long awayMillis;

    /**
     * @param most how many members vote at most
     * @param away after so long without an answer another takes the place of a member
     */
    public VoterPolicy(int most, Duration away) {
        this.most = most;
        this.awayMillis = away.toMillis();
    }

    /**
     * The next change; null if all is as it should be.
     *
     * @param seen of each member but the leader
     */
    public @Nullable Membership next(Membership now, Member leader, Function<Member, Seen> seen) {
        Member heir = heir(now, leader, seen);
        Member gone = now.voters().stream()
                .filter(voter -> isAway(voter, leader, seen))
                .findFirst()
                .orElse(null);
        int voters = now.voters().size();
        if (heir != null && voters < most) {
            return now.withVoter(heir);
        }
        if (gone != null && (heir != null || voters > most)) {
            return voters > most || heir == null
                    ? now.without(gone)
                    : now.without(gone).withVoter(heir);
        }
        return now.replicas().stream()
                .filter(replica -> isAway(replica, leader, seen))
                .findFirst()
                .map(now::without)
                .orElse(null);
    }

    private boolean isAway(Member member, Member leader, Function<Member, Seen> seen) {
        return !member.equals(leader) && seen.apply(member).silentMillis >= awayMillis;
    }

    /** The replica that answers and has most of the log. */
    private static @Nullable Member heir(Membership now, Member not, Function<Member, Seen> seen) {
        return now.replicas().stream()
                .filter(replica -> !replica.equals(not) && seen.apply(replica).answers())
                .max(Comparator.comparingLong(replica -> seen.apply(replica).matched()))
                .orElse(null);
    }

    /**
     * What comes of it when a member leaves in order: a replica takes its place, and those that would be missed for a majority
     * are not waited for. The last that votes stays until another votes. Null if it is not known yet who answers.
     */
    public @Nullable Membership without(Member leaving, Membership now, Member leader, Function<Member, Seen> seen) {
        if (!now.voters().contains(leaving)) {
            return now.without(leaving);
        }
        if (now.voters().stream()
                .anyMatch(voter -> !voter.equals(leader)
                        && !voter.equals(leaving)
                        && !seen.apply(voter).isKnown())) {
            return null;
        }
        Member heir = heir(now, leaving, seen);
        if (now.voters().size() == 1) {
            return heir == null ? now : now.withVoter(heir);
        }
        Membership left = now.without(leaving);
        if (heir != null && left.voters().size() > 1) { // Raft servers refuse to change half of the voters at once
            return left.withVoter(heir);
        }
        List<Member> silent = left.voters().stream()
                .filter(voter -> !voter.equals(leader) && !seen.apply(voter).answers())
                .toList();
        if (2 * silent.size() >= left.voters().size()) {
            for (Member away : silent) {
                left = left.without(away);
            }
        }
        return left;
    }

    /** As {@link #without}, but null unless a replica takes the voter's place. */
    public @Nullable Membership replacing(Member voter, Membership now, Member leader, Function<Member, Seen> seen) {
        Membership next = without(voter, now, leader, seen);
        return next == null
                        || next.equals(now)
                        || next.voters().size() < now.voters().size()
                ? null
                : next;
    }
}
