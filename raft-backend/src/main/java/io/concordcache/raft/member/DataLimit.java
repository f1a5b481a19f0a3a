package io.concordcache.raft.member;

import io.concordcache.raft.core.CacheState;
import io.concordcache.raft.core.FeatureLevel;
import io.concordcache.raft.core.Footprint;
import java.util.Locale;

/**
 * How much heap the replicated data of a cluster may take, and the thresholds that follow from it. All sizes are in bytes.
 *
 * @param bytes the lowest data limit of all members
 * @param member the name of the member that has it; empty on a single node
 */
record DataLimit(long bytes, String member) {
    /** Eviction starts here, so that writes rarely have to wait for it. */
    private static final double EVICTION_START = 0.95;

    /** Below this, caches that were shrunk may grow again. */
    private static final double EVICTION_END = 0.9;

    /** Each round frees a little more than it must, so that rounds are few. */
    private static final double EVICTION_STEP = 0.005;

    /** How far small overwrites may go. */
    private static final double WITH_RESERVE = 1.02;

    /** How far the short-lived copies of a command in parts may go: with the default budget, to 83 % of the heap. */
    private static final double WITH_PEAK = 1.5;

    /** What the records of recent writes may displace of the entries. */
    private static final double BOOKKEEPING = 0.1;

    /** What counts against the limit. The history is bounded and cannot be trimmed, so it must not fill a small budget. */
    long used(CacheState state) {
        Footprint footprint = state.footprint();
        return footprint.totalBytes()
                - Math.max(0, footprint.historyBytes() - share(BOOKKEEPING))
                + state.transferBytes();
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
            long others = (WriteCost.TRANSFER_COPIES - 1) * state.transferBytes();
            room = Math.min(room, share(WITH_PEAK) - used - others - cost.peak());
        }
        return room;
    }

    /** What the leader can free by itself. */
    long reclaimable(CacheState state) {
        return state.footprint().evictableBytes();
    }

    /** How much to evict now, if a write waits for {@code demand} bytes below the limit; 0 for nothing. */
    long excess(CacheState state, long demand) {
        long over = used(state) + demand - share(EVICTION_START);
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
