package io.concordcache.transactions;

import java.util.IdentityHashMap;
import javax.cache.CacheManager;
import org.jspecify.annotations.Nullable;

/** The time whose data a transaction or call may see, in the history of each cache manager. Thread-safe; does not block. */
public final class ReadMark {
    private final long nanos = System.nanoTime();
    private final IdentityHashMap<CacheManager, @Nullable Object> marks = new IdentityHashMap<>(2);

    /** Marks the present. For any other manager, the mark is estimated from its clock. */
    ReadMark(Iterable<? extends CacheManager> managers) {
        if (CacheFailures.HAS_CONCORD) {
            managers.forEach(manager -> marks.put(manager, ConcordAccess.mark(manager)));
        }
    }

    public long nanos() {
        return nanos;
    }

    @Nullable
    Object of(CacheManager manager) {
        return marks.get(manager);
    }
}
