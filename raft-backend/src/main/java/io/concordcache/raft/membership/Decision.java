package io.concordcache.raft.membership;

import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.ClusterId;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A member's next membership action. */
public sealed interface Decision {
    /** Nothing is to be done, and nothing is wrong. */
    Wait NONE = new Wait(null);

    /**
     * Wait, since nothing can be done now.
     *
     * @param problem why the member cannot serve and what an operator can do; null if the condition is expected to pass
     * @param advisesRecovery whether the remedy is a forced recovery, which is unsafe while members may still return
     */
    record Wait(@Nullable String problem, boolean advisesRecovery) implements Decision {
        public Wait(@Nullable String problem) {
            this(problem, false);
        }
    }

    /**
     * Open the Raft group with its initial configuration.
     *
     * @param self the member's id in it, which may be a new incarnation
     * @param directories directory numbers of the other initial members by member id; only the member that decided knows them
     */
    record Bootstrap(Member self, Membership membership, ClusterId clusterId, Map<String, Long> directories)
            implements Decision {}

    /** Open an empty Raft group and wait to be added to this cluster. */
    record Join(ClusterId clusterId) implements Decision {}

    /** Ask the leader to add this member. */
    record RequestAdmission(Member leader) implements Decision {}

    /** Store this cluster id, if the member is still in this term. */
    record AssignId(ClusterId clusterId, long term) implements Decision {}

    /** Write this configuration into the log without a quorum, and restart the Raft server. */
    record Recover(Membership membership) implements Decision {}

    /**
     * Discard an incarnation that has no log entry, or fewer than the retired data. Restore retired data; without any,
     * start as {@code next}.
     *
     * @param isExpected whether this is the normal path of a new member, which needs no warning
     */
    record Discard(String why, Member next, boolean isExpected) implements Decision {}

    /**
     * Set the data aside and rejoin as a new incarnation.
     *
     * @param position where the log of the data ends
     * @param predecessor what the next incarnation is bound to; null if it may bootstrap another cluster
     */
    record Retire(
            String why,
            Member next,
            LogPosition position,
            @Nullable Predecessor predecessor) implements Decision {}

    /** Stop serving, and leave the directory as it is. */
    record Stop(String why) implements Decision {}
}
