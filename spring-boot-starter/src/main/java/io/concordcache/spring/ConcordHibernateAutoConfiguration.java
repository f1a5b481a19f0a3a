package io.concordcache.spring;

import io.concordcache.hibernate.CacheReport;
import io.concordcache.hibernate.ConcordRegionFactory;
import io.concordcache.hibernate.config.ApplicationProperties;
import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.raft.config.ConcordSettings;
import io.concordcache.spring.cache.ReplicaSettings;
import org.hibernate.SessionFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/**
 * Puts Hibernate's second-level cache on the application's store if {@code concord.hibernate.enabled=true}. The
 * application's {@code spring.jpa.properties.hibernate.cache.*} take precedence. Without that property Hibernate keeps
 * the cache that it would have without the starter; the resource {@code META-INF/concord/hibernate-opt-in} signals this
 * to the Hibernate module. If that cache is Concord and names no store, it uses the application's, provided that this is shared.
 */
@AutoConfiguration(after = ConcordAutoConfiguration.class)
@ConditionalOnBean(ConcordCacheManager.class)
public class ConcordHibernateAutoConfiguration {
    /** For Spring. */
    public ConcordHibernateAutoConfiguration() {}

    /** Registers a context that {@code SpringApplication} did not start. */
    @Bean
    static BeanFactoryPostProcessor concordHibernateContext(ConfigurableApplicationContext context) {
        return factory -> new HibernateContexts().initialize(context);
    }

    @Bean(HibernateContexts.CUSTOMIZER)
    ApplicationProperties concordHibernateCache(
            ConfigurableApplicationContext context,
            ObjectProvider<ConcordCacheManager> managers,
            ObjectProvider<ConcordSettings> settings) {
        Environment environment = context.getEnvironment();
        boolean isWanted = StarterSwitches.enablesHibernate(environment);
        ReplicaSettings replicas = ReplicaSettings.of(environment);
        return properties -> {
            HibernateContexts.identify(context, properties);
            if (StarterSwitches.disablingHibernate(environment) == null) {
                HibernateStoreProperties.addSettings(
                        properties, context.getEnvironment()); // before those derived below
            }
            HibernateStoreProperties.addReplicaLag(properties, replicas);
            ConcordCacheManager manager = isWanted ? managers.getIfAvailable() : null;
            if (manager == null || HibernateStoreProperties.namesStore(properties)) {
                return; // disabled, or the application names its own store
            }
            properties.putIfAbsent(HibernateStoreProperties.FACTORY, ConcordRegionFactory.class.getName());
            properties.put(HibernateStoreProperties.STORE, manager);
            settings.ifAvailable(of -> HibernateStoreProperties.addClassFilter(properties, of));
        };
    }

    /** For Actuator, whose endpoint API is the same in Spring Boot 3 and 4. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({ConditionalOnAvailableEndpoint.class, SessionFactory.class, CacheReport.class})
    static class Report {
        @Bean
        @ConditionalOnAvailableEndpoint
        CacheReportEndpoint concordCacheReportEndpoint(ConfigurableApplicationContext context) {
            return new CacheReportEndpoint(context);
        }
    }

    /** For Spring Boot 3. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(org.springframework.boot.autoconfigure.orm.jpa.HibernatePropertiesCustomizer.class)
    static class Boot3 {
        @Bean
        org.springframework.boot.autoconfigure.orm.jpa.HibernatePropertiesCustomizer concordHibernateCustomizer(
                ApplicationProperties cache) {
            return cache::addTo;
        }
    }

    /** For Spring Boot 4. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(org.springframework.boot.hibernate.autoconfigure.HibernatePropertiesCustomizer.class)
    static class Boot4 {
        @Bean
        org.springframework.boot.hibernate.autoconfigure.HibernatePropertiesCustomizer concordHibernateCustomizer(
                ApplicationProperties cache) {
            return cache::addTo;
        }
    }
}
