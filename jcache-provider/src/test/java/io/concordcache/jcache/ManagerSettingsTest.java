package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.config.SettingsLoader;
import io.micrometer.core.instrument.binder.cache.JCacheMetrics;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.configuration.MutableConfiguration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The URI and properties that a cache manager is requested with, and how it reports them. */
@Timeout(120)
class ManagerSettingsTest {
    private static final URI WITH_SETTINGS =
            URI.create("concord:local?cluster.name=named&serialization.allow=com.acme.A,com.acme.B");

    private final ConcordCachingProvider provider = new ConcordCachingProvider();

    @AfterEach
    void close() {
        provider.close();
    }

    @Test
    void micrometerCountsTheCachesOfAnyManager() {
        CacheManager manager = provider.getCacheManager(WITH_SETTINGS, null);
        Cache<String, String> cache = manager.createCache(
                "quotes",
                new MutableConfiguration<String, String>()
                        .setTypes(String.class, String.class)
                        .setStatisticsEnabled(true));
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        assertThat(JCacheMetrics.monitor(registry, cache)).isSameAs(cache);
        cache.put("a", "1");
        assertThat(cache.get("a")).isEqualTo("1");
        assertThat(registry.get("cache.gets")
                        .tag("result", "hit")
                        .functionCounter()
                        .count())
                .isEqualTo(1);
        assertThat(registry.get("cache.puts").functionCounter().count()).isEqualTo(1);
    }

    @Test
    void theUriThatAManagerTellsFindsIt() throws Exception {
        CacheManager manager = provider.getCacheManager(WITH_SETTINGS, null);
        assertThat(provider.getCacheManager(manager.getURI(), manager.getClassLoader()))
                .isSameAs(manager);
        try (URLClassLoader other = new URLClassLoader(new URL[0], getClass().getClassLoader())) {
            CacheManager second = provider.getCacheManager(manager.getURI(), other);
            assertThat(second.unwrap(ConcordCacheManager.class).store())
                    .isSameAs(manager.unwrap(ConcordCacheManager.class).store());
            provider.close(second.getURI(), other);
            assertThat(second.isClosed()).isTrue();
        }
        assertThat(manager.isClosed()).isFalse();
        provider.close(manager.getURI(), manager.getClassLoader());
        assertThat(manager.isClosed()).isTrue();
        assertThat(provider.getCacheManager().getURI()).isEqualTo(provider.getDefaultURI());
    }

    @Test
    void defaultsOfPropertiesCountAndThoseOfOthersAreKept() {
        Properties defaults = new Properties();
        defaults.setProperty("cluster.name", "below");
        defaults.setProperty("my.app.region", "eu");
        CacheManager manager = provider.getCacheManager(null, null, new Properties(defaults));
        assertThat(manager.unwrap(ConcordCacheManager.class).describeSettings())
                .contains("cluster.name = below  (properties cluster.name)");
        assertThat(manager.getProperties().getProperty("my.app.region")).isEqualTo("eu");
    }

    private static ConcordCacheManager opened(String uri) {
        ClassLoader loader = ManagerSettingsTest.class.getClassLoader();
        return ConcordCachingProvider.open(
                new SettingsLoader(Map.of(), Map.of()).load(URI.create(uri), loader, null), loader);
    }

    @Test
    void managersOfFrameworksAreApartAndShareOnlyWhatCannotBeHadTwice(@TempDir Path directory) {
        try (ConcordCacheManager first = opened("concord:local");
                ConcordCacheManager second = opened("concord:local")) {
            assertThat(second.store()).isNotSameAs(first.store());
            assertThat(first.getCachingProvider().getCacheManager(first.getURI(), first.getClassLoader()))
                    .isSameAs(first);
            second.close();
            first.createCache("quotes", new MutableConfiguration<>()).put("a", "1");
        }
        String durable = "concord:local?durability=disk&directory=" + directory;
        try (ConcordCacheManager first = opened(durable);
                ConcordCacheManager second = opened(durable)) {
            assertThat(second.store()).isSameAs(first.store());
        }
    }
}
