package io.concordcache.spring;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;

/** Makes the writes through the application's data sources invalidate Hibernate's second-level cache, if that is Concord. */
@AutoConfiguration
@ConditionalOnClass(
        name = {
            "org.hibernate.SessionFactory",
            "jakarta.persistence.EntityManagerFactory",
            "io.concordcache.hibernate.ConcordDataSource",
            "org.springframework.jdbc.datasource.DelegatingDataSource"
        })
@Conditional({StarterSwitches.OnEnabled.class, StarterSwitches.OnHibernateCache.class})
public class ConcordJdbcAutoConfiguration {
    /** For Spring. */
    public ConcordJdbcAutoConfiguration() {}

    @Bean(DataSourcePostProcessor.BEAN)
    static DataSourcePostProcessor concordDataSources(ConfigurableApplicationContext context) {
        return new DataSourcePostProcessor(context);
    }
}
