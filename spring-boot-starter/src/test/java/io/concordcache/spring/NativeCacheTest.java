package io.concordcache.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.jcache.ConcordCache;
import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.definition.Definitions;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;

/** The native cache of a Spring cache. */
@Timeout(60)
class NativeCacheTest {
    @Test
    @SuppressWarnings("unchecked")
    void isAConcordCacheThatSurvivesDestruction() {
        Boot.with().withUserConfiguration(Quotes.Application.class).run(context -> {
            ConcordCacheManager manager = context.getBean(ConcordCacheManager.class);
            CacheStore store = manager.store();
            Cache spring = context.getBean(CacheManager.class).getCache("quotes");
            var cache = (ConcordCache<Object, Object>) spring.getNativeCache();
            for (int i = 0; i < 2; i++) {
                cache.put("tea", i, Duration.ofHours(1));
                assertThat(spring.get("tea", Integer.class)).isEqualTo(i);
                assertThat(cache.remainingTtl("tea").orElseThrow()).isLessThanOrEqualTo(Duration.ofHours(1));
                assertThat((Object) cache.unwrap(ConcordCache.class)).isSameAs(manager.getCache("quotes"));
                Definitions.destroy(store, store.cache("quotes"));
            }
            cache.putAsync("tea", 2).toCompletableFuture().join();
            assertThat(spring.get("tea", Integer.class)).isEqualTo(2);
        });
    }
}
