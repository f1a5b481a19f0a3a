package io.concordcache.raft.ratis;

import io.concordcache.raft.ratis.log.LogMemory;
import org.jspecify.annotations.Nullable;

/**
 * Bounds and counts what a leader has taken in and not yet answered. Ratis has bounds of its own, 4,096 entries and 64 MB by default
 * ({@code raft.server.write.element-limit}, {@code byte-limit}), but its answer does not tell whether an entry is in the log;
 * so these are lower, and it is never asked for more. Thread-safe.
 */
final class WriteBacklog {
    static final int MAX_ENTRIES = 4000;

    /** Small entries, such as lease renewals, may exceed the limit by so much, so that large ones do not starve them. */
    static final long RESERVE_BYTES = 1 << 20;

    private static final long SMALL_BYTES = 64 << 10;

    private final LogMemory memory;
    private int entries;
    private long bytes;

    WriteBacklog(LogMemory memory) {
        this.memory = memory;
    }

    /** Takes an entry in; returns why it does not, in words, or null if it does. */
    synchronized @Nullable String add(long size) {
        long limit = memory.inFlightLimit() + (size <= SMALL_BYTES ? RESERVE_BYTES : 0);
        if (entries >= MAX_ENTRIES || (bytes + size > limit && entries > 0)) {
            return "the leader has " + entries + " entries of " + bytes
                    + " bytes under way, which is as much as it takes";
        }
        entries++;
        bytes += size;
        memory.add(size * LogMemory.COPIES_IN_FLIGHT);
        return null;
    }

    /** One that was taken in is answered, or has failed. */
    synchronized void remove(long size) {
        entries--;
        bytes -= size;
        memory.add(-size * LogMemory.COPIES_IN_FLIGHT);
    }
}
