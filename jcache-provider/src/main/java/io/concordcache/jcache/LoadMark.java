package io.concordcache.jcache;

import io.concordcache.raft.store.CacheStore;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A moment from which a source may show its data, such as the start of a database transaction. Immutable.
 *
 * @see ConcordCacheManager#mark
 * @see ConcordCache#beginLoadSince
 */
public final class LoadMark {
    private final long nanos = System.nanoTime();
    private final @Nullable CacheStore store;
    private final long stamp;

    /** @param store null if it does not serve yet */
    LoadMark(@Nullable CacheStore store) {
        this.store = store;
        this.stamp = store == null ? 0 : store.loadStamp();
    }

    Duration age() {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }

    /** The load stamp that this store had then; 0 if that is not known. */
    long stampOf(CacheStore asked) {
        return asked.equals(store) ? stamp : 0;
    }
}
