package io.concordcache.raft.client;

import io.concordcache.raft.store.Member;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a client asks the leader to serve its reads. Each move costs a revalidation, so the client waits until a leader has
 * lasted, and waits longer after each move that soon follows another. Time passes in ticks of {@link ServerPool#REFRESH_INTERVAL}.
 * Not thread-safe.
 */
final class LeaderMovePolicy {
    /** How long to wait before asking a leader again that has refused. */
    static final int REFUSAL_TICKS = 15;

    static final int MAX_PAUSE_TICKS = 32;

    /** After this long without a move, earlier moves no longer lengthen the pause. */
    static final int QUIET_TICKS = 150;

    private long now;
    private @Nullable Member lastLeader;
    private long refusedUntil;
    private long movedAt;
    private int pauseTicks;

    /**
     * Advances the time, and returns whether the client may ask this leader.
     *
     * @param leader null if it is unknown or unreachable
     */
    boolean tick(@Nullable Member leader) {
        now++;
        boolean hasLasted = leader != null && leader.equals(lastLeader);
        lastLeader = leader;
        if (!hasLasted) {
            refusedUntil = now;
        }
        return hasLasted && now >= refusedUntil && now >= movedAt + pauseTicks;
    }

    /** Records that the leader has enough clients, or is stopping. */
    void refused(Member leader) {
        lastLeader = leader;
        refusedUntil = now + REFUSAL_TICKS;
    }

    void moved() {
        pauseTicks = now - movedAt > QUIET_TICKS ? 1 : Math.max(1, Math.min(2 * pauseTicks, MAX_PAUSE_TICKS));
        movedAt = now;
    }
}
