package io.concordcache.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.spring.contract.StarterWarnings;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Properties;
import javax.cache.CacheManager;
import javax.cache.configuration.OptionalFeature;
import javax.cache.spi.CachingProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.cache.jcache.JCacheCacheManager;

/** The starter is added to an application whose only JCache provider may share its caches, as Redisson and Hazelcast do. */
@Timeout(120)
@Tag("each-version")
class OtherJCacheProviderTest {
    /** Its managers have no caches. */
    public static final class Shared implements CachingProvider {
        @Override
        public CacheManager getCacheManager() {
            return (CacheManager) Proxy.newProxyInstance(
                    getDefaultClassLoader(),
                    new Class<?>[] {CacheManager.class},
                    (proxy, method, arguments) -> switch (method.getName()) {
                        case "getCachingProvider" -> this;
                        case "getCacheNames" -> List.of();
                        case "isClosed" -> false;
                        case "equals" -> proxy == arguments[0];
                        case "hashCode" -> 0;
                        default -> null;
                    });
        }

        @Override
        public CacheManager getCacheManager(URI uri, ClassLoader loader) {
            return getCacheManager();
        }

        @Override
        public CacheManager getCacheManager(URI uri, ClassLoader loader, Properties properties) {
            return getCacheManager();
        }

        @Override
        public ClassLoader getDefaultClassLoader() {
            return Shared.class.getClassLoader();
        }

        @Override
        public URI getDefaultURI() {
            return URI.create("shared");
        }

        @Override
        public Properties getDefaultProperties() {
            return new Properties();
        }

        @Override
        public void close() {}

        @Override
        public void close(ClassLoader loader) {}

        @Override
        public void close(URI uri, ClassLoader loader) {}

        @Override
        public boolean isSupported(OptionalFeature feature) {
            return false;
        }
    }

    @TempDir
    Path directory;

    private ApplicationContextRunner withoutCaching;
    private ApplicationContextRunner application;

    @BeforeEach
    void addProvider() throws IOException {
        URL services = Files.write(
                        directory.resolve("services"),
                        List.of(Shared.class.getName(), ConcordCachingProvider.class.getName()))
                .toUri()
                .toURL();
        withoutCaching = Boot.with().withClassLoader(new ClassLoader(getClass().getClassLoader()) {
            @Override
            public Enumeration<URL> getResources(String name) throws IOException {
                return name.equals("META-INF/services/" + CachingProvider.class.getName())
                        ? Collections.enumeration(List.of(services))
                        : super.getResources(name);
            }
        });
        application = withoutCaching.withUserConfiguration(Quotes.Application.class);
    }

    @Test
    void theProviderStays() throws IOException {
        Path file = Files.writeString(directory.resolve("redisson.yaml"), "singleServerConfig:");
        for (String property :
                List.of("a=b", "spring.cache.type=jcache", "spring.cache.jcache.config=" + file.toUri())) {
            try (StarterWarnings warnings = new StarterWarnings()) {
                application
                        .withPropertyValues(property)
                        .run(context -> assertThat(context.getBean(JCacheCacheManager.class)
                                        .getCacheManager()
                                        .getCachingProvider())
                                .isInstanceOf(Shared.class));
                assertThat(warnings.messages())
                        .singleElement()
                        .asString()
                        .contains(Shared.class.getName(), ConcordCachingProvider.class.getName());
            }
        }
    }

    @Test
    void concordStartsIfItIsChosenOrTheProviderWasUnused() throws IOException {
        Path file = Files.writeString(directory.resolve("concord.properties"), "");
        for (ApplicationContextRunner each : List.of(
                application.withPropertyValues(
                        "spring.cache.jcache.provider=" + ConcordCachingProvider.class.getName()),
                application.withPropertyValues("spring.cache.jcache.config=" + file.toUri()),
                application.withPropertyValues("spring.cache.type=simple"),
                application.withBean(ConcurrentMapCacheManager.class),
                withoutCaching)) {
            each.run(context -> assertThat(context).hasSingleBean(ConcordCacheManager.class));
        }
    }
}
