package io.concordcache.raft.core.value;

/**
 * Timestamps of the replicated clock: strictly increasing 64-bit hybrids of the leader's wall clock and a counter.
 *
 * <p>The upper bits are milliseconds since the epoch; the lower {@value #COUNTER_BITS} bits count operations within a
 * millisecond. Each applied operation has a unique timestamp, which serves as the entry version and as the time for
 * entry and lock expiry. The clock never goes backwards, even if wall clocks do.
 */
public final class Stamp {
    /** The timestamp before the first operation. */
    public static final long ZERO = 0;

    private static final int COUNTER_BITS = 20;
    private static final long MAX_MILLIS = Long.MAX_VALUE >> COUNTER_BITS;

    private Stamp() {}

    /**
     * Returns the timestamp that follows {@code last}, given the leader's clock in milliseconds since the epoch.
     *
     * @throws ArithmeticException on overflow, which requires a clock that is wrong by two centuries
     */
    public static long next(long last, long leaderMillis) {
        long clamped = Math.max(0, Math.min(MAX_MILLIS, leaderMillis));
        return Math.max(Math.addExact(last, 1), clamped << COUNTER_BITS);
    }

    /** Returns the wall-clock part of a timestamp, in milliseconds since the epoch. */
    public static long millis(long stamp) {
        return stamp >> COUNTER_BITS;
    }
}
