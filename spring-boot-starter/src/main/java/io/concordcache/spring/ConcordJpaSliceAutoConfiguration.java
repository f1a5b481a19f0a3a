package io.concordcache.spring;

import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.raft.config.ConcordSettings;
import java.util.Objects;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Fallback;

/**
 * Gives a test slice with JPA, such as {@code @DataJpaTest}, a store if {@code concord.hibernate.enabled=true}. Like the slice's database, the store
 * is private and in memory, so a test neither needs nor changes the application's cluster. A test that imports {@link ConcordAutoConfiguration} gets
 * the configured store instead.
 */
@AutoConfiguration(
        after = ConcordAutoConfiguration.class,
        afterName = {
            "org.springframework.boot.autoconfigure.cache.CacheAutoConfiguration",
            "org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration"
        },
        before = ConcordHibernateAutoConfiguration.class)
@Conditional({StarterSwitches.OnEnabled.class, StarterSwitches.OnHibernateEnabled.class})
@ConditionalOnProperty(
        name = "spring.cache.jcache.provider",
        havingValue = "io.concordcache.jcache.ConcordCachingProvider",
        matchIfMissing = true)
@ConditionalOnMissingBean(ConcordCacheManager.class)
public class ConcordJpaSliceAutoConfiguration {
    /** For Spring. */
    public ConcordJpaSliceAutoConfiguration() {}

    @Bean
    ConcordSettings concordSliceSettings(ConfigurableApplicationContext context) {
        return new SliceSettings()
                .read(new ConcordProperties(context.getEnvironment()), loaderOf(context), unchanged -> {});
    }

    @Bean
    @Fallback
    ConcordCacheManager concordSliceCacheManager(ConcordSettings settings, ConfigurableApplicationContext context) {
        return ConcordCachingProvider.opening(settings, loaderOf(context));
    }

    private static ClassLoader loaderOf(ConfigurableApplicationContext context) {
        return Objects.requireNonNull(context.getClassLoader());
    }
}
