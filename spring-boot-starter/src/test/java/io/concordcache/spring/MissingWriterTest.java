package io.concordcache.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Proxy;
import java.util.List;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.integration.CacheWriter;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Configuration;

/** Spring's caches do not change a write-through cache whose writer their instance lacks. */
@Tag("slow")
class MissingWriterTest {
    static class Prices {
        @CachePut(cacheNames = "prices", key = "#p0")
        public int set(String item, int price) {
            return price;
        }

        @CacheEvict("prices")
        public void delete(String item) {}
    }

    @Configuration(proxyBeanMethods = false)
    @EnableCaching
    static class Application {}

    @Test
    @SuppressWarnings("unchecked") // a proxy has no type arguments
    void putsAndEvictionsFailWithTheRemedy() {
        var writer = (CacheWriter<Object, Object>) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {CacheWriter.class}, (_, _, _) -> null);
        Boot.with().withUserConfiguration(Application.class, Prices.class).run(context -> {
            context.getBean(javax.cache.CacheManager.class)
                    .createCache(
                            "prices",
                            new MutableConfiguration<>().setWriteThrough(true).setCacheWriterFactory(() -> writer))
                    .close();
            Prices prices = context.getBean(Prices.class);
            Cache cache = context.getBean(CacheManager.class).getCache("prices");
            for (ThrowingCallable change : List.<ThrowingCallable>of(
                    () -> prices.set("tea", 4), () -> prices.delete("tea"), () -> cache.put("tea", 4))) {
                assertThatThrownBy(change).hasMessageContaining("without its CacheWriter");
            }
            assertThat(cache.get("tea")).isNull();
        });
    }
}
