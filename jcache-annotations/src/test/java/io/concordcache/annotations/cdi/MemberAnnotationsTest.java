package io.concordcache.annotations.cdi;

import java.io.IOException;
import javax.cache.CacheManager;
import javax.cache.spi.CachingProvider;

class MemberAnnotationsTest extends ConcordAnnotationsContract {
    @Override
    CacheManager connect(CachingProvider provider) throws IOException {
        return Role.MEMBER.start(provider, "cluster.name=annotations");
    }
}
