package io.concordcache.spring.cache;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.support.NoOpCache;

/** Reports the keys that an annotation would change, and null for all entries. */
final class DryRunCache extends NoOpCache {
    private final Consumer<@Nullable Object> changes;

    DryRunCache(String name, Consumer<@Nullable Object> changes) {
        super(name);
        this.changes = changes;
    }

    @Override
    public void put(Object key, @Nullable Object value) {
        changes.accept(key);
    }

    @Override
    public void evict(Object key) {
        changes.accept(key);
    }

    @Override
    public void clear() {
        changes.accept(null);
    }
}
