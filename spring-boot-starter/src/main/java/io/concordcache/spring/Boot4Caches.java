package io.concordcache.spring;

import io.concordcache.spring.cache.CacheSetup;
import java.util.Properties;
import javax.cache.CacheManager;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.cache.autoconfigure.CacheManagerCustomizer;
import org.springframework.boot.cache.autoconfigure.CacheManagerCustomizers;
import org.springframework.boot.cache.autoconfigure.JCacheManagerCustomizer;
import org.springframework.boot.cache.autoconfigure.JCachePropertiesCustomizer;
import org.springframework.cache.jcache.JCacheCacheManager;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.ConfigurableEnvironment;

/** Adapts the cache customizers of Spring Boot 4. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(JCacheManagerCustomizer.class)
class Boot4Caches {
    @Bean(EarlyStoreStarter.BEAN)
    static EarlyStoreStarter concordStoreStart(ConfigurableEnvironment environment) {
        return new EarlyStoreStarter(environment, JCachePropertiesCustomizer.class);
    }

    @Bean
    JCacheCustomizers concordJCacheCustomizers(
            ObjectProvider<JCachePropertiesCustomizer> ofProperties,
            ObjectProvider<JCacheManagerCustomizer> ofManager,
            ObjectProvider<CacheManagerCustomizers> ofSpringManager) {
        return new JCacheCustomizers() {
            @Override
            public void customize(Properties settings) {
                ofProperties.orderedStream().forEach(each -> each.customize(settings));
            }

            @Override
            public void customize(CacheManager manager) {
                ofManager.orderedStream().forEach(each -> each.customize(manager));
            }

            @Override
            public void customize(JCacheCacheManager manager) {
                ofSpringManager.ifAvailable(all -> all.customize(manager));
            }
        };
    }

    @Bean
    CacheManagerCustomizer<JCacheCacheManager> concordCachesAtFirstUse(CacheSetup setup) {
        return setup::registerBootManager;
    }
}
