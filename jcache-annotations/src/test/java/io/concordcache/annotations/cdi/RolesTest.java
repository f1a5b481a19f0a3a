package io.concordcache.annotations.cdi;

import io.concordcache.jcache.ConcordCachingProvider;
import java.io.IOException;
import javax.cache.CacheManager;
import javax.cache.spi.CachingProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** The {@link AnnotationsContract} on Concord in each role. The tests of the containers run it on Caffeine. */
@Tag("slow")
@Tag("long")
@Timeout(120)
class RolesTest {
    @Nested
    class SingleNode extends OnConcord {
        @Override
        CacheManager connect(CachingProvider provider) {
            return provider.getCacheManager();
        }
    }

    @Nested
    class Member extends OnConcord {
        @Override
        CacheManager connect(CachingProvider provider) throws IOException {
            return Role.MEMBER.start(provider, "cluster.name=annotations");
        }
    }

    @Nested
    class Client extends OnConcord {
        @Override
        CacheManager connect(CachingProvider provider) throws IOException {
            return Role.CLIENT.start(provider, "cluster.name=annotations");
        }
    }

    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    abstract static class OnConcord extends AnnotationsContract {
        private final CachingProvider provider = new ConcordCachingProvider();
        private CacheManager shared;

        abstract CacheManager connect(CachingProvider provider) throws IOException;

        @BeforeAll
        void startStore() throws IOException {
            shared = connect(provider);
        }

        @AfterAll
        void stopStore() {
            provider.close();
        }

        @Override
        Container container() {
            return Container.WELD;
        }

        @Override
        CacheManager openManager() {
            return shared;
        }

        @Override
        void release(CacheManager used) {
            used.getCacheNames().forEach(used::destroyCache);
        }
    }
}
