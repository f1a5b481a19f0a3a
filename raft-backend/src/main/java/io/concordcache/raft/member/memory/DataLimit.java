package io.concordcache.raft.member.memory;

import io.concordcache.raft.core.CacheState;
import io.concordcache.raft.core.FeatureLevel;
import io.concordcache.raft.core.Footprint;
import java.util.Locale;

/**
 * How much heap the replicated data of a cluster may take, and the thresholds that follow from it. All sizes are in bytes.
 *
 * @param bytes the lowest data limit of all members
 * @param peakBytes what the smallest heap allows the data and the copies of commands in parts
 * @param member the name of the member that has it; empty on a single node
 */
public record DataLimit(long bytes, long peakBytes, String member) {
    /** Eviction starts here, so that writes rarely have to wait for it. */
    private static final double EVICTION_START = 0.95;

    /** Below this, caches that were shrunk may grow again. */
    private static final double EVICTION_END = 0.9;

    /** Each round frees a little more than it must, so that rounds are few. */
    private static final double EVICTION_STEP = 0.005;

    /** How far small overwrites may go. */
    private static final double WITH_RESERVE = 1.02;

    /** How far the short-lived copies of a command in parts may go, if the heap allows it. */
    private static final double WITH_PEAK = 1.5;

    /** How much of the remembered outcomes is free of charge. */
    private static final double UNCHARGED_OUTCOMES = 0.15;

    /** What the records of recent writes may displace of the entries. */
    private static final double BOOKKEEPING = 0.1;

    /**
     * What counts against the limit. The history is bounded and cannot be trimmed, so it must not fill a small budget. Remembered outcomes
     * leave with a client's next write, so a value that it has just removed must not block that write.
     */
    long used(CacheState state) {
        Footprint footprint = state.footprint();
        return footprint.totalBytes()
                - Math.max(0, footprint.historyBytes() - share(BOOKKEEPING))
                - Math.min(footprint.sessionBytes(), share(UNCHARGED_OUTCOMES));
    }

    /** What is left after a write; negative if it does not fit, and {@link Long#MAX_VALUE} if it needs no room. */
    long room(WriteCost cost, CacheState state) {
        long used = used(state);
        long room = Long.MAX_VALUE;
        if (cost.growth() > 0) {
            room = bytes - used - cost.growth() - cost.smallGrowth();
        } else if (cost.smallGrowth() > 0) {
            // Removals add to the history, and must not use up the reserve.
            long history = Math.min(state.footprint().historyBytes(), share(BOOKKEEPING));
            room = share(WITH_RESERVE) - (used - history) - cost.smallGrowth();
        }
        if (cost.peak() > 0) {
            room = Math.min(room, belowPeak(state) - used - cost.peak());
        } else if (cost.growth() > 0 && !cost.completesTransfer()) {
            room = Math.min(room, belowPeak(state) - used - cost.growth());
        }
        return room;
    }

    /** What the commands that are arriving in parts leave for the data. */
    private long belowPeak(CacheState state) {
        long peak = Math.max(bytes, Math.min(peakBytes, share(WITH_PEAK)));
        return peak - WriteCost.TRANSFER_COPIES * state.transferBytes();
    }

    /** What the leader can free by itself. */
    long reclaimable(CacheState state) {
        return state.footprint().evictableBytes();
    }

    /** How much to evict now, if a write waits for {@code demand} bytes below the limit; 0 for nothing. */
    long excess(CacheState state, long demand) {
        long over = used(state) + demand - Math.min(share(EVICTION_START), belowPeak(state));
        return over <= 0 ? 0 : over + share(EVICTION_STEP);
    }

    boolean isFarAbove(CacheState state) {
        return used(state) < share(EVICTION_END);
    }

    /** Whether the keys that regions remember should be dropped, which a cluster at the initial feature level cannot do. */
    boolean hasLargeGuards(CacheState state) {
        return state.level() >= FeatureLevel.GUARDED_LOADS && state.footprint().guardBytes() > share(BOOKKEEPING);
    }

    String describe(CacheState state) {
        return "data takes " + print(used(state)) + " of the " + print(bytes) + " that memory.max leaves for it"
                + (member.isEmpty() ? "" : " on member " + member);
    }

    private long share(double share) {
        return (long) (bytes * share);
    }

    static String print(long bytes) {
        return bytes < 1 << 20
                ? String.format(Locale.ROOT, "%.1f KB", bytes / 1024.0)
                : String.format(Locale.ROOT, "%.1f MB", bytes / (1024.0 * 1024));
    }
}
