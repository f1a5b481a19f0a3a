package io.concordcache.spring;

import static io.concordcache.spring.ReplacedProviderTest.ETERNAL;
import static io.concordcache.spring.ReplacedProviderTest.assertAdopted;
import static io.concordcache.spring.ReplacedProviderTest.assertKept;
import static io.concordcache.spring.ReplacedProviderTest.withCustomizer;
import static org.springframework.test.util.ReflectionTestUtils.invokeMethod;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.util.ClassUtils;

/** The starter is added to an application whose instances share their caches in Redis. Nothing connects to Redis. */
@Timeout(120)
@Tag("slow")
@Tag("each-version")
class ReplacedRedisTest {
    /** Only this test has Spring Data Redis, which would change what Spring Boot configures in the others. */
    @Test
    @SuppressWarnings("unchecked")
    void redisIsReplacedOnlyByASharedCacheWithItsExpiry(@TempDir Path directory) throws Exception {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        try (Server server = new Server(directory);
                URLClassLoader loader = new URLClassLoader(classPath(), ClassLoader.getPlatformClassLoader())) {
            thread.setContextClassLoader(loader);
            ((Consumer<String>) loader.loadClass(Applications.class.getName())
                            .getConstructor()
                            .newInstance())
                    .accept(server.address());
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    private static URL[] classPath() throws IOException {
        List<URL> urls = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            urls.add(Path.of(entry).toUri().toURL());
        }
        urls.add(Path.of("target", "other-caches", "spring-data-redis-" + (Boot.is4() ? 4 : 3) + ".jar")
                .toUri()
                .toURL());
        return urls.toArray(URL[]::new);
    }

    /** Runs in the class loader that has Spring Data Redis, and takes the address of a server. */
    public static final class Applications implements Consumer<String> {
        private static final String TTL = "spring.cache.redis.time-to-live=10m";
        private static final String MANAGER = "RedisCacheManager";

        @Override
        public void accept(String server) {
            Class<Object> connections = type("connection.RedisConnectionFactory");
            ApplicationContextRunner alone = Boot.with()
                    .withUserConfiguration(Quotes.Application.class)
                    .withBean(connections, () -> implement(connections, null));
            assertKept(alone, MANAGER, "concord.servers");
            assertKept(alone.withPropertyValues(TTL), MANAGER, "concord.servers");

            ApplicationContextRunner client = alone.withPropertyValues("concord.servers=" + server);
            assertAdopted(client, 10_000, ETERNAL);
            assertAdopted(client.withPropertyValues(TTL), 10_000, 600_000);
            assertAdopted(withDefaults(client, "entryTtl", Duration.ofMinutes(2)), 10_000, 120_000);
            assertAdopted(
                    withCustomizer(client.withPropertyValues(TTL), "RedisCacheManagerBuilderCustomizer", builder -> {
                        invokeMethod(builder, "transactionAware");
                        invokeMethod(
                                builder,
                                "withCacheConfiguration",
                                "quotes",
                                defaults("entryTtl", Duration.ofMinutes(3)));
                    }),
                    10_000,
                    180_000);

            Object perEntry = implement(type("cache.RedisCacheWriter$TtlFunction"), Duration.ofMinutes(1));
            assertKept(withDefaults(client, "entryTtl", perEntry), MANAGER, "each entry");
            Object perTenant = implement(type("cache.CacheKeyPrefix"), "concord:any-cache::");
            assertKept(withDefaults(client, "computePrefixWith", perTenant), MANAGER, "prefix");
            assertKept(client.withPropertyValues("spring.cache.redis.key-prefix=test"), MANAGER, "prefix");
        }

        private static ApplicationContextRunner withDefaults(
                ApplicationContextRunner application, String option, Object value) {
            return application.withBean(type("cache.RedisCacheConfiguration"), () -> defaults(option, value));
        }

        private static Object defaults(String option, Object value) {
            Object plain = invokeMethod(type("cache.RedisCacheConfiguration"), "defaultCacheConfig");
            return invokeMethod(plain, option, value);
        }

        @SuppressWarnings("unchecked")
        private static Class<Object> type(String name) {
            return (Class<Object>) ClassUtils.resolveClassName("org.springframework.data.redis." + name, null);
        }

        private static Object implement(Class<?> type, Object result) {
            return Proxy.newProxyInstance(
                    type.getClassLoader(),
                    new Class<?>[] {type},
                    (proxy, method, args) ->
                            method.getDeclaringClass() == Object.class ? method.invoke(type, args) : result);
        }
    }
}
