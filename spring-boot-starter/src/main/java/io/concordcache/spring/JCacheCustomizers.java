package io.concordcache.spring;

import java.util.Properties;
import javax.cache.CacheManager;

/** The application's JCache customizer beans, in Spring Boot 3 or 4. */
interface JCacheCustomizers {
    /** Applies the {@code JCachePropertiesCustomizer}s before the store opens. */
    void customize(Properties settings);

    /** Applies the {@code JCacheManagerCustomizer}s before the manager is used. */
    void customize(CacheManager manager);
}
