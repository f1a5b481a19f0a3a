package io.concordcache.annotations;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.jcache.ConcordCacheManager;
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
    void elementTypesOfAResultAreAllowed(String name) throws Exception {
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

    static class Failure extends Exception {
        transient String detail;

        Failure(String detail) {
            this.detail = detail;
        }
    }

    /** Its subclasses stand for the versions of one bean. */
    public static class Finder<T> {
        @CacheResult(cacheName = "found", exceptionCacheName = "failures")
        public List<T> find(String key) throws Failure {
            throw new UnsupportedOperationException();
        }

        @CacheResult(cacheName = "found", exceptionCacheName = "failures")
        public List<T> findQuietly(String key) {
            throw new UnsupportedOperationException();
        }
    }

    /** Returns the result or the exception. */
    private Object outcome(CacheMethods methods, Finder<?> bean, String name, String key, Object ofMethod) {
        try {
            return methods.call(Finder.class.getMethod(name, String.class), bean, new Object[] {key}, () -> {
                if (ofMethod instanceof Exception failure) {
                    throw failure;
                }
                return ofMethod;
            });
        } catch (Exception e) {
            return e;
        }
    }

    @Test
    void anEntryOfAnotherTypeIsReplaced() {
        Finder<String> names = new Finder<>() {};
        Finder<Long> numbers = new Finder<>() {};
        try (CacheMethods methods = new CacheMethods(components(), AnnotationSettings.DEFAULTS, null)) {
            for (int i = 0; i < 2; i++) {
                assertThat(outcome(methods, names, "find", "key", List.of("a"))).isEqualTo(List.of("a"));
                assertThat(outcome(methods, names, "find", "key", List.of("miss")))
                        .isEqualTo(List.of("a"));
                assertThat(outcome(methods, numbers, "find", "key", List.of(1L)))
                        .isEqualTo(List.of(1L));
                assertThat(outcome(methods, numbers, "find", "key", List.of(2L)))
                        .isEqualTo(List.of(1L));
            }
        }
    }

    @Test
    void anExceptionIsAHitOnlyIfItIsCompleteAndDeclared() {
        Finder<String> bean = new Finder<>() {};
        List<String> miss = List.of("miss");
        try (CacheMethods methods = new CacheMethods(components(), AnnotationSettings.DEFAULTS, null)) {
            manager.unwrap(ConcordCacheManager.class).declareValueType("failures", Failure.class);
            outcome(methods, bean, "find", "complete", new Failure(null));
            assertThat(outcome(methods, bean, "find", "complete", miss)).isInstanceOf(Failure.class);
            assertThat(outcome(methods, bean, "findQuietly", "complete", miss)).isEqualTo(miss);

            Failure lossy = new Failure("detail");
            assertThat(outcome(methods, bean, "find", "lossy", lossy)).isSameAs(lossy);
            assertThat(lossy).hasNoSuppressedExceptions();
            assertThat(outcome(methods, bean, "find", "lossy", miss)).isEqualTo(miss);
        }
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
