package io.concordcache.spi;

import java.time.Duration;
import java.util.IdentityHashMap;
import javax.cache.CacheManager;
import org.jspecify.annotations.Nullable;

/** The time whose data a transaction or call may see, in the history of each cache manager. Thread-safe; does not block. */
public final class ReadMark {
    private final long nanos;
    private final IdentityHashMap<CacheManager, @Nullable Object> marks = new IdentityHashMap<>(2);

    /**
     * Marks the present. For any other manager, the mark is estimated from its clock.
     *
     * @param concord null if Concord's provider is absent
     */
    public ReadMark(@Nullable ProviderSupport concord, Iterable<? extends CacheManager> managers) {
        nanos = System.nanoTime();
        if (concord != null) {
            for (CacheManager manager : managers) {
                marks.put(manager, concord.mark(manager));
            }
        }
    }

    /** Marks a time in the past, which each manager estimates from its clock. */
    public ReadMark(Duration age) {
        nanos = System.nanoTime() - age.toNanos();
    }

    public long nanos() {
        return nanos;
    }

    /** Returns the {@link ProviderSupport#mark} of a manager; null if it has none. */
    public @Nullable Object of(CacheManager manager) {
        return marks.get(manager);
    }
}
