package io.concordcache.annotations.cdi;

import java.io.IOException;
import javax.cache.CacheManager;
import javax.cache.spi.CachingProvider;

class ClientAnnotationsTest extends ConcordAnnotationsContract {
    @Override
    CacheManager connect(CachingProvider provider) throws IOException {
        return Role.CLIENT.start(provider, "cluster.name=annotations");
    }
}
