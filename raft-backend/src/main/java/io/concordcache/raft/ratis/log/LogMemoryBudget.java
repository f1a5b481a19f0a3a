package io.concordcache.raft.ratis.log;

import io.concordcache.raft.store.MemoryBudget;

/**
 * The share of the buffer budget that the log and replication may use, for one run of a Raft server. Half of it is for cached
 * entries, and half for entries in flight. Each limit has a floor, so that entries of the largest size pass in any heap.
 * Thread-safe, and no method blocks.
 */
public final class LogMemoryBudget {
    /** An entry in flight is on the heap twice: encoded and decoded. */
    public static final int COPIES_IN_FLIGHT = 2;

    /** Below Ratis' limit of 64 MB: Ratis counts whole megabytes, and briefly counts the newest entry twice. */
    public static final long MAX_IN_FLIGHT_BYTES = 56L << 20;

    /** Two entries of the default size limit. */
    private static final long MIN_IN_FLIGHT_BYTES = 7L << 20;

    private static final long MIN_CACHE_BYTES = 1L << 20;

    /** Cached entries survive young collections, which copy and promote them. The page cache has the files anyway. */
    private static final long MAX_CACHE_BYTES = 2L << 20;

    private static final double SHARE_OF_BUFFERS = 0.3;

    private final MemoryBudget budget;
    private long counted;
    private boolean closed;

    /** Charges this budget until {@link #close}. */
    public LogMemoryBudget(MemoryBudget budget) {
        this.budget = budget;
    }

    private long half() {
        return (long) (budget.bufferLimit() * SHARE_OF_BUFFERS / 2);
    }

    long dataLimit() {
        return budget.dataLimit();
    }

    /** Returns the byte limit for cached entries, excluding those that are being written. */
    long cacheLimit() {
        return Math.max(MIN_CACHE_BYTES, Math.min(MAX_CACHE_BYTES, half()));
    }

    /** Returns the limit for the encoded bytes of entries that a member has received but not yet applied. */
    public long inFlightLimit() {
        return Math.max(MIN_IN_FLIGHT_BYTES, Math.min(MAX_IN_FLIGHT_BYTES, half() / COPIES_IN_FLIGHT));
    }

    /** Charges heap bytes to the budget; a negative delta releases them. */
    public synchronized void add(long delta) {
        if (!closed) {
            counted += delta;
            budget.addBufferBytes(delta);
        }
    }

    /** Releases all charged bytes, and ignores later calls to {@link #add}. */
    public synchronized void close() {
        add(-counted);
        closed = true;
    }
}
