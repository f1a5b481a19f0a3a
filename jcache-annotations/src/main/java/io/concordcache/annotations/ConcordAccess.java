package io.concordcache.annotations;

import io.concordcache.jcache.CacheRejectedException;
import io.concordcache.jcache.ConcordCache;
import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.jcache.DeferredInvalidations;
import io.concordcache.raft.store.StoreHolder;
import java.lang.reflect.Type;
import java.time.Duration;
import javax.cache.Cache;
import javax.cache.annotation.GeneratedCacheKey;
import org.jspecify.annotations.Nullable;

/** The {@link CacheAccess} for Concord caches, with guarded loads. Loaded only if the provider is on the class path. */
final class ConcordAccess implements CacheAccess {
    private final ConcordCache<GeneratedCacheKey, Object> cache;

    private ConcordAccess(ConcordCache<GeneratedCacheKey, Object> cache) {
        this.cache = cache;
    }

    /** Returns null for a cache of another provider. */
    static @Nullable CacheAccess of(Cache<GeneratedCacheKey, Object> cache) {
        return cache instanceof ConcordCache<GeneratedCacheKey, Object> concord ? new ConcordAccess(concord) : null;
    }

    static boolean isOutage(Throwable failure) {
        return DeferredInvalidations.isTransient(failure);
    }

    static boolean isStoreFull(Throwable failure) {
        return CacheRejectedException.isStoreFull(failure);
    }

    /** Returns whether the cache's store is available; false for a cache of another provider. */
    static boolean isAvailable(Cache<?, ?> cache) {
        return cache instanceof ConcordCache
                && !cache.getCacheManager().unwrap(StoreHolder.class).store().isDegraded();
    }

    static void declareValueType(Cache<?, ?> cache, Type type) {
        if (cache instanceof ConcordCache && cache.getCacheManager() instanceof ConcordCacheManager manager) {
            manager.declareValueType(cache.getName(), type);
        }
    }

    /** @param key null for all entries */
    static void invalidateLater(Cache<GeneratedCacheKey, ?> cache, @Nullable GeneratedCacheKey key) {
        if (cache instanceof ConcordCache) {
            DeferredInvalidations deferred = cache.getCacheManager().unwrap(DeferredInvalidations.class);
            if (key == null) {
                deferred.clear(cache.getName());
            } else {
                deferred.invalidate(cache.getName(), key);
            }
        }
    }

    @Override
    public Load beginLoad(GeneratedCacheKey key, Duration snapshotAge) {
        var load = cache.beginLoad(key, snapshotAge);
        return new Load(load::prepare, load::isCurrent);
    }

    @Override
    public Load beginReload(GeneratedCacheKey key, Duration snapshotAge) {
        var load = cache.beginReload(key, snapshotAge);
        return new Load(load::prepare, load::isCurrent);
    }

    @Override
    public void invalidate(GeneratedCacheKey key) {
        var unused = cache.invalidate(key);
    }
}
