package io.concordcache.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.UUID;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;

/** A running application notices the migration of a separate job, without Hibernate's database check. */
@Tag("long")
class LaterMigrationTest {
    @Configuration(proxyBeanMethods = false)
    @EnableCaching
    static class Caching {}

    static class Prices {
        @Cacheable(cacheNames = "prices", key = "'tea'")
        public int get(int row) {
            return row;
        }
    }

    @Test
    void aMigrationDiscardsTheResultsButAFailedQueryDoesNot() {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
        JdbcTemplate job = new JdbcTemplate(database);
        job.execute("create table flyway_schema_history(installed_on timestamp)");
        Boot.with()
                .withBean(DataSource.class, () -> database)
                .withUserConfiguration(Caching.class, Prices.class)
                .run(context -> {
                    Prices prices = context.getBean(Prices.class);
                    assertThat(prices.get(10)).isEqualTo(10);

                    job.execute("insert into flyway_schema_history values (now())");
                    await().atMost(Duration.ofSeconds(30)).until(() -> prices.get(1000) == 1000);

                    database.setUser("unknown");
                    await("hits")
                            .during(Duration.ofSeconds(7))
                            .atMost(Duration.ofSeconds(20))
                            .until(() -> prices.get(0) == 1000);
                });
    }
}
