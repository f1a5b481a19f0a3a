package io.concordcache.examples.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.metrics.ConcordMetrics;
import io.concordcache.raft.store.Health;
import io.concordcache.raft.store.StoreHolder;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import javax.cache.CacheManager;
import javax.cache.Caching;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that an application can query its own store, as the manual's admin page shows. */
@Timeout(60)
class OwnStoreTest {
    @Test
    void healthAndMetricsNeedNoServer() {
        MeterRegistry registry = new SimpleMeterRegistry();
        try (CacheManager manager = Caching.getCachingProvider("io.concordcache.jcache.ConcordCachingProvider")
                .getCacheManager()) {
            Health health = Health.of(manager.unwrap(StoreHolder.class).store());
            assertThat(health.healthy()).isTrue();
            new ConcordMetrics(manager.unwrap(StoreHolder.class).store()).bindTo(registry);
            assertThat(registry.get("concord.member.serving").gauge().value()).isEqualTo(1);
        }
    }
}
