package io.concordcache.annotations;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.jcache.ConcordCachingProvider;
import java.io.Serializable;
import java.lang.reflect.Method;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.annotation.CacheResult;
import javax.cache.configuration.MutableConfiguration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Concord stores the results of annotated methods even when its filter allows only declared types. */
class MethodValuesTest {
    private final ConcordCachingProvider provider = new ConcordCachingProvider();
    private final CacheManager manager = provider.getCacheManager(
            URI.create("concord:local?cluster.name=method-values&serialization.filter=strict"), null);

    @AfterEach
    void close() {
        provider.close();
    }

    record Price(int cents) implements Serializable {}

    static class Product implements Serializable {
        final Price price = new Price(5);
    }

    /** An application class. */
    public static class Shop {
        int calls;

        @CacheResult
        public List<Product> products(String like) {
            calls++;
            return List.of(new Product());
        }

        @CacheResult
        public Map<String, ? extends List<Product[]>> nested(String like) {
            calls++;
            return Map.of(like, List.<Product[]>of(new Product[] {new Product()}));
        }

        @CacheResult
        public CompletionStage<List<Product>> later(String like) {
            calls++;
            return CompletableFuture.completedFuture(List.of(new Product()));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"products", "nested", "later"})
    void elementsOfWhatAMethodReturns(String name) throws Exception {
        Shop shop = new Shop();
        Method method = Shop.class.getMethod(name, String.class);
        try (CacheMethods methods = new CacheMethods(components(), AnnotationSettings.DEFAULTS, null)) {
            for (int i = 0; i < 2; i++) {
                assertThat(methods.call(method, shop, new Object[] {"a"}, () -> method.invoke(shop, "a")))
                        .isNotNull();
            }
        }
        assertThat(shop.calls).isEqualTo(1);
    }

    private Components components() {
        return new Components() {
            @Override
            public CacheManager cacheManager() {
                return manager;
            }

            @Override
            public <T> T get(Class<T> type) {
                throw new IllegalStateException("nothing else is asked for");
            }
        };
    }

    @Test
    void keysOfMethodsInCachesWithoutTypes() {
        Cache<Object, Object> cache = manager.createCache("untyped", new MutableConfiguration<>());
        cache.put(MethodKey.of("a", 1), "b");
        assertThat(cache.get(MethodKey.of("a", 1))).isEqualTo("b");
    }
}
