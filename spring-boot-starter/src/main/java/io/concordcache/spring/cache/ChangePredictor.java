package io.concordcache.spring.cache;

import io.concordcache.transactions.CacheFailures;
import io.concordcache.transactions.ExpectedChange;
import io.concordcache.transactions.ExpectedChange.Certainty;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;
import org.springframework.cache.support.NoOpCache;

/** Collects the changes of a dry run of a call's annotations. Confined to one thread. */
final class ChangePredictor {
    /** Stands for a key that the result decides. */
    static final Object UNKNOWN_KEY = new Object();

    private final List<ExpectedChange> changes = new ArrayList<>();
    private final Runnable onOutage;
    private Certainty certainty = Certainty.CERTAIN;

    /** @param onOutage runs before the error handler learns that a lock has failed in an outage */
    ChangePredictor(Runnable onOutage) {
        this.onOutage = onOutage;
    }

    List<ExpectedChange> changes() {
        return changes;
    }

    /** Applies to the changes that follow. */
    void assume(Certainty ofAnnotation) {
        certainty = ofAnnotation;
    }

    /**
     * Returns a cache that records the changes of Concord's caches, and ignores those of others.
     *
     * @param ours the resolved cache, or the one behind it; null if that is another provider's
     */
    Cache viewOf(Cache resolved, @Nullable SpringCache ours, ErrorPolicy errors) {
        return ours == null ? new NoOpCache(resolved.getName()) : new DryRunCache(resolved, ours, errors);
    }

    /** Records the changes of one cache. */
    final class DryRunCache extends NoOpCache {
        private final Cache resolved;
        private final SpringCache cache;
        private final ErrorPolicy errors;

        DryRunCache(Cache resolved, SpringCache cache, ErrorPolicy errors) {
            super(cache.getName());
            this.resolved = resolved;
            this.cache = cache;
            this.errors = errors;
        }

        @Override
        public void put(Object key, @Nullable Object value) {
            add(key, e -> errors.handler().handleCachePutError(e, cache, key, value));
        }

        @Override
        public void evict(Object key) {
            add(key, e -> errors.handler().handleCacheEvictError(e, cache, key));
        }

        @Override
        public void clear() {
            add(null, certainty, this::onFailedClear);
        }

        private void onFailedClear(RuntimeException failure) {
            errors.handler().handleCacheClearError(failure, cache);
        }

        private void add(Object key, Consumer<RuntimeException> handler) {
            if (UNKNOWN_KEY.equals(key)) {
                add(null, Certainty.UNKNOWN_KEY, this::onFailedClear);
            } else if (resolved instanceof SpringCache) {
                add(key, certainty, handler);
            } else {
                DecoratedCache.keysBehind(resolved, key).forEach(stored -> add(stored, certainty, handler));
            }
        }

        private void add(@Nullable Object key, Certainty known, Consumer<RuntimeException> handler) {
            changes.add(new ExpectedChange(cache.target(), key, known, failure -> {
                if (CacheFailures.isOutage(failure)) {
                    onOutage.run();
                }
                handler.accept(failure);
            }));
        }
    }
}
