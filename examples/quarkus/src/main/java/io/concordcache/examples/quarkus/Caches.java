package io.concordcache.examples.quarkus;

import io.concordcache.jcache.ConcordConfiguration;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Produces;
import javax.cache.CacheManager;
import javax.cache.Caching;
import javax.cache.annotation.GeneratedCacheKey;

/** Produces the application's cache manager, which the caching annotations also use. */
class Caches {
    @Produces
    @ApplicationScoped
    CacheManager open() {
        CacheManager manager = Caching.getCachingProvider("io.concordcache.jcache.ConcordCachingProvider")
                .getCacheManager();
        manager.createCache(
                "quotes",
                ConcordConfiguration.builder(GeneratedCacheKey.class, Quote.class)
                        .maxEntries(10_000)
                        .statistics(true)
                        .build());
        return manager;
    }

    void close(@Disposes CacheManager manager) {
        manager.close();
    }
}
