package io.concordcache.raft.store;

import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.LongAdder;

/** Counts the gaps that were reported to the application's listeners on a store. Thread-safe. Internal to Concord. */
public final class EventGaps {
    /** By memory budget, which all views of a store share. */
    private static final Map<MemoryBudget, LongAdder> COUNTERS = Collections.synchronizedMap(new WeakHashMap<>());

    private EventGaps() {}

    /** Returns the store's counter. */
    public static LongAdder of(CacheStore store) {
        return COUNTERS.computeIfAbsent(store.memory(), unknown -> new LongAdder());
    }
}
