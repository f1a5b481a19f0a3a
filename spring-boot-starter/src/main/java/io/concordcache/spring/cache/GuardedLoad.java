package io.concordcache.spring.cache;

import io.concordcache.jcache.ConcordCache;
import io.concordcache.jcache.Load;
import io.concordcache.jcache.LoadMark;
import org.jspecify.annotations.Nullable;

/** A load of one key of a {@link SpringCache}, in or outside of a transaction. Thread-safe. */
final class GuardedLoad {
    private final SpringCache cache;
    private final Object key;
    private final ConcordCache<Object, Object> opened;
    private final Load<Object> load;
    private final @Nullable TransactionScope transaction;

    /**
     * Begins it; does not block.
     *
     * @param since when the source was read if that was before now, else null
     */
    GuardedLoad(
            SpringCache cache,
            ConcordCache<Object, Object> opened,
            Object key,
            @Nullable TransactionScope transaction,
            @Nullable LoadMark since) {
        this.cache = cache;
        this.opened = opened;
        this.key = key;
        this.transaction = transaction;
        LoadMark mark = transaction == null ? since : transaction.began();
        this.load = mark == null ? opened.beginLoad(key) : opened.beginLoadSince(key, mark);
    }

    /** Stores the value unless it may be stale or private to its transaction, or the cache was destroyed. Blocks. */
    void store(@Nullable Object value) {
        Object stored = cache.toStored(value);
        if (transaction != null && !transaction.admitLoad(cache, key)) {
            return;
        }
        try {
            if (load.store(stored) && transaction != null && transaction.isRolledBack()) {
                cache.finish(key, () -> false); // it was rolled back on another thread meanwhile
            }
        } catch (IllegalStateException e) {
            if (opened.getCacheManager().isClosed()) {
                throw e;
            }
        }
    }

    /** Whether its outcome may be given to other callers: the key is absent, and nobody has written it since. Blocks. */
    boolean isShareable() {
        return (transaction == null || transaction.admitLoad(cache, key)) && load.isCurrent();
    }
}
