package io.concordcache.raft.ratis.replication;

import java.util.concurrent.TimeUnit;

/**
 * Measures how long after the quorum a follower acknowledges entries, which its read lease would add to each write. It
 * follows one entry at a time. Times are nanoseconds of one monotonic clock. Thread-safe.
 */
final class FollowerLag {

    /** A single pause, of the follower or of one of its clients, spans fewer samples. */
    private static final int SAMPLES = 5;

    /** Without writes there are no samples, and the follower may have recovered meanwhile. */
    private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final long toleratedNanos;
    private long index = -1;
    private boolean isPending;
    private long committedAt;

    /** The latest delay beyond the tolerated one while the follower is slow; otherwise 0. */
    private long delay;

    /** The number of consecutive samples that contradict the verdict. */
    private int contrary;

    FollowerLag(long toleratedNanos) {
        this.toleratedNanos = toleratedNanos;
    }

    /** Call whenever the commit index or the follower's match index has advanced. */
    synchronized void observe(long committed, long matched, long now) {
        if (isPending && matched >= index) {
            isPending = false;
            sample(now - committedAt);
        }
        if (!isPending && committed > index) {
            index = committed;
            committedAt = now;
            isPending = matched < committed;
            if (!isPending) {
                sample(0);
            }
        }
    }

    private void sample(long nanos) {
        boolean isLate = nanos > toleratedNanos;
        if (isLate == (delay > 0) || ++contrary == SAMPLES) {
            contrary = 0;
            delay = isLate ? nanos : 0;
        }
    }

    /** Returns the delay of a follower that is persistently slow; otherwise 0. */
    synchronized long delayNanos(long now) {
        return now - committedAt < VALID_NANOS ? delay : 0;
    }
}
