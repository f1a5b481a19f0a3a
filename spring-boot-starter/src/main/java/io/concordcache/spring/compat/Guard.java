package io.concordcache.spring.compat;

import org.springframework.cache.interceptor.CacheInterceptor;
import org.springframework.cache.jcache.JCacheCacheManager;
import org.springframework.cache.jcache.interceptor.DefaultJCacheOperationSource;
import org.springframework.cache.jcache.interceptor.JCacheInterceptor;

/** Marks Concord's subclasses of Spring's caching beans. */
public interface Guard {
    /** Returns whether a guard can take the place of this bean. The application's own subclass would lose its behaviour. */
    static boolean canReplace(Object bean) {
        Class<?> type = bean.getClass();
        return type == JCacheCacheManager.class
                || type == CacheInterceptor.class
                || type == JCacheInterceptor.class
                || type == DefaultJCacheOperationSource.class;
    }
}
