package io.concordcache.jcache;

import io.concordcache.raft.store.CacheStore;
import java.time.Duration;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The point in time whose data a source may show, such as the start of a database transaction. Immutable.
 *
 * @see ConcordCacheManager#mark
 * @see ConcordCache#beginLoadSince
 */
public final class LoadMark {
    private final long nanos;
    private final @Nullable CacheStore store;
    private final LongUnaryOperator stamps;

    /** @param store null if it is not ready yet */
    LoadMark(@Nullable CacheStore store, long nanos) {
        this.nanos = nanos;
        this.store = store;
        this.stamps = store == null ? cacheId -> 0 : store.loadStamps();
    }

    Duration age() {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }

    /** Returns the load timestamp of a cache of the given store at this mark, or 0 if unknown. */
    long stampOf(CacheStore asked, long cacheId) {
        return asked.equals(store) ? stamps.applyAsLong(cacheId) : 0;
    }
}
