package io.concordcache.annotations;

import java.lang.annotation.Annotation;
import java.util.function.Supplier;
import javax.cache.Cache;
import javax.cache.annotation.CacheInvocationContext;
import javax.cache.annotation.CacheResolver;
import org.jspecify.annotations.Nullable;

/** A resolver that is created at its first use, because its factory may block. Thread-safe. */
final class LazyResolver implements CacheResolver {
    private final Supplier<CacheResolver> factory;
    private volatile @Nullable CacheResolver created;

    LazyResolver(Supplier<CacheResolver> factory) {
        this.factory = factory;
    }

    @Override
    public <K, V> Cache<K, V> resolveCache(CacheInvocationContext<? extends Annotation> context) {
        CacheResolver known = created;
        return (known == null ? create() : known).resolveCache(context);
    }

    private synchronized CacheResolver create() {
        CacheResolver known = created;
        if (known == null) {
            known = factory.get();
            created = known;
        }
        return known;
    }
}
