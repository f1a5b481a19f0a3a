package io.concordcache.hibernate.differential;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.Map;

/** Loads Ehcache and hibernate-jcache from copied jars. On the class path, they would change Hibernate's choice of a region factory. */
public final class EhcacheLoader implements AutoCloseable {
    private final URLClassLoader loader;

    public EhcacheLoader() throws IOException {
        loader = new URLClassLoader(
                new URL[] {jar("cache-api"), jar("ehcache"), jar("hibernate-jcache")},
                getClass().getClassLoader());
    }

    private static URL jar(String name) throws IOException {
        return Path.of("target", "reference", name + ".jar").toUri().toURL();
    }

    /** Returns the settings of one session factory, which closes the cache manager. The caches have no size limit or expiry. */
    public Map<String, ?> settings() throws ReflectiveOperationException {
        Object provider = create("org.ehcache.jsr107.EhcacheCachingProvider");
        return Map.of(
                "hibernate.cache.region.factory_class",
                        create("org.hibernate.cache.jcache.internal.JCacheRegionFactory"),
                "hibernate.javax.cache.cache_manager",
                        provider.getClass().getMethod("getCacheManager").invoke(provider),
                "hibernate.javax.cache.missing_cache_strategy", "create");
    }

    private Object create(String className) throws ReflectiveOperationException {
        return loader.loadClass(className).getConstructor().newInstance();
    }

    @Override
    public void close() throws IOException {
        loader.close();
    }
}
