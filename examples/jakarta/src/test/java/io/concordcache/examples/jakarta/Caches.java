package io.concordcache.examples.jakarta;

import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.jcache.ConcordConfiguration;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Produces;
import javax.cache.CacheManager;
import javax.cache.Caching;
import javax.cache.annotation.GeneratedCacheKey;

/** The manual's optional producer of the cache manager, which a test adds to the WAR. */
@ApplicationScoped
public class Caches {
    @Produces
    @ApplicationScoped
    CacheManager open() {
        ClassLoader loader = Caches.class.getClassLoader();
        CacheManager manager = Caching.getCachingProvider(ConcordCachingProvider.class.getName(), loader)
                .getCacheManager();
        manager.createCache(
                "prices",
                ConcordConfiguration.builder(GeneratedCacheKey.class, Integer.class)
                        .maxEntries(50_000)
                        .build());
        return manager;
    }

    void close(@Disposes CacheManager manager) {
        manager.close();
    }
}
