package io.concordcache.annotations.cdi;

import javax.cache.CacheManager;
import javax.cache.spi.CachingProvider;

class SingleNodeAnnotationsTest extends ConcordAnnotationsContract {
    @Override
    CacheManager connect(CachingProvider provider) {
        return provider.getCacheManager();
    }
}
