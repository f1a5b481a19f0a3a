package io.concordcache.spring;

import java.util.Properties;
import javax.cache.CacheManager;
import org.springframework.cache.jcache.JCacheCacheManager;

/** The application's JCache customizer beans, in Spring Boot 3 or 4. */
interface JCacheCustomizers {
    /** Applies the {@code JCachePropertiesCustomizer}s before the store opens. */
    void customize(Properties settings);

    /** Applies the {@code JCacheManagerCustomizer}s before the manager is used. */
    void customize(CacheManager manager);

    /** Applies the {@code CacheManagerCustomizer}s to a manager that takes the place of Spring Boot's. */
    void customize(JCacheCacheManager manager);
}
