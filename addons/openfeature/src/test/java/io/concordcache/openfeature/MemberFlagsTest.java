package io.concordcache.openfeature;

import io.concordcache.raft.member.StoreRole;
import java.io.IOException;
import javax.cache.CacheManager;
import javax.cache.spi.CachingProvider;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class MemberFlagsTest extends ConcordFeatureProviderTest {
    @Override
    CacheManager connect(CachingProvider provider, String settings) throws IOException {
        return StoreRole.MEMBER.openInCluster(settings, uri -> provider.getCacheManager(uri, null));
    }
}
