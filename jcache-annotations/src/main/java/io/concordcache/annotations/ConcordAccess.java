package io.concordcache.annotations;

import io.concordcache.jcache.ConcordCache;
import java.time.Duration;
import javax.cache.Cache;
import javax.cache.annotation.GeneratedCacheKey;
import org.jspecify.annotations.Nullable;

/** Guarded loads of a Concord cache. Loaded only if the provider is on the class path. */
final class ConcordAccess implements CacheAccess {
    private final ConcordCache<GeneratedCacheKey, Object> cache;

    private ConcordAccess(ConcordCache<GeneratedCacheKey, Object> cache) {
        this.cache = cache;
    }

    /** Null for a cache of another provider. */
    static @Nullable CacheAccess of(Cache<GeneratedCacheKey, Object> cache) {
        return cache instanceof ConcordCache<GeneratedCacheKey, Object> concord ? new ConcordAccess(concord) : null;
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
