package io.concordcache.jcache.apps;

import java.net.URI;
import java.util.function.UnaryOperator;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.Caching;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.spi.CachingProvider;

/** An application that a server loads with its own class loader. It has one cache, {@code products}. */
public final class Application implements UnaryOperator<String>, AutoCloseable {
    private static final String KEY = "newest";

    private final CacheManager manager;
    private final Cache<String, Product> cache;

    /** The cached value. */
    public record Product(String name) {}

    /** @param uri the URI of its cache manager; empty for the default */
    public Application(String uri) {
        CachingProvider provider = Caching.getCachingProvider();
        manager = uri.isEmpty()
                ? provider.getCacheManager()
                : provider.getCacheManager(URI.create(uri), getClass().getClassLoader());
        cache = manager.createCache(
                "products",
                new MutableConfiguration<String, Product>()
                        .setTypes(String.class, Product.class)
                        .setStatisticsEnabled(true)
                        .setManagementEnabled(true));
    }

    /** Stores a product with this name; returns the previous product's name, or "none". */
    @Override
    public String apply(String name) {
        Product before = cache.get(KEY);
        cache.put(KEY, new Product(name));
        return before == null ? "none" : before.name();
    }

    @Override
    public void close() {
        manager.close();
    }
}
