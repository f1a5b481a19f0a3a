package io.concordcache.faults.outage;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.SharedServers;
import io.concordcache.hibernate.SqlChanges;
import jakarta.persistence.EntityManagerFactory;
import java.io.IOException;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.jdbc.core.JdbcTemplate;

/** Two Spring Boot applications with single nodes, and the properties that docs/sql-changes.md gives for running without a server. */
@Tag("system")
@Tag("long")
class NoServerIT {
    @Test
    void triggersCoverOnlyHibernateAndAShutdownLeavesNoCursor() throws IOException {
        String url = SharedServers.takePostgresql().createDatabase();
        try (AnnotationConfigApplicationContext one = start(url)) {
            Stocks writer = one.getBean(Stocks.class);
            writer.create(0);
            try (AnnotationConfigApplicationContext two = start(url)) {
                Stocks reader = two.getBean(Stocks.class);
                assertThat(reader.cached(0, () -> {})).isZero();

                writer.addAndEvict(0);
                SqlChanges.of(one.getBean(EntityManagerFactory.class)).awaitVisible();

                assertThat(reader.find(0)).isOne();
                assertThat(reader.cached(0, () -> {})).as("Spring's entry").isZero();
                assertThat(cursors(one)).isEqualTo(2);
            }
            assertThat(cursors(one)).isOne();
        }
    }

    private static int cursors(AnnotationConfigApplicationContext application) {
        return application
                .getBean(JdbcTemplate.class)
                .queryForList("select id from concord_change_cursor")
                .size();
    }

    /** The cluster name gives each application in this JVM a node of its own. */
    private static AnnotationConfigApplicationContext start(String url) {
        Map<String, Object> properties = Map.of(
                "concord.cluster.name", UUID.randomUUID().toString(),
                "concord.hibernate.enabled", "true",
                "concord.hibernate.sql-changes", "all",
                "spring.datasource.url", url,
                "spring.jpa.hibernate.ddl-auto", "update");
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("test", properties));
        context.register(OneServerIT.Beans.class);
        context.refresh();
        return context;
    }
}
