package io.concordcache.spring.contract;

import static io.concordcache.spring.contract.Application.newKey;
import static io.concordcache.spring.contract.Waits.result;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.jcache.ConcordCacheManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.cache.CacheManager;
import org.springframework.cache.jcache.JCacheCache;
import org.springframework.cache.jcache.JCacheCacheManager;
import reactor.core.publisher.Mono;

/** The cache manager: names, types and Actuator's meters. */
interface ManagerContract extends Contract {
    @Test
    default void aCacheIsCreatedAtFirstUse() {
        String name = "new-" + newKey();
        CacheManager manager = application().bean(CacheManager.class);
        assertThat(manager.getCacheNames()).doesNotContain(name);
        assertThat(manager.getCache(name)).isSameAs(manager.getCache(name));
        assertThat(manager.getCache(name).getName()).isEqualTo(name);
        assertThat(manager.getCacheNames()).contains(name);
    }

    @Test
    @SuppressWarnings("unchecked") // a class has no type arguments
    default void differenceTheTypesAreThoseOfSpringsJCacheSupport() {
        if (subject().isReference()) {
            return;
        }
        assertThat(application().bean(JCacheCacheManager.class))
                .isSameAs(application().bean(CacheManager.class));
        assertThat(application().bean(javax.cache.CacheManager.class)).isInstanceOf(ConcordCacheManager.class);
        assertThat(application().bean(JCacheCacheManager.class).getCacheManager())
                .isNotNull();
        assertThat(cache()).isInstanceOf(JCacheCache.class);
        String key = newKey();
        cache().put(key, "value");
        assertThat(((javax.cache.Cache<Object, Object>) cache().getNativeCache()).get(key))
                .isEqualTo("value");
    }

    @ParameterizedTest
    @EnumSource(names = {"VALUE", "SYNC_VALUE"})
    default void actuatorCountsHitsAndMisses(Style style) {
        double hits = gets("values", "hit");
        double misses = gets("values", "miss");
        String key = newKey();
        for (int i = 0; i < 3; i++) {
            application().read(style, key, "value");
        }
        assertThat(gets("values", "hit") - hits).as("hits").isEqualTo(2);
        assertThat(gets("values", "miss") - misses).as("misses").isEqualTo(1);
    }

    @Test
    default void differenceCachesCreatedAtFirstUseHaveMeters() {
        String name = "metered-" + newKey();
        String key = newKey();
        for (int i = 0; i < 3; i++) {
            result(methods().namedMono(name, key, () -> Mono.just("value")).toFuture());
        }
        assertThat(gets(name, "hit")).as("hits").isEqualTo(subject().differs(2.0, 0.0));
        assertThat(gets(name, "miss")).as("misses").isEqualTo(subject().differs(1.0, 0.0));
        assertThat(application().meter("cache.puts", "cache", name))
                .as("puts")
                .isEqualTo(subject().differs(1.0, 0.0));
    }

    private double gets(String cache, String result) {
        return application().meter("cache.gets", "cache", cache, "result", result);
    }
}
