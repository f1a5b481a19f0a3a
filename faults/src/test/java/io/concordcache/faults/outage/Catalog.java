package io.concordcache.faults.outage;

import java.util.function.LongSupplier;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;

/** The application's bean: one method with and without a cache, and its eviction. */
public class Catalog {
    @Cacheable(cacheNames = "catalog", key = "#row")
    public long cached(int row, LongSupplier body) {
        return body.getAsLong();
    }

    public long uncached(int row, LongSupplier body) {
        return body.getAsLong();
    }

    @CacheEvict("catalog")
    public void evict(int row) {}
}
