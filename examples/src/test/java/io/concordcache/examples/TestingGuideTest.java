package io.concordcache.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.jcache.ConcordCacheManager;
import java.net.URI;
import java.util.UUID;
import javax.cache.CacheManager;
import javax.cache.Caching;
import javax.cache.configuration.MutableConfiguration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs the test fixture of docs/getting-started.md. */
class TestingGuideTest {
    private CacheManager manager;

    @BeforeEach
    void openStore() {
        String uri = "concord:local?serialization.single-node=reject&cluster.name=test-" + UUID.randomUUID();
        manager = Caching.getCachingProvider().getCacheManager(URI.create(uri), null);
    }

    @AfterEach
    void closeStore() {
        manager.close();
    }

    @Test
    void concurrentTestsShareNothing() {
        try (CacheManager first = manager) {
            first.createCache("prices", new MutableConfiguration<>()).put("tea", 3);
            openStore();
            assertThat(manager.createCache("prices", new MutableConfiguration<>()))
                    .isEmpty();
        }
    }

    @Test
    void theClassFilterIsEnforced() {
        assertThat(manager.unwrap(ConcordCacheManager.class).describeSettings())
                .contains("serialization.single-node = reject");
    }
}
