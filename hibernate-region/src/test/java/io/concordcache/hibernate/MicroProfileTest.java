package io.concordcache.hibernate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.DelayedPutFixture.StockFactory;
import io.concordcache.hibernate.compat.ServiceDecorators;
import io.concordcache.hibernate.config.MicroProfileSettings;
import io.concordcache.raft.config.MicroProfileApplication;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Expiry;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.Immutable;
import org.hibernate.boot.MetadataSources;
import org.hibernate.boot.registry.StandardServiceRegistryBuilder;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A second-level cache that MicroProfile Config requests. The Quarkus example runs it in a real Quarkus. */
class MicroProfileTest {
    private final MicroProfileApplication application = new MicroProfileApplication(
            Map.of(
                    "concord.hibernate.excluded-units",
                    "reports, audit",
                    "concord.hibernate.namespace",
                    "shared",
                    "concord.caches.default.max-entries",
                    "77"),
            Map.of("CONCORD_HIBERNATE_ENABLED", "true", "CONCORD_HIBERNATE_LOCK_TIMEOUT", "7s"),
            Map.of());

    @Entity(name = "Currency")
    @Immutable
    @Cache(usage = CacheConcurrencyStrategy.READ_ONLY, region = "currencies")
    static class Currency {
        @Id
        long id = 1;

        String code = "EUR";
    }

    @AfterEach
    void restoreClassLoader() {
        application.close();
    }

    private static SessionFactoryImplementor start(Consumer<StandardServiceRegistryBuilder> customizer) {
        StandardServiceRegistryBuilder builder = new StandardServiceRegistryBuilder()
                .applySetting("jakarta.persistence.jdbc.url", "jdbc:h2:mem:" + UUID.randomUUID())
                .applySetting("hibernate.hbm2ddl.auto", "create")
                .applySetting("hibernate.generate_statistics", true);
        customizer.accept(builder);
        return (SessionFactoryImplementor) new MetadataSources(builder.build())
                .addAnnotatedClass(Currency.class)
                .buildMetadata()
                .buildSessionFactory();
    }

    private static CacheDefinition region(SessionFactoryImplementor factory) {
        return ConcordRegionFactory.of(factory)
                .store()
                .cache(CacheDefinition.nameOfRegion("currencies"))
                .definition();
    }

    @Test
    void itConfiguresTheStoreAndTheRegionFactoryUnlessTheUnitDoes() {
        try (var factory = start(builder -> builder.applySetting("hibernate.cache.concord.namespace", "own"))) {
            var settings = ConcordRegionFactory.of(factory).cacheOf(factory).settings();
            assertThat(settings.lockTimeout()).isEqualTo(Duration.ofSeconds(7));
            assertThat(settings.namespace()).isEqualTo("own");
            assertThat(region(factory).maxEntries()).isEqualTo(77);
        }
    }

    @Test
    void startupFailsIfAnotherCacheOrNoneIsActive() {
        assertThatThrownBy(() -> start(
                        builder -> builder.applySetting("hibernate.cache.region.factory_class", new StockFactory())))
                .hasMessageContainingAll("uses " + StockFactory.class.getName(), "excluded-units");
        assertThatThrownBy(
                        () -> start(builder -> builder.applySetting("hibernate.cache.use_second_level_cache", false)))
                .hasMessageContaining("has disabled it");
    }

    @Test
    void automaticCachingAloneRequestsTheCache() {
        try (var _ = new MicroProfileApplication(Map.of("concord.hibernate.automatic", "true"), Map.of(), Map.of());
                var factory = start(_ -> {})) {
            assertThat(MicroProfileSettings.of(Map.of()).isRequired()).isTrue();
            assertThat(factory.getSessionFactoryOptions().isQueryCacheEnabled()).isTrue();
        }
    }

    @Test
    void anExcludedUnitKeepsItsCache() {
        try (var factory = start(builder -> builder.applySetting("hibernate.persistenceUnitName", "audit")
                .applySetting("hibernate.cache.region.factory_class", new StockFactory()))) {
            assertThat(factory.getCache().getRegionFactory()).isInstanceOf(StockFactory.class);
        }
    }

    @Test
    void aProvidedFactoryWorksWithThePropertiesThatQuarkusSets() {
        try (var factory = start(builder -> QuarkusBootstrap.install(
                builder.applySetting("hibernate.cache.region.factory_class", new StockFactory())
                        .applySetting("hibernate.cache.use_reference_entries", true)
                        .applySetting("hibernate.cache.currencies.memory.object-count", "5")
                        .applySetting("hibernate.cache.currencies.expiration.max-idle", "600")))) {
            assertThat(ServiceDecorators.isDecorated(factory.getJdbcServices())).isTrue();
            assertThat(region(factory).maxEntries()).isEqualTo(5);
            assertThat(region(factory).expiry().onCreation()).isEqualTo(Expiry.after(600_000));

            factory.inTransaction(session -> session.persist(new Currency()));
            await().untilAsserted(() -> {
                factory.inSession(session ->
                        assertThat(session.find(Currency.class, 1L).code).isEqualTo("EUR"));
                assertThat(factory.getStatistics().getSecondLevelCacheHitCount())
                        .isPositive();
            });
        }
    }
}
