package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.Serializable;
import java.net.URI;
import java.util.List;
import java.util.function.Function;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.configuration.MutableConfiguration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * An application whose classes are in both Concord's class loader and a child of it, as after a restart by Spring
 * Boot's devtools. The values that it reads must be instances of the child's classes.
 */
class RestartLoaderTest {
    private final ConcordCachingProvider provider = new ConcordCachingProvider();

    @AfterEach
    void close() {
        provider.close();
    }

    /** An application value. */
    public static class Quote implements Serializable {
        final Author author = new Author();
    }

    /** A field of the value. */
    public static class Author implements Serializable {
        final String name = "Anna";
    }

    /** The application. */
    public static class Declared implements Function<CacheManager, Object> {
        @Override
        public Object apply(CacheManager manager) {
            Cache<String, Quote> quotes = manager.createCache(
                    "declared", new MutableConfiguration<String, Quote>().setTypes(String.class, Quote.class));
            quotes.put("a", new Quote());
            return quotes.get("a").author;
        }
    }

    /** The application, with a cache that declares no value type. */
    public static class Undeclared implements Function<CacheManager, Object> {
        @Override
        public Object apply(CacheManager manager) {
            Cache<Object, Object> quotes = manager.createCache("undeclared", new MutableConfiguration<>());
            quotes.put("a", List.of(new Quote[] {new Quote()}));
            return ((Quote) ((List<?>) quotes.get("a")).get(0)).author;
        }
    }

    /** Reloads the classes of this test. */
    private static final class Restarted extends ClassLoader {
        Restarted() {
            super(RestartLoaderTest.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith(RestartLoaderTest.class.getName() + "$")) {
                return super.loadClass(name, resolve);
            }
            synchronized (getClassLoadingLock(name)) {
                Class<?> known = findLoadedClass(name);
                return known == null ? define(name) : known;
            }
        }

        private Class<?> define(String name) throws ClassNotFoundException {
            try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
                byte[] bytes = in.readAllBytes();
                return defineClass(name, bytes, 0, bytes.length);
            } catch (IOException e) {
                throw new ClassNotFoundException(name, e);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "concord:local?cluster.name=restart",
                "concord:local?cluster.name=restart&serialization.filter=strict"
            })
    void declaredTypes(String uri) throws Exception {
        assertThat(run(Declared.class, uri)).isNotNull();
    }

    @Test
    void usesTheContextLoaderWithoutDeclaredTypes() throws Exception {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(new Restarted());
        try {
            assertThat(run(Undeclared.class, "concord:local?cluster.name=restart"))
                    .isNotNull();
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    /** Casts to its own classes, so that instances of other loaders fail. */
    @SuppressWarnings("unchecked") // the class is known, but not to this loader
    private Object run(Class<?> application, String uri) throws Exception {
        ClassLoader context = Thread.currentThread().getContextClassLoader();
        ClassLoader loader = context instanceof Restarted ? context : new Restarted();
        Object restarted =
                loader.loadClass(application.getName()).getDeclaredConstructor().newInstance();
        assertThat(restarted).isNotInstanceOf(application);
        return ((Function<CacheManager, Object>) restarted).apply(provider.getCacheManager(URI.create(uri), null));
    }
}
