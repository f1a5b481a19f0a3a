package io.concordcache.raft.store;

/**
 * The heap that one member or client uses, against its budget. Sizes are estimates in bytes, taken one after the other.
 *
 * @param maxBytes the budget, {@code memory.max}
 * @param dataLimitBytes the part of it that replicated data may take; 0 on a client. The lowest of all members applies
 * @param dataBytes replicated data: entries, their indexes, locks and the state of writes in progress; 0 on a client
 * @param nearCacheBytes copies and decoded values near the callers
 * @param bufferBytes change streams, replies, cached log entries and values retained for a snapshot
 * @param evictions entries that this member chose to evict for the budget while it led
 * @param refusedWrites writes that this member refused for the budget while it led
 * @param evictableBytes the part of {@code dataBytes} that eviction can free
 */
public record MemoryUse(
        long maxBytes,
        long dataLimitBytes,
        long dataBytes,
        long nearCacheBytes,
        long bufferBytes,
        long evictions,
        long refusedWrites,
        long evictableBytes) {

    /** The rest of the data limit is too small for many writes. */
    private static final double FULL = 0.98;

    /** All that counts against {@link #maxBytes}. */
    public long usedBytes() {
        return dataBytes + nearCacheBytes + bufferBytes;
    }

    /**
     * Whether data that cannot be evicted takes 98 % of the data limit or more, so that growing writes are refused or are about to
     * be. A large write is refused earlier. Always false on a client.
     */
    public boolean isFull() {
        return dataLimitBytes > 0 && dataBytes - evictableBytes >= dataLimitBytes * FULL;
    }
}
