package io.concordcache.spring;

import io.concordcache.spring.cache.CacheMeters;
import io.concordcache.spring.cache.CachingPostProcessor;
import io.concordcache.spring.cache.MigrationPostProcessor;
import io.concordcache.spring.cache.ResultCapturePostProcessor;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import java.util.function.BiConsumer;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.cache.Cache;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;

/**
 * Adds guarded loads, asynchronous results, transactions and outage handling to Spring's caches on a Concord cache
 * manager, including one that the application creates itself. Caches of other providers are not affected.
 */
@AutoConfiguration(after = ConcordAutoConfiguration.class)
@Conditional(StarterSwitches.OnEnabled.class)
public class ConcordCachingAutoConfiguration {
    /** For Spring. */
    public ConcordCachingAutoConfiguration() {}

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static CachingPostProcessor concordCachingPostProcessor(
            ConfigurableListableBeanFactory beans, Environment environment) {
        return new CachingPostProcessor(beans, environment);
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static ResultCapturePostProcessor concordResultCapturePostProcessor() {
        return new ResultCapturePostProcessor();
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    @ConditionalOnClass(name = "javax.sql.DataSource")
    static MigrationPostProcessor concordMigrationPostProcessor(ConfigurableListableBeanFactory beans) {
        return new MigrationPostProcessor(beans);
    }

    /** Actuator's binder of cache meters, in Spring Boot 3 or 4. */
    interface CacheMeterBinder extends BiConsumer<Cache, Tag> {}

    /** Applies if Micrometer is on the class path. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterRegistry.class)
    static class Meters {
        @Bean
        SmartInitializingSingleton concordCacheMeters(
                CachingPostProcessor caching,
                ObjectProvider<MeterRegistry> registries,
                ObjectProvider<CacheMeterBinder> binders) {
            return () -> registries.ifUnique(registry -> CacheMeters.bind(
                    caching, registry, (cache, tag) -> binders.forEach(binder -> binder.accept(cache, tag))));
        }
    }

    /** For Spring Boot 3. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({MeterRegistry.class, org.springframework.boot.actuate.metrics.cache.CacheMetricsRegistrar.class
    })
    static class Boot3 {
        @Bean
        CacheMeterBinder concordBoot3CacheMeterBinder(
                ObjectProvider<org.springframework.boot.actuate.metrics.cache.CacheMetricsRegistrar> registrars) {
            return (cache, tag) -> registrars.ifUnique(registrar -> registrar.bindCacheToRegistry(cache, tag));
        }
    }

    /** For Spring Boot 4. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({MeterRegistry.class, org.springframework.boot.cache.metrics.CacheMetricsRegistrar.class})
    static class Boot4 {
        @Bean
        CacheMeterBinder concordBoot4CacheMeterBinder(
                ObjectProvider<org.springframework.boot.cache.metrics.CacheMetricsRegistrar> registrars) {
            return (cache, tag) -> registrars.ifUnique(registrar -> registrar.bindCacheToRegistry(cache, tag));
        }
    }
}
