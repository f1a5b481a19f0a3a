package io.concordcache.spring;

import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.raft.config.ConcordSettings;
import io.concordcache.spring.cache.CacheSetup;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.cache.CacheManager;
import org.springframework.cache.caffeine.CaffeineCacheManager;
import org.springframework.cache.jcache.JCacheCacheManager;
import org.springframework.core.PriorityOrdered;

/**
 * Replaces the cache manager that Spring Boot has created for another provider by one on Concord, with the same limits. Leaves it in
 * place if the caches would lose a limit, or would no longer be shared.
 */
final class CacheManagerReplacer implements BeanPostProcessor, PriorityOrdered, BeanFactoryAware {
    private static final Logger LOG = LoggerFactory.getLogger(CacheManagerReplacer.class);
    private static final String BOOT_MANAGER = "cacheManager";
    private static final String CONCORD_MANAGER = "concordCacheManager";

    private final String type;
    private @Nullable ConfigurableListableBeanFactory factory;

    /** @param type the provider's value for {@code spring.cache.type}, a property that is not set at run time after ahead-of-time processing */
    CacheManagerReplacer(String type) {
        this.type = type;
    }

    @Override
    public void setBeanFactory(BeanFactory beans) {
        factory = (ConfigurableListableBeanFactory) beans;
    }

    /** Before the post-processor that extends Spring's JCache manager. */
    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE - 1;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        ConfigurableListableBeanFactory beans = Objects.requireNonNull(factory);
        if (!name.equals(BOOT_MANAGER)
                || !(bean instanceof CacheManager original)
                || !beans.containsBean(CONCORD_MANAGER)) {
            return bean;
        }
        ProviderConfiguration configuration;
        try {
            configuration = read(original, type, beans);
        } catch (IllegalArgumentException e) {
            LOG.warn(
                    "Spring's caches stay on {} and do not use Concord, because {}. To use Concord anyway, move their limits to"
                            + " concord.caches.* and set spring.cache.type=jcache (see docs/migration.md). To end this warning, set"
                            + " spring.cache.type={}",
                    original.getClass().getSimpleName(),
                    e.getMessage(),
                    type);
            return bean;
        }
        LOG.info(
                "Concord replaces {}, and adopts its expiry and bounds unless concord.caches.* sets them",
                original.getClass().getSimpleName());
        return replacement(configuration, beans);
    }

    /** @throws IllegalArgumentException with the reason, if the manager must stay */
    private static ProviderConfiguration read(
            CacheManager original, String type, ConfigurableListableBeanFactory beans) {
        if (type.equals("caffeine")) {
            return CaffeineReader.read((CaffeineCacheManager) original, beans);
        }
        if (!type.equals("redis")) {
            throw new IllegalArgumentException("Concord cannot read that provider's expiry and bounds");
        }
        if (!SharedStores.isClustered(beans.getBean(ConcordSettings.class))) {
            throw new IllegalArgumentException(
                    "the instances share them, and without concord.servers or concord.members"
                            + " each would have its own");
        }
        return RedisReader.read(original);
    }

    private static JCacheCacheManager replacement(
            ProviderConfiguration configuration, ConfigurableListableBeanFactory beans) {
        ConcordCacheManager concord = beans.getBean(CONCORD_MANAGER, ConcordCacheManager.class);
        beans.registerDependentBean(CONCORD_MANAGER, BOOT_MANAGER);
        beans.getBean(CacheSetup.class).adoptLimits(concord, configuration::limitsOf);
        JCacheCacheManager manager = new JCacheCacheManager(concord);
        manager.setAllowNullValues(configuration.allowsNulls());
        manager.setTransactionAware(configuration.isTransactionAware());
        beans.getBean(JCacheCustomizers.class).customize(manager);
        return manager;
    }
}
