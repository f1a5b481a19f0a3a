package io.concordcache.examples.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Map;
import java.util.UUID;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;

/** Tests the manual's recipe for read replicas. A second database stands for a replica that is behind. */
@Timeout(120)
@Tag("slow")
class ReplicaRecipeTest {
    static class DataSources {
        @Bean
        @Primary
        DataSource dataSource(@Qualifier("primary") DataSource primary, @Qualifier("replica") DataSource replica) {
            LazyConnectionDataSourceProxy proxy = new LazyConnectionDataSourceProxy(primary);
            proxy.setReadOnlyDataSource(replica);
            return proxy;
        }

        @Bean
        DataSource primary() {
            return database();
        }

        @Bean
        DataSource replica() {
            return database();
        }

        private static DataSource database() {
            DataSource database =
                    new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
            JdbcTemplate jdbc = new JdbcTemplate(database);
            jdbc.execute("create table country (code varchar(255) primary key, name varchar(255))");
            jdbc.execute("insert into country values ('sz', 'Swaziland'), ('fr', 'France')");
            return database;
        }
    }

    static class Atlas {
        private final Countries countries;

        Atlas(Countries countries) {
            this.countries = countries;
        }

        @Cacheable("atlas")
        public boolean has(String code) {
            return countries.findById(code).isPresent();
        }

        @CacheEvict("atlas")
        public void remove(String code) {
            countries.deleteById(code);
        }
    }

    @Test
    void neitherAMethodNorHibernateKeepsAnOldRow() throws IOException {
        try (ConfigurableApplicationContext application =
                ManualApplication.start(Map.of("concord.replica-lag", "30s"), DataSources.class, Atlas.class)) {
            Atlas atlas = application.getBean(Atlas.class);
            atlas.remove("sz");
            assertThat(atlas.has("sz")).isTrue();

            new JdbcTemplate(application.getBean("replica", DataSource.class))
                    .execute("delete from country where code = 'sz'");
            assertThat(atlas.has("sz")).isFalse();
        }
    }
}
