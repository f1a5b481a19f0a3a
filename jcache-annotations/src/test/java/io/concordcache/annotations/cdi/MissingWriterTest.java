package io.concordcache.annotations.cdi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.jcache.ConcordCachingProvider;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.se.SeContainer;
import java.lang.reflect.Proxy;
import java.net.URI;
import javax.cache.CacheManager;
import javax.cache.annotation.CachePut;
import javax.cache.annotation.CacheRemove;
import javax.cache.annotation.CacheValue;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.integration.CacheWriter;
import org.junit.jupiter.api.Test;

/** Annotated methods do not change a write-through cache whose writer their instance lacks. */
class MissingWriterTest {
    @ApplicationScoped
    public static class Prices {
        @CachePut(cacheName = "prices")
        public void set(String item, @CacheValue Integer price) {}

        @CacheRemove(cacheName = "prices")
        public void delete(String item) {}
    }

    @Test
    @SuppressWarnings("unchecked") // a proxy has no type arguments
    void putsAndRemovalsFailWithTheRemedy() {
        try (ConcordCachingProvider provider = new ConcordCachingProvider()) {
            CacheManager manager = provider.getCacheManager(URI.create("concord:local?cluster.name=writer"), null);
            var writer = (CacheWriter<Object, Object>) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {CacheWriter.class}, (_, _, _) -> null);
            manager.createCache(
                            "prices",
                            new MutableConfiguration<>().setWriteThrough(true).setCacheWriterFactory(() -> writer))
                    .close();
            Managers.use(manager);
            try (SeContainer started = Container.WELD.start(Managers.class, Prices.class)) {
                Prices prices = started.select(Prices.class).get();
                assertThatThrownBy(() -> prices.set("tea", 4)).hasMessageContaining("without its CacheWriter");
                assertThatThrownBy(() -> prices.delete("tea")).hasMessageContaining("without its CacheWriter");
                assertThat(manager.getCache("prices")).isEmpty();
            }
        }
    }
}
