package io.concordcache.spring.cache;

import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;
import org.springframework.cache.interceptor.SimpleKey;

/**
 * One call's view of a cache in which several beans have their own entries; see {@link SharedDefaultCaches}.
 *
 * @param bean the owner of the entries; null for a method that changes the cache by name, which clears it to reach the entries of all beans
 */
record PerBeanCache(Cache cache, @Nullable String bean) implements Cache {
    private Object own(Object key) {
        return new SimpleKey(bean, key);
    }

    @Override
    public String getName() {
        return cache.getName();
    }

    @Override
    public Object getNativeCache() {
        return cache.getNativeCache();
    }

    @Override
    public @Nullable ValueWrapper get(Object key) {
        return cache.get(own(key));
    }

    @Override
    public <T> @Nullable T get(Object key, @Nullable Class<T> type) {
        return cache.get(own(key), type);
    }

    @Override
    public <T> @Nullable T get(Object key, Callable<T> valueLoader) {
        return cache.get(own(key), valueLoader);
    }

    @Override
    public void put(Object key, @Nullable Object value) {
        if (bean == null) {
            cache.clear();
        } else {
            cache.put(own(key), value);
        }
    }

    /** Only a method that names the cache evicts. */
    @Override
    public void evict(Object key) {
        cache.clear();
    }

    @Override
    public boolean evictIfPresent(Object key) {
        return cache.invalidate();
    }

    @Override
    public void clear() {
        cache.clear();
    }

    @Override
    public boolean invalidate() {
        return cache.invalidate();
    }
}
