package io.concordcache.spring.contract;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;
import org.springframework.cache.annotation.CachingConfigurer;
import org.springframework.cache.interceptor.CacheErrorHandler;
import org.springframework.context.annotation.Configuration;

/** An application's own error handler, which swallows every error and records the operation and the key. */
@Configuration(proxyBeanMethods = false)
class RecordingErrorHandler implements CachingConfigurer, CacheErrorHandler {
    private final List<String> errors = new CopyOnWriteArrayList<>();

    /** The operations that have failed for this key, in order. */
    List<String> operations(String key) {
        return errors.stream()
                .filter(error -> error.endsWith(" " + key))
                .map(error -> error.substring(0, error.indexOf(' ')))
                .toList();
    }

    @Override
    public CacheErrorHandler errorHandler() {
        return this;
    }

    @Override
    public void handleCacheGetError(RuntimeException error, Cache cache, Object key) {
        errors.add("get " + key);
    }

    @Override
    public void handleCachePutError(RuntimeException error, Cache cache, Object key, @Nullable Object value) {
        errors.add("put " + key);
    }

    @Override
    public void handleCacheEvictError(RuntimeException error, Cache cache, Object key) {
        errors.add("evict " + key);
    }

    @Override
    public void handleCacheClearError(RuntimeException error, Cache cache) {
        errors.add("clear " + cache.getName());
    }
}
