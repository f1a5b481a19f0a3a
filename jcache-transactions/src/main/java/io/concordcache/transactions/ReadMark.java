package io.concordcache.transactions;

import java.util.IdentityHashMap;
import java.util.Map;
import javax.cache.CacheManager;
import org.jspecify.annotations.Nullable;

/** The time whose data a transaction or call may see, in the history of each cache manager. Thread-safe; does not block. */
public final class ReadMark {
    private final Map<CacheManager, @Nullable Object> marks = new IdentityHashMap<>(2);

    /** Marks the present. Any other manager is marked at its first use. */
    public ReadMark(Iterable<? extends CacheManager> managers) {
        for (CacheManager manager : managers) {
            var unused = of(manager);
        }
    }

    synchronized @Nullable Object of(CacheManager manager) {
        if (CacheFailures.HAS_CONCORD && !marks.containsKey(manager)) {
            marks.put(manager, ConcordAccess.mark(manager));
        }
        return marks.get(manager);
    }
}
