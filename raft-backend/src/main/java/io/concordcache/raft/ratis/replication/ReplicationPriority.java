package io.concordcache.raft.ratis.replication;

import java.util.List;
import org.apache.ratis.util.Timestamp;

/**
 * How soon new entries are sent to a follower. Followers that no write waits for receive them in batches; otherwise
 * each write would wake every member. See docs/adr/0030-fewer-messages-under-load.md.
 */
public enum ReplicationPriority {
    /** A follower that a write may wait for. */
    AT_ONCE(0),
    /**
     * A voter that is not needed because faster ones form a quorum. If one of those stalls, writes are delayed by this
     * much.
     */
    SPARE(2_000),
    /** A learner. */
    REPLICA(10_000);

    /** After this much idle time there is nothing to batch. */
    private static final long IDLE_MILLIS = 3;

    private final long delayMicros;

    ReplicationPriority(long delayMicros) {
        this.delayMicros = delayMicros;
    }

    /** Returns the maximum batching delay. */
    long delayMicros() {
        return delayMicros;
    }

    /**
     * A follower's replication progress.
     *
     * @param matching its match index
     * @param isAwaited whether it receives entries immediately anyway
     * @param answered the time of its last response
     */
    record Progress(long matching, boolean isAwaited, Timestamp answered) {
        private boolean isAheadOf(Progress other) {
            return matching == other.matching
                    ? isAwaited || answered.compareTo(other.answered) < 0
                    : matching > other.matching;
        }
    }

    /**
     * Returns the priority of a voter that no write specifically waits for.
     *
     * @param idleMillis the time since the last request to it
     * @param others the other voting followers
     */
    static ReplicationPriority ofVoter(Progress follower, long idleMillis, List<Progress> others) {
        int ahead = 1; // the leader
        for (Progress other : others) {
            ahead += other.isAheadOf(follower) ? 1 : 0;
        }
        return idleMillis < IDLE_MILLIS && ahead > (others.size() + 2) / 2 ? SPARE : AT_ONCE;
    }
}
