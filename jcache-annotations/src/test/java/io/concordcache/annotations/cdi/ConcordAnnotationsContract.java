package io.concordcache.annotations.cdi;

import io.concordcache.jcache.ConcordCachingProvider;
import java.io.IOException;
import javax.cache.CacheManager;
import javax.cache.spi.CachingProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** The {@link AnnotationsContract} on Concord, with one store for all tests. The tests of the containers run it on Caffeine. */
@Tag("slow")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ConcordAnnotationsContract extends AnnotationsContract {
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
