package io.concordcache.benchmarks.member;

import java.util.Map;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.configuration.MutableConfiguration;
import org.jspecify.annotations.Nullable;

/** Adapts a JCache. Only systems that use this class need JCache on their class path. */
public final class JCacheAdapter implements CacheAdapter {
    private final Cache<String, Object> cache;

    /** Wraps a cache. Its declared value type is irrelevant, because all its values have one type. */
    @SuppressWarnings("unchecked")
    public JCacheAdapter(Cache<String, ?> cache) {
        this.cache = (Cache<String, Object>) cache;
    }

    /** Returns the cache for this value type, creating it with the system's defaults if necessary. */
    public static JCacheAdapter open(CacheManager manager, ValueType type) {
        Cache<String, ?> known = manager.getCache(type.name());
        return new JCacheAdapter(known != null ? known : create(manager, type.name(), type.javaType()));
    }

    private static <V> Cache<String, V> create(CacheManager manager, String name, Class<V> type) {
        return manager.createCache(name, new MutableConfiguration<String, V>().setTypes(String.class, type));
    }

    @Override
    public @Nullable Object get(String key) {
        return cache.get(key);
    }

    @Override
    public void put(String key, Object value) {
        cache.put(key, value);
    }

    @Override
    public void putAll(Map<String, Object> entries) {
        cache.putAll(entries);
    }
}
