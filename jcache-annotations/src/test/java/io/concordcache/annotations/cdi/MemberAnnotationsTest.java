package io.concordcache.annotations.cdi;

import io.concordcache.raft.member.StoreRole;
import java.io.IOException;
import javax.cache.CacheManager;
import javax.cache.spi.CachingProvider;
import org.junit.jupiter.api.Tag;

@Tag("long")
class MemberAnnotationsTest extends ConcordAnnotationsContract {
    @Override
    CacheManager connect(CachingProvider provider) throws IOException {
        return StoreRole.MEMBER.openInCluster("cluster.name=annotations", uri -> provider.getCacheManager(uri, null));
    }
}
