package io.concordcache.spring;

import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.metrics.ConcordMetrics;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;

/** Auto-configures the store's meters if Micrometer is on the class path. Spring Boot binds them to its registries. */
@AutoConfiguration(after = ConcordAutoConfiguration.class)
@ConditionalOnClass(MeterBinder.class)
@ConditionalOnBean(ConcordCacheManager.class)
public class ConcordMetricsAutoConfiguration {
    /** For Spring. */
    public ConcordMetricsAutoConfiguration() {}

    /** Lazy, because it blocks until the store is ready. */
    @Bean
    @Lazy
    @ConditionalOnMissingBean
    ConcordMetrics concordMetrics(ConcordCacheManager manager) {
        return new ConcordMetrics(manager.store());
    }
}
