package io.concordcache.raft.store;

/**
 * The heap use of one member or client, against its budget. Sizes are estimates in bytes, and are not read atomically.
 *
 * @param maxBytes the budget, {@code memory.max}
 * @param dataLimitBytes the limit on replicated data; 0 on a client. The lowest limit of all members applies
 * @param dataBytes replicated data: entries, their indexes, locks and the state of writes in flight; 0 on a client
 * @param nearCacheBytes near-cache entries and decoded values
 * @param bufferBytes change streams, responses, cached log entries and values retained for a snapshot
 * @param evictions entries that this member, as leader, evicted to stay within the budget
 * @param refusedWrites writes that this member, as leader, refused to stay within the budget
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

    /** Above this fraction of the data limit, many writes no longer fit. */
    private static final double FULL = 0.98;

    /** Returns the total bytes charged against {@link #maxBytes}. */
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
