package io.concordcache.raft.near;

/** Tracks the time of a node's last read, to within 10 ms. Times are nanoseconds of the {@code LeaseClock}. Thread-safe and lock-free. */
public final class RecentReads {
    /** Concurrent readers rarely write the shared field. */
    private static final long RESOLUTION_NANOS = 10_000_000;

    private volatile long last;
    private volatile boolean any;

    public void record(long now) {
        if (!any || now - last >= RESOLUTION_NANOS) {
            last = now;
            any = true;
        }
    }

    /** Returns whether there was a read in the period of this length before now. */
    public boolean anyWithin(long nanos, long now) {
        return any && nanos > 0 && now - last < nanos;
    }
}
