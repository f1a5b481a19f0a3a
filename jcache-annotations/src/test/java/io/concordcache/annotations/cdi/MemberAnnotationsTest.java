package io.concordcache.annotations.cdi;

import io.concordcache.raft.member.StoreRole;
import java.io.IOException;
import javax.cache.CacheManager;
import javax.cache.spi.CachingProvider;

class MemberAnnotationsTest extends ConcordAnnotationsContract {
    @Override
    CacheManager connect(CachingProvider provider) throws IOException {
        return StoreRole.MEMBER.openInCluster("cluster.name=annotations", uri -> provider.getCacheManager(uri, null));
    }
}
