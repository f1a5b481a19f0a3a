package io.concordcache.raft.member.memory;

import io.concordcache.raft.core.CacheState;
import io.concordcache.raft.store.MemoryBudget;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Determines how much the leader has to evict for the memory budget. Nothing is evicted before the first write that
 * adds data, so a store that exceeds its budget opens intact. Thread-safe.
 */
public final class EvictionDemand {
    private final Supplier<DataLimit> limit;
    private final MemoryBudget budget;
    private final AtomicLong demand = new AtomicLong();
    private volatile boolean hasGrown;

    public EvictionDemand(Supplier<DataLimit> limit, MemoryBudget budget) {
        this.limit = limit;
        this.budget = budget;
    }

    /** Records a write that adds data and waits for this many bytes below the limit; 0 if it need not wait. */
    public void recordGrowth(long bytes) {
        if (!hasGrown) {
            hasGrown = true;
        }
        if (bytes > 0) {
            demand.accumulateAndGet(bytes, Math::max);
        }
    }

    /** Returns whether eviction is needed and would free anything. */
    boolean isHigh(CacheState state) {
        if (!hasGrown) {
            return false;
        }
        DataLimit now = limit.get();
        return now.excess(state, demand.get()) > 0 && (now.reclaimable(state) > 0 || now.hasLargeGuards(state));
    }

    /** Returns whether there is so much space that no cache needs to be held below its bounds. */
    boolean isLow(CacheState state) {
        return limit.get().hasAmpleSpace(state);
    }

    /**
     * Returns the bytes that the next round should free, and resets the demand. A write that is still waiting renews
     * it.
     */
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
