package io.concordcache.spring;

import javax.cache.CacheManager;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/**
 * Gives a test slice Spring's caches on a private store, if it has {@code @AutoConfigureCache(cacheProvider = JCACHE)}. A test that has
 * {@link ConcordAutoConfiguration} already, such as a {@code @SpringBootTest}, keeps the configured store.
 */
@AutoConfiguration(
        after = ConcordAutoConfiguration.class,
        before = {ConcordJpaSliceAutoConfiguration.class, ConcordHibernateAutoConfiguration.class},
        beforeName = {
            "org.springframework.boot.autoconfigure.cache.CacheAutoConfiguration",
            "org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration"
        })
@ConditionalOnProperty(name = "spring.cache.type", havingValue = "jcache")
@Import(ConcordCachingAutoConfiguration.class)
public class ConcordCacheSliceAutoConfiguration {
    /** For Spring. */
    public ConcordCacheSliceAutoConfiguration() {}

    /** Applies unless the test has a JCache manager. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnMissingBean(CacheManager.class)
    @Import(ConcordAutoConfiguration.class)
    static class PrivateStore {
        /** {@link EarlyStoreStarter} looks for this bean. */
        @Bean
        static SliceSettings concordCacheSlice() {
            return new SliceSettings();
        }
    }
}
