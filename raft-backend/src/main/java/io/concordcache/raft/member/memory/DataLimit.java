package io.concordcache.raft.member.memory;

import io.concordcache.raft.core.CacheState;
import io.concordcache.raft.core.Footprint;
import io.concordcache.raft.core.value.FeatureLevel;
import java.util.Locale;

/**
 * The heap limit for the replicated data of a cluster, and the thresholds derived from it. All sizes are in bytes.
 *
 * @param bytes the lowest data limit of all members
 * @param peakBytes what the smallest heap allows for the data plus the copies of chunked commands
 * @param member the name of the member with the lowest limit; empty on a single node
 */
public record DataLimit(long bytes, long peakBytes, String member) {
    /** Eviction starts here, so that writes rarely have to wait for it. */
    private static final double EVICTION_START = 0.95;

    /** Below this, caches that were shrunk may grow again. */
    private static final double EVICTION_END = 0.9;

    /** Each round frees a little more than it must, so that rounds are few. */
    private static final double EVICTION_STEP = 0.005;

    /** The limit for small overwrites, which may use a reserve. */
    private static final double WITH_RESERVE = 1.02;

    /** The limit including the short-lived copies of a chunked command, if the heap allows it. */
    private static final double WITH_PEAK = 1.5;

    /** The share up to which outcomes retained for deduplication are not charged. */
    private static final double UNCHARGED_OUTCOMES = 0.15;

    /** The share that the history of recent writes may take from the entries. */
    private static final double BOOKKEEPING = 0.1;

    /**
     * Returns the bytes charged against the limit. The history is bounded and cannot be trimmed, so it must not fill a
     * small budget. Retained outcomes are freed by a client's next write, so a value that it has just removed must not
     * block that write.
     */
    long used(CacheState state) {
        Footprint footprint = state.footprint();
        return footprint.totalBytes()
                - Math.max(0, footprint.historyBytes() - share(BOOKKEEPING))
                - Math.min(footprint.sessionBytes(), share(UNCHARGED_OUTCOMES));
    }

    /**
     * Returns the space left after a write; negative if it does not fit, and {@link Long#MAX_VALUE} if it needs none.
     */
    long spaceLeft(WriteCost cost, CacheState state) {
        long used = used(state);
        long room = Long.MAX_VALUE;
        if (cost.growth() > 0) {
            room = (cost.mustNotEvict() ? forMoves(bytes) : bytes) - used - cost.growth() - cost.smallGrowth();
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

    /** Returns the space for data that chunked commands in flight leave below the peak limit. */
    private long belowPeak(CacheState state) {
        long peak = Math.max(bytes, Math.min(peakBytes, share(WITH_PEAK)));
        return peak - WriteCost.TRANSFER_COPIES * state.transferBytes();
    }

    /** Returns the bytes that the leader can free by eviction. */
    long reclaimable(CacheState state) {
        return state.footprint().evictableBytes();
    }

    /**
     * Returns the bytes to evict now, given a write that waits for {@code demand} bytes below the limit; 0 for none.
     */
    long excess(CacheState state, long demand) {
        long over = used(state) + demand - Math.min(share(EVICTION_START), belowPeak(state));
        return over <= 0 ? 0 : over + share(EVICTION_STEP);
    }

    /** Returns how far a move may fill a data limit if there are entries that could be evicted: safely below the start of eviction. */
    public static long forMoves(long limitBytes) {
        double history = Math.min(limitBytes * BOOKKEEPING, Footprint.HISTORY_STEP_BYTES); // an activation adds to it
        return (long) Math.min(limitBytes * EVICTION_END, limitBytes * (EVICTION_START - EVICTION_STEP) - history);
    }

    boolean hasAmpleSpace(CacheState state) {
        return used(state) < share(EVICTION_END);
    }

    /** Returns whether the keys that regions retain to guard loads should be dropped. The initial feature level has no command for that. */
    boolean hasLargeGuards(CacheState state) {
        return state.level() >= FeatureLevel.GUARDED_LOADS && state.footprint().guardBytes() > share(BOOKKEEPING);
    }

    String describe(CacheState state) {
        return "data takes " + format(used(state)) + " of the " + format(bytes) + " that memory.max leaves for it"
                + (member.isEmpty() ? "" : " on member " + member);
    }

    private long share(double share) {
        return (long) (bytes * share);
    }

    public static String format(long bytes) {
        return bytes < 1 << 20
                ? String.format(Locale.ROOT, "%.1f KB", bytes / 1024.0)
                : String.format(Locale.ROOT, "%.1f MB", bytes / (1024.0 * 1024));
    }
}
