package io.concordcache.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.spi.CacheAccess;
import java.lang.reflect.Proxy;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.stream.Stream;
import javax.cache.Cache;
import org.junit.jupiter.api.Test;

class ProvidersTest {
    @Test
    void concordIsFoundOnTheClassPath() {
        assertThat(Providers.CONCORD).isNotNull();
    }

    @Test
    void anotherProviderNeedsNeitherConcordsProviderNorTheStore() throws Exception {
        URL[] classPath = Stream.of(Providers.class, CacheAccess.class, Cache.class)
                .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
                .toArray(URL[]::new);
        try (URLClassLoader loader = new URLClassLoader(classPath, ClassLoader.getPlatformClassLoader())) {
            Class<?> cacheType = loader.loadClass(Cache.class.getName());
            Object cache =
                    Proxy.newProxyInstance(loader, new Class<?>[] {cacheType}, (proxy, method, arguments) -> null);

            Object access = loader.loadClass(Providers.class.getName())
                    .getMethod("access", cacheType)
                    .invoke(null, cache);
            Object isOutage = loader.loadClass(CacheFailures.class.getName())
                    .getMethod("isOutage", Throwable.class)
                    .invoke(null, new IllegalStateException());

            assertThat(access.getClass().getName()).isEqualTo(StandardAccess.class.getName());
            assertThat(isOutage).isEqualTo(false);
        }
    }
}
