package io.concordcache.raft.commit;

import java.util.function.LongSupplier;

/**
 * The wall clock that the leader writes into the log. It follows the system clock forward, and continues by elapsed
 * time when that is set back, so that entries expire on time. Thread-safe.
 */
public final class LeaderClock {
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final LongSupplier wallMillis;
    private final LongSupplier nanoTime;
    private volatile long ahead;
    /** Written by the apply thread. */
    private volatile long seenAhead;
    /** The value of {@code seenAhead} at the last leader change, until the new leader's time is known. */
    private volatile long seenBefore;

    private volatile boolean followsNext;

    public LeaderClock(LongSupplier wallMillis, LongSupplier nanoTime) {
        this.wallMillis = wallMillis;
        this.nanoTime = nanoTime;
        this.ahead = wallMillis.getAsLong() - nanoMillis();
        this.seenAhead = -nanoMillis();
        this.seenBefore = seenAhead;
    }

    private long nanoMillis() {
        return nanoTime.getAsLong() / NANOS_PER_MILLI;
    }

    /** Returns the milliseconds since the epoch. */
    public long millis() {
        long elapsed = nanoMillis();
        long wall = wallMillis.getAsLong();
        long known = ahead;
        if (wall - elapsed > known) {
            atLeast(wall - elapsed);
            return wall;
        }
        return elapsed + known;
    }

    /** Advances the clock to at least this time, which the log already contains. */
    public void startFrom(long millis) {
        atLeast(millis - nanoMillis());
    }

    /** Restarts a follower's estimate from the time in its log, because the next leader's clock may be behind. */
    public synchronized void resetEstimate(long millis) {
        seenBefore = Math.max(seenBefore, seenAhead);
        seenAhead = millis - nanoMillis();
    }

    /**
     * Discards the previous leader's time. Called once an entry is applied that the current leader appended after it
     * was requested.
     */
    public synchronized void forgetPreviousLeader() {
        seenBefore = seenAhead;
    }

    /** Lets the next observed time set the estimate back, because the log was replaced by one whose clock may be behind. */
    public void followNextObservation() {
        followsNext = true;
    }

    /** Records the leader's time of an applied log entry. */
    public void observed(long leaderMillis) {
        long offset = leaderMillis - nanoMillis();
        if (followsNext || offset > seenAhead) {
            followsNext = false;
            seenAhead = offset;
        }
    }

    /** Estimates the leader's clock on a follower: the last time seen in the log plus the time elapsed since. */
    public long estimate() {
        return nanoMillis() + seenAhead;
    }

    /** Returns the later of {@link #estimate} and the estimate from before the last leader change. */
    public long latest() {
        return nanoMillis() + Math.max(seenAhead, seenBefore);
    }

    private synchronized void atLeast(long offset) {
        if (offset > ahead) {
            ahead = offset;
        }
    }
}
