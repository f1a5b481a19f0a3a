package io.concordcache.annotations.cdi;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.jcache.ConcordCachingProvider;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.se.SeContainer;
import java.io.IOException;
import java.io.Serializable;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import javax.cache.CacheManager;
import javax.cache.annotation.CacheKey;
import javax.cache.annotation.CachePut;
import javax.cache.annotation.CacheResult;
import javax.cache.annotation.CacheValue;
import javax.cache.spi.CachingProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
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

    static class Identified {
        Object id;
    }

    static class Customer extends Identified implements Serializable {
        Customer(Object id) {
            this.id = id;
        }
    }

    @ApplicationScoped
    public static class Results {
        @CacheResult(cacheName = "results")
        public Object get(@CacheKey String key, Object result) {
            return result;
        }

        @CacheResult(cacheName = "results")
        public CompletableFuture<Object> getLater(@CacheKey String key, Object result) {
            return CompletableFuture.completedFuture(result);
        }

        @CacheResult(cacheName = "results", skipGet = true)
        public Object reload(@CacheKey String key, Object result) {
            return result;
        }

        @CachePut(cacheName = "results")
        public void put(@CacheKey String key, @CacheValue Object value) {}
    }

    @Test
    void aResultIsCachedWholeOrNotAtAll() {
        try (SeContainer container = container().start(Results.class, Managers.class)) {
            Results results = container.select(Results.class).get();
            for (Object unstorable : List.of(new Object(), new Customer(new Object()))) {
                for (BiConsumer<String, Object> put :
                        List.<BiConsumer<String, Object>>of(results::put, results::reload)) {
                    put.accept("key", new Customer(7));
                    assertThat(results.get("key", "miss")).hasFieldOrPropertyWithValue("id", 7);
                    put.accept("key", unstorable);
                    assertThat(results.get("key", unstorable)).isSameAs(unstorable);
                    assertThat(results.getLater("key", unstorable).join()).isSameAs(unstorable);
                    assertThat(results.get("key", "miss")).isEqualTo("miss");
                }
            }
        }
    }
}
