package io.concordcache.spring;

import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.raft.config.ConcordSettings;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.spring.cache.CacheSetup;
import javax.cache.CacheManager;
import javax.cache.configuration.Configuration;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;

/**
 * The store of an application and its JCache manager, of which Spring Boot makes the manager of Spring's caches. Does nothing if
 * the application has a JCache manager of its own, if {@code spring.cache.jcache.provider} names another provider, or with
 * {@code concord.enabled=false}.
 *
 * <p>The store opens while Spring makes the beans, and closes with the context. Who needs it earlier waits until it serves.
 */
@AutoConfiguration(
        beforeName = {
            "org.springframework.boot.autoconfigure.cache.CacheAutoConfiguration",
            "org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration"
        })
@ConditionalOnBooleanProperty(name = "concord.enabled", matchIfMissing = true)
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
    ConcordSettings concordSettings(StoreStart start, JCacheCustomizers customizers) {
        return start.settings(customizers::customize);
    }

    @Bean
    ConcordCacheManager concordCacheManager(
            StoreStart start, ConcordSettings settings, CacheSetup setup, JCacheCustomizers customizers) {
        ConcordCacheManager manager = start.manager(settings);
        try {
            if (settings.node() instanceof ClientSettings client && client.startWithoutServers()) {
                setup.runWhenAvailable(manager, customizers::customize);
            } else {
                setup.run(manager, customizers::customize);
            }
            return manager;
        } catch (RuntimeException | Error e) {
            manager.close(); // Spring does not know it yet
            throw e;
        }
    }

    /** The application serves when its store has started, or fails to start. */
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
        return () -> manager.getCacheNames().forEach(variables::check);
    }

    @Bean
    CacheSetup concordCacheSetup(
            Environment environment, ObjectProvider<Configuration<?, ?>> configuration, CacheVariableCheck variables) {
        return new CacheSetup(environment, configuration, variables::check);
    }
}
