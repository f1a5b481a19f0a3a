package io.concordcache.spring;

import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.raft.config.ConcordSettings;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.spring.cache.CacheSetup;
import javax.cache.CacheManager;
import javax.cache.configuration.Configuration;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;

/**
 * Auto-configures the application's store and its JCache manager, from which Spring Boot creates Spring's cache
 * manager. Backs off if the application has its own JCache manager, if {@code spring.cache.jcache.provider} names
 * another provider, or with {@code concord.enabled=false}.
 *
 * <p>The store starts while Spring creates the beans, and closes with the context. A bean that needs it earlier blocks
 * until it is ready.
 */
@AutoConfiguration(
        beforeName = {
            "org.springframework.boot.autoconfigure.cache.CacheAutoConfiguration",
            "org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration"
        })
@Conditional(StarterSwitches.OnEnabled.class)
@ConditionalOnProperty(
        name = "spring.cache.jcache.provider",
        havingValue = "io.concordcache.jcache.ConcordCachingProvider",
        matchIfMissing = true)
@ConditionalOnMissingBean(CacheManager.class)
@Import({Boot3Caches.class, Boot4Caches.class})
public class ConcordAutoConfiguration {
    /** For Spring. */
    public ConcordAutoConfiguration() {}

    @Bean
    ConcordSettings concordSettings(EarlyStoreStarter start, JCacheCustomizers customizers) {
        return start.settings(customizers::customize);
    }

    @Bean
    ConcordCacheManager concordCacheManager(
            EarlyStoreStarter start, ConcordSettings settings, CacheSetup setup, JCacheCustomizers customizers) {
        ConcordCacheManager manager = start.manager(settings);
        try {
            if (settings.node() instanceof ClientSettings client && client.startWithoutServers()) {
                setup.runWhenAvailable(manager, customizers::customize);
            } else {
                setup.run(manager, customizers::customize);
            }
            return manager;
        } catch (RuntimeException | Error e) {
            manager.close(); // not a bean yet, so Spring would not close it
            throw e;
        }
    }

    /** Delays the application's startup until the store is ready, and fails it if the store cannot start. */
    @Bean
    SmartInitializingSingleton concordServes(ConcordCacheManager manager) {
        return manager::store;
    }

    @Bean
    CacheVariableCheck concordCacheVariableCheck(ConfigurableEnvironment environment, ConcordSettings settings) {
        return new CacheVariableCheck(new ConcordProperties(environment).cacheVariables(), settings);
    }

    /** Covers the caches that beans have created through JCache. */
    @Bean
    SmartInitializingSingleton concordChecksCacheVariables(ConcordCacheManager manager, CacheVariableCheck variables) {
        return () -> manager.openCacheNames().forEach(variables::check);
    }

    @Bean
    SmartInitializingSingleton concordChecksUse(
            ConfigurableListableBeanFactory beans, Environment environment, ConcordSettings settings) {
        return () -> UnusedStoreCheck.run(beans, environment, settings);
    }

    @Bean
    CacheSetup concordCacheSetup(
            Environment environment, ObjectProvider<Configuration<?, ?>> configuration, CacheVariableCheck variables) {
        return new CacheSetup(environment, configuration, variables::check);
    }
}
