package io.concordcache.raft.member.memory;

import io.concordcache.raft.core.CacheState;
import io.concordcache.raft.store.MemoryBudget;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * How much the leader has to evict for the memory budget. Nothing until it has been asked to add data: a store that is larger than its
 * budget opens whole. Thread-safe.
 */
public final class MemoryPressure {
    private final Supplier<DataLimit> limit;
    private final MemoryBudget budget;
    private final AtomicLong demand = new AtomicLong();
    private volatile boolean hasGrown;

    public MemoryPressure(Supplier<DataLimit> limit, MemoryBudget budget) {
        this.limit = limit;
        this.budget = budget;
    }

    /** A write adds data; it waits for so many bytes below the limit, 0 if it need not wait. */
    public void growing(long bytes) {
        if (!hasGrown) {
            hasGrown = true;
        }
        if (bytes > 0) {
            demand.accumulateAndGet(bytes, Math::max);
        }
    }

    /** Whether a round of evictions would free anything. */
    boolean isHigh(CacheState state) {
        if (!hasGrown) {
            return false;
        }
        DataLimit now = limit.get();
        return now.excess(state, demand.get()) > 0 && (now.reclaimable(state) > 0 || now.hasLargeGuards(state));
    }

    /** Whether there is so much room that no cache needs to be held below its bounds. */
    boolean isLow(CacheState state) {
        return limit.get().isFarAbove(state);
    }

    /** The bytes that the next round should free. A write that still waits after it asks again. */
    long takeExcess(CacheState state) {
        return hasGrown ? limit.get().excess(state, demand.getAndSet(0)) : 0;
    }

    boolean hasLargeGuards(CacheState state) {
        return limit.get().hasLargeGuards(state);
    }

    void evicted(int entries) {
        budget.evicted(entries);
    }
}
