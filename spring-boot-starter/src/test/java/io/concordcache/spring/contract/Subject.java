package io.concordcache.spring.contract;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.concordcache.spring.Boot;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.CacheManager;
import org.springframework.cache.caffeine.CaffeineCacheManager;
import org.springframework.cache.jcache.JCacheCacheManager;
import org.springframework.cache.transaction.TransactionAwareCacheManagerProxy;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/**
 * The cache that the behaviour suite tests.
 *
 * @param application with the cache manager as it comes
 * @param transactionAware a second application, whose cache manager is transaction-aware
 * @param isReference whether the caches are Caffeine's
 */
record Subject(Application application, Application transactionAware, boolean isReference) implements AutoCloseable {
    static Subject caffeine() {
        List<String> properties = List.of("concord.enabled=false");
        return new Subject(
                new Application(properties, Reference.class), new Application(properties, AwareReference.class), true);
    }

    static Subject concord(List<String> properties) {
        return new Subject(
                new Application(properties),
                new Application(properties, Boot.is4() ? Aware4.class : Aware3.class),
                false);
    }

    /** Selects the expectation where Concord differs from the reference on purpose. */
    <T> @Nullable T differs(@Nullable T concord, @Nullable T caffeine) {
        return isReference ? caffeine : concord;
    }

    @Override
    public void close() {
        transactionAware.close();
        application.close();
    }

    private static CaffeineCacheManager caffeineManager() {
        CaffeineCacheManager manager = new CaffeineCacheManager();
        // Only the asynchronous mode has retrieve(). This executor keeps its synchronous loads on the calling thread.
        manager.setCaffeine(Caffeine.newBuilder().executor(Runnable::run).recordStats());
        manager.setAsyncCacheMode(true);
        var _ = manager.getCache("values"); // Actuator binds the caches that exist at the start
        return manager;
    }

    @Configuration(proxyBeanMethods = false)
    static class Reference {
        @Bean
        CacheManager cacheManager() {
            return caffeineManager();
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class AwareReference {
        @Bean
        CacheManager cacheManager() {
            return new TransactionAwareCacheManagerProxy(caffeineManager());
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Aware3 {
        @Bean
        org.springframework.boot.autoconfigure.cache.CacheManagerCustomizer<JCacheCacheManager> aware() {
            return manager -> manager.setTransactionAware(true);
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Aware4 {
        @Bean
        org.springframework.boot.cache.autoconfigure.CacheManagerCustomizer<JCacheCacheManager> aware() {
            return manager -> manager.setTransactionAware(true);
        }
    }
}
