package io.concordcache.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.metrics.ConcordMetrics;
import io.concordcache.raft.member.Garbage;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.spring.session.ConcordSession;
import io.concordcache.spring.session.ConcordSessionRepository;
import io.micrometer.core.instrument.MeterRegistry;
import jakarta.persistence.EntityManagerFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;

/** A store that stays open keeps nothing of a closed application context in the heap. */
@Timeout(180)
@Tag("slow")
class ClosedContextsTest {
    private final Garbage garbage = new Garbage();

    @Test
    void aContextIsCollectedOnASingleNode(@TempDir Path directory) {
        assertCollected(List.of("durability=disk", "directory=" + directory));
    }

    @Test
    void aContextIsCollectedOnAMember() throws IOException {
        try (LocalCluster cluster = LocalCluster.stopped(1)) {
            assertCollected(cluster.properties(cluster.members().get(0)));
        }
    }

    @Test
    void aContextIsCollectedOnAClient() throws IOException {
        try (LocalCluster cluster = LocalCluster.start(1)) {
            assertCollected(List.of("servers=" + LocalCluster.serverList(cluster.members())));
        }
    }

    /** The closed context is the one that has opened the store, and another manager keeps the store open. */
    private void assertCollected(List<String> settings) {
        try (ConcordCacheManager kept =
                useAndClose(settings.stream().map(each -> "concord." + each).toArray(String[]::new))) {
            garbage.assertCollected();
            assertThat(kept.clusterCacheNames()).contains("quotes");
        }
    }

    /** Returns another manager of the context's store. */
    private ConcordCacheManager useAndClose(String... properties) {
        AtomicReference<ConcordCacheManager> kept = new AtomicReference<>();
        new WebApplicationContextRunner()
                .withConfiguration(Boot.autoConfigurations(
                        "DataSourceAutoConfiguration",
                        "HibernateJpaAutoConfiguration",
                        "SessionAutoConfiguration",
                        "MetricsAutoConfiguration",
                        "SimpleMetricsExportAutoConfiguration",
                        "CacheMetricsAutoConfiguration"))
                .withUserConfiguration(Quotes.Application.class)
                .withPropertyValues(properties)
                .withBean(
                        PersistenceManagedTypes.class,
                        () -> PersistenceManagedTypes.of(Customers.Customer.class.getName()))
                .withPropertyValues(
                        "concord.hibernate.enabled=true",
                        "spring.jpa.hibernate.ddl-auto=none",
                        "spring.jpa.properties.hibernate.cache.use_query_cache=true")
                .run(context -> {
                    ConcordCacheManager own = garbage.watch("the manager", context.getBean(ConcordCacheManager.class));
                    kept.set(ConcordCachingProvider.open(
                            own.settings(), getClass().getClassLoader()));
                    assertThat(kept.get().store()).isSameAs(own.store());

                    garbage.watch("the context", context.getSourceApplicationContext());
                    garbage.watch("the bean factory", context.getAutowireCapableBeanFactory());
                    garbage.watch("the registry", context.getBean(MeterRegistry.class));
                    garbage.watch("Spring's manager", context.getBean(org.springframework.cache.CacheManager.class));

                    Quotes quotes = garbage.watch("a bean", context.getBean(Quotes.class));
                    assertThat(quotes.quote("tea")).isEqualTo(quotes.quote("tea"));

                    EntityManagerFactory factory = context.getBean(EntityManagerFactory.class);
                    garbage.watch("the session factory", factory.unwrap(SessionFactory.class));
                    Customers.populate(context.getBean(DataSource.class), "Ann");
                    new Customers(factory).update(customer -> customer.name = "Bob");
                    assertThat(new Customers(factory).name()).isEqualTo("Bob");

                    ConcordSessionRepository sessions =
                            garbage.watch("the session repository", context.getBean(ConcordSessionRepository.class));
                    ConcordSession session = sessions.createSession();
                    sessions.save(session);
                    assertThat(sessions.findById(session.getId())).isNotNull();

                    garbage.watch("the meters", context.getBean(ConcordMetrics.class))
                            .refresh();
                });
        return kept.get();
    }
}
