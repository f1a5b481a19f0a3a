package io.concordcache.benchmarks.member;

import java.util.Map;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.configuration.MutableConfiguration;
import org.jspecify.annotations.Nullable;

/** Adapts a JCache. Only systems that use this class need JCache on their class path. */
public final class JCacheAdapter implements CacheAdapter {
    private final Cache<String, Object> cache;
    private @Nullable Bucket4jBuckets buckets;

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

    @Override
    public void clear() {
        cache.clear();
    }

    @Override
    public boolean take(String key, OperationType how) {
        return how == OperationType.TAKE ? buckets().take(key) : buckets().takeTogether(key);
    }

    /** The cast is safe because buckets are used only in caches of byte arrays. */
    @SuppressWarnings("unchecked")
    private Cache<String, byte[]> bytes() {
        return (Cache<String, byte[]>) (Cache<String, ?>) cache;
    }

    private synchronized Bucket4jBuckets buckets() {
        Bucket4jBuckets known = buckets;
        if (known == null) {
            known = new Bucket4jBuckets(bytes());
            buckets = known;
        }
        return known;
    }
}
