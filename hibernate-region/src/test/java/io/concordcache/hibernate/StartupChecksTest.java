package io.concordcache.hibernate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.log.LogLines;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.hibernate.SessionFactory;
import org.hibernate.boot.MetadataSources;
import org.hibernate.boot.registry.BootstrapServiceRegistryBuilder;
import org.hibernate.boot.registry.StandardServiceRegistry;
import org.hibernate.boot.registry.StandardServiceRegistryBuilder;
import org.hibernate.boot.registry.classloading.internal.ClassLoaderServiceImpl;
import org.hibernate.boot.registry.classloading.spi.ClassLoaderService;
import org.hibernate.cache.internal.NoCachingRegionFactory;
import org.hibernate.cache.internal.RegionFactoryInitiator;
import org.hibernate.cache.spi.RegionFactory;
import org.hibernate.integrator.spi.Integrator;
import org.hibernate.service.spi.ServiceRegistryImplementor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The cache is active and complete, or startup says so. */
@Tag("each-version")
class StartupChecksTest {
    private final LocalStore store = new LocalStore(System::currentTimeMillis);

    public static class OtherFactory extends NoCachingRegionFactory {
        private static final long serialVersionUID = 1;
    }

    @ParameterizedTest
    @ValueSource(classes = {Item.class, EncodingsTest.Meeting.class})
    void aMissingIntegratorFailsTheStart(Class<?> entity) {
        ClassLoaderService withoutIntegrators = new ClassLoaderServiceImpl() {
            @Override
            public <S> Collection<S> loadJavaServices(Class<S> contract) {
                return contract == Integrator.class ? List.of() : super.loadJavaServices(contract);
            }
        };
        try (StandardServiceRegistry registry = new StandardServiceRegistryBuilder(new BootstrapServiceRegistryBuilder()
                        .applyClassLoaderService(withoutIntegrators)
                        .build())
                .applySetting("hibernate.connection.url", new Databases().url())
                .applySetting("hibernate.cache.use_query_cache", "true")
                .applySetting("hibernate.cache.concord.store", store)
                .build()) {
            assertThatThrownBy(new MetadataSources(registry)
                            .addAnnotatedClass(entity)
                            .buildMetadata()::buildSessionFactory)
                    .hasStackTraceContaining("merge the files in META-INF/services");
        }
    }

    @Test
    void settingsForAnInactiveCacheAreReported() {
        assertThat(log(
                        Map.of(
                                "hibernate.cache.concord.store",
                                store,
                                "hibernate.cache.region.factory_class",
                                wrap(NoCachingRegionFactory.INSTANCE),
                                "hibernate.cache.use_query_cache",
                                "false"),
                        EncodingsTest.Meeting.class))
                .anyMatch(line -> line.contains("have no effect") && line.contains("wildfly.jpa.regionfactory"));
    }

    @Test
    void aWrappedRegionFactoryServesHits() {
        try (SessionFactory factory = new Databases()
                .open(
                        Map.of(
                                "hibernate.cache.concord.store",
                                store,
                                "hibernate.cache.region.factory_class",
                                wrap(new ConcordRegionFactory())),
                        Item.class)) {
            factory.inTransaction(session -> session.persist(new Item(1, "old")));
            assertThat(factory.getCache().contains(Item.class, 1L)).isTrue();

            factory.inTransaction(session ->
                    session.createMutationQuery("update Item set name = 'new'").executeUpdate());

            factory.inSession(
                    session -> assertThat(session.find(Item.class, 1L).name).isEqualTo("new"));
            assertThat(factory.getCache().contains(Item.class, 1L)).isTrue();
        }
    }

    private static Object wrap(RegionFactory target) {
        return java.lang.reflect.Proxy.newProxyInstance(
                RegionFactory.class.getClassLoader(),
                new Class<?>[] {RegionFactory.class},
                (proxy, method, arguments) -> method.invoke(target, arguments));
    }

    private static List<String> log(Map<String, ?> settings, Class<?> entity) {
        try (LogLines log = new LogLines("io.concordcache")) {
            new Databases().open(settings, entity).close();
            return log.all();
        }
    }

    @Test
    void anUnknownExcludedTableIsRejected() {
        assertThatThrownBy(() -> log(
                        Map.of(
                                "hibernate.cache.concord.store",
                                store,
                                "hibernate.cache.concord.query-excluded-tables",
                                "itme"),
                        Item.class))
                .hasStackTraceContaining("'itme', which is not a mapped table; the tables are [item]");
    }

    @Test
    void aCustomInitiatorKeepsItsChoice() {
        RegionFactory chosen = new OtherFactory();
        try (StandardServiceRegistry registry = new StandardServiceRegistryBuilder(new BootstrapServiceRegistryBuilder()
                        .applyStrategySelector(RegionFactory.class, "other", OtherFactory.class)
                        .build())
                .addInitiator(new RegionFactoryInitiator() {
                    @Override
                    protected RegionFactory getFallback(Map<?, ?> settings, ServiceRegistryImplementor services) {
                        return chosen;
                    }
                })
                .build()) {
            assertThat(registry.getService(RegionFactory.class)).isSameAs(chosen);
        }
    }

    @Test
    void sessionFactoriesWithDifferentEntitiesShareAServiceRegistry() {
        try (StandardServiceRegistry registry = new StandardServiceRegistryBuilder()
                        .applySetting("hibernate.connection.url", new Databases().url())
                        .applySetting("hibernate.hbm2ddl.auto", "update")
                        .applySetting("hibernate.cache.use_query_cache", "true")
                        .applySetting("hibernate.cache.concord.store", store)
                        .build();
                SessionFactory first = new MetadataSources(registry)
                        .addAnnotatedClass(Item.class)
                        .buildMetadata()
                        .buildSessionFactory();
                SessionFactory second = new MetadataSources(registry)
                        .addAnnotatedClass(VersionedItem.class)
                        .buildMetadata()
                        .buildSessionFactory()) {
            first.inTransaction(session -> session.persist(new Item(1, "old")));
            second.inTransaction(session -> session.persist(new VersionedItem(1, "other")));
            assertThat(first.getCache().contains(Item.class, 1L)).isTrue();
            assertThat(second.getCache().contains(VersionedItem.class, 1L)).isTrue();

            first.inStatelessTransaction(session -> session.update(new Item(1, "new")));

            first.inSession(
                    session -> assertThat(session.find(Item.class, 1L).name).isEqualTo("new"));
        }
    }
}
