package io.concordcache.openfeature;

import io.concordcache.raft.member.StoreRole;
import java.io.IOException;
import javax.cache.CacheManager;
import javax.cache.spi.CachingProvider;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class ClientFlagsTest extends ConcordFeatureProviderTest {
    @Override
    CacheManager connect(CachingProvider provider, String settings) throws IOException {
        return StoreRole.CLIENT.openInCluster(settings, uri -> provider.getCacheManager(uri, null));
    }
}
