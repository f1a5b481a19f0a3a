package io.concordcache.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.ConcordRegionFactory;
import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.raft.store.StoreHolder;
import io.concordcache.spring.contract.StarterWarnings;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import javax.sql.DataSource;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;

/** The property {@code concord.hibernate.automatic} in an application without annotations for caching. */
@Tag("slow")
class AutomaticCachingTest {
    private static final String SWITCH = "concord.hibernate.automatic=true";

    private final ApplicationContextRunner application = Boot.with(
                    "DataSourceAutoConfiguration", "HibernateJpaAutoConfiguration")
            .withBean(PersistenceManagedTypes.class, () -> PersistenceManagedTypes.of(Note.class.getName()))
            .withPropertyValues(
                    "spring.jpa.hibernate.ddl-auto=create", "spring.jpa.properties.hibernate.generate_statistics=true");

    @Entity(name = "Note")
    static class Note {
        @Id
        long id;

        String text;
    }

    private static SessionFactoryImplementor factoryOf(ApplicationContext context) {
        return context.getBean(EntityManagerFactory.class).unwrap(SessionFactoryImplementor.class);
    }

    private static void assertReads(ApplicationContext context, String expected) {
        for (int run = 0; run < 5; run++) {
            try (EntityManager manager = factoryOf(context).createEntityManager()) {
                assertThat(manager.find(Note.class, 1L).text).isEqualTo(expected);
                assertThat(manager.createQuery("select text from Note", String.class)
                                .getResultList())
                        .containsExactly(expected);
            }
        }
    }

    @Test
    void itAloneCachesEntitiesAndQueriesInTheApplicationsStore() {
        application.withPropertyValues(SWITCH).run(context -> {
            JdbcTemplate jdbc = new JdbcTemplate(context.getBean(DataSource.class));
            jdbc.update("insert into note (id, text) values (1, 'old')");
            assertReads(context, "old");
            jdbc.update("update note set text = 'new'");
            assertReads(context, "new");

            SessionFactoryImplementor factory = factoryOf(context);
            assertThat(factory.getStatistics().getSecondLevelCacheHitCount()).isPositive();
            assertThat(factory.getStatistics().getQueryCacheHitCount()).isPositive();
            assertThat(((StoreHolder) factory.getCache().getRegionFactory()).store())
                    .isSameAs(((StoreHolder) context.getBean(ConcordCacheManager.class)).store());
        });
    }

    @Test
    void itDoesNotOverrideADisabledCache() {
        application
                .withPropertyValues(SWITCH, "concord.hibernate.enabled=false")
                .run(context -> assertThat(factoryOf(context).getCache().getRegionFactory())
                        .isNotInstanceOf(ConcordRegionFactory.class));
    }

    @Test
    void withoutItAWarningNamesIt() {
        try (StarterWarnings log = new StarterWarnings("io.concordcache.hibernate")) {
            application
                    .withPropertyValues("concord.hibernate.enabled=true")
                    .run(context -> assertThat(log.messages()).anyMatch(line -> line.endsWith("add: " + SWITCH)));
        }
    }
}
