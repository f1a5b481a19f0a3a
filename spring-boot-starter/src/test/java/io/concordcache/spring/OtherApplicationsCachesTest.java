package io.concordcache.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.jcache.ConcordCacheManager;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import javax.cache.Cache;
import javax.cache.configuration.MutableConfiguration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.CacheManager;
import org.springframework.cache.jcache.JCacheCacheManager;
import org.springframework.context.ApplicationContext;
import org.springframework.test.util.ReflectionTestUtils;

/** Spring's managers, Actuator and the cache meters leave the caches of another application on the same store alone. */
@Timeout(60)
class OtherApplicationsCachesTest {
    @TempDir
    Path directory;

    @Test
    void onASingleNode() {
        check("concord.durability=disk", "concord.directory=" + directory);
    }

    @Test
    void onAClient() throws IOException {
        try (Server server = new Server(directory)) {
            check("concord.servers=" + server.address());
        }
    }

    private static void check(String... store) {
        ApplicationContextRunner application = Boot.with(
                        "CachesEndpointAutoConfiguration",
                        "MetricsAutoConfiguration",
                        "CompositeMeterRegistryAutoConfiguration",
                        "SimpleMetricsExportAutoConfiguration",
                        "CacheMetricsAutoConfiguration")
                .withUserConfiguration(Quotes.Application.class)
                .withPropertyValues("management.endpoints.web.exposure.include=caches")
                .withPropertyValues(store);
        application
                .withPropertyValues("concord.caches.default.discoverable=true")
                .run(other -> {
                    ConcordCacheManager manager = other.getBean(ConcordCacheManager.class);
                    Cache<String, Integer> orders = manager.createCache("orders", new MutableConfiguration<>());
                    orders.put("anna", 1);

                    application.run(OtherApplicationsCachesTest::listAndClear);

                    assertThat(orders.get("anna")).isEqualTo(1);
                    assertThat(manager.getCacheNames()).containsExactly("orders", "quotes");
                });
    }

    private static void listAndClear(ApplicationContext context) {
        Quotes quotes = context.getBean(Quotes.class);
        quotes.quote("tea");
        JCacheCacheManager plain = new JCacheCacheManager(context.getBean(ConcordCacheManager.class));
        plain.afterPropertiesSet();

        assertThat(plain.getCacheNames()).containsExactly("quotes");
        assertThat(context.getBean(CacheManager.class).getCacheNames()).containsExactly("quotes");
        assertThat(context.getBean(MeterRegistry.class).find("cache.gets").meters())
                .extracting(meter -> meter.getId().getTag("cache"))
                .containsOnly("quotes");

        // The endpoint's package differs between Spring Boot 3 and 4.
        ReflectionTestUtils.invokeMethod(context.getBean("cachesEndpoint"), "clearCaches");
        quotes.quote("tea");
        assertThat(quotes.asked()).isEqualTo(2);
    }
}
