package io.concordcache.raft.ratis.replication;

import java.util.List;
import org.apache.ratis.util.Timestamp;

/**
 * How soon a follower is sent new entries. Those that no write waits for get many in one message: else each write would wake every member.
 * See docs/adr/0030-fewer-messages-under-load.md.
 */
public enum ReplicationPriority {
    /** A write may wait for it. */
    AT_ONCE(0),
    /** It votes, but quicker ones are a majority. When one of those stalls, a write takes so much longer. */
    SPARE(2_000),
    /** It does not vote. */
    REPLICA(10_000);

    /** Where entries come so seldom there is nothing to join. */
    private static final long IDLE_MILLIS = 3;

    private final long delayMicros;

    ReplicationPriority(long delayMicros) {
        this.delayMicros = delayMicros;
    }

    /** For how long entries wait at most. */
    long delayMicros() {
        return delayMicros;
    }

    /**
     * How far a follower is.
     *
     * @param matching up to where it has confirmed the log
     * @param isAwaited whether it gets entries at once anyway
     * @param answered when it was heard last
     */
    record Progress(long matching, boolean isAwaited, Timestamp answered) {
        private boolean isAheadOf(Progress other) {
            return matching == other.matching
                    ? isAwaited || answered.compareTo(other.answered) < 0
                    : matching > other.matching;
        }
    }

    /**
     * Of a follower that votes, and that is not awaited.
     *
     * @param idleMillis since it was last sent anything
     * @param others the other followers that vote
     */
    static ReplicationPriority ofVoter(Progress follower, long idleMillis, List<Progress> others) {
        int ahead = 1; // the leader
        for (Progress other : others) {
            ahead += other.isAheadOf(follower) ? 1 : 0;
        }
        return idleMillis < IDLE_MILLIS && ahead > (others.size() + 2) / 2 ? SPARE : AT_ONCE;
    }
}
