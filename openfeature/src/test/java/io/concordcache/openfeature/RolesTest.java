package io.concordcache.openfeature;

import java.io.IOException;
import javax.cache.CacheManager;
import javax.cache.spi.CachingProvider;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** The tests of the provider on a member of three and on a client of three. */
@Tag("slow")
@Tag("long")
class RolesTest {
    @Nested
    class Member extends ConcordFeatureProviderTest {
        @Override
        CacheManager connect(CachingProvider provider, String settings) throws IOException {
            return Role.MEMBER.start(provider, settings);
        }
    }

    @Nested
    class Client extends ConcordFeatureProviderTest {
        @Override
        CacheManager connect(CachingProvider provider, String settings) throws IOException {
            return Role.CLIENT.start(provider, settings);
        }
    }
}
