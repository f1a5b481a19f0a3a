package io.concordcache.raft.ratis;

import io.concordcache.raft.ratis.log.LogMemoryBudget;
import org.jspecify.annotations.Nullable;

/**
 * Bounds and accounts for the entries that a leader has admitted but not yet completed. Ratis has its own limits, by
 * default 4,096 entries and 64 MB ({@code raft.server.write.element-limit}, {@code byte-limit}), but its rejection does
 * not say whether the entry is in the log. These limits are lower, so Ratis' are never reached. Thread-safe.
 */
final class WriteBacklog {
    static final int MAX_ENTRIES = 4000;

    /**
     * Small entries, such as lease renewals, may exceed the limit by this much, so that large ones do not starve them.
     */
    static final long RESERVE_BYTES = 1 << 20;

    private static final long SMALL_BYTES = 64 << 10;

    private final LogMemoryBudget memory;
    private int entries;
    private long bytes;

    WriteBacklog(LogMemoryBudget memory) {
        this.memory = memory;
    }

    /** Admits an entry. Returns null on success, otherwise the reason for the rejection. */
    synchronized @Nullable String add(long size) {
        long limit = memory.inFlightLimit() + (size <= SMALL_BYTES ? RESERVE_BYTES : 0);
        if (entries >= MAX_ENTRIES || (bytes + size > limit && entries > 0)) {
            return "the leader has " + entries + " entries of " + bytes + " bytes in flight, which is its limit";
        }
        entries++;
        bytes += size;
        memory.add(size * LogMemoryBudget.COPIES_IN_FLIGHT);
        return null;
    }

    /** Releases an admitted entry that has completed or failed. */
    synchronized void remove(long size) {
        entries--;
        bytes -= size;
        memory.add(-size * LogMemoryBudget.COPIES_IN_FLIGHT);
    }
}
