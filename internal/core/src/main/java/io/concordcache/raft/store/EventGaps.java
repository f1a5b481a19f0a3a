package io.concordcache.raft.store;

import java.util.concurrent.atomic.LongAdder;

/** Counts the gaps that were reported to the application's listeners on a store. Thread-safe. Internal to Concord. */
public final class EventGaps {
    private EventGaps() {}

    /** Returns the store's counter. An application's wrapper shares its delegate's if it forwards {@link CacheStore#memory}. */
    public static LongAdder of(CacheStore store) {
        return store instanceof InstrumentedStore own
                ? own.instruments().eventGaps()
                : store.memory().eventGaps();
    }
}
