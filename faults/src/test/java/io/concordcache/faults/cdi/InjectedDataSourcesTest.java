package io.concordcache.faults.cdi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import jakarta.annotation.Resource;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.Typed;
import jakarta.enterprise.inject.spi.Extension;
import jakarta.enterprise.inject.spi.InjectionPoint;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import jakarta.inject.Qualifier;
import jakarta.inject.Singleton;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.PersistenceConfiguration;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.ServiceLoader;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.h2.jdbc.JdbcConnection;
import org.h2.jdbcx.JdbcDataSource;
import org.hibernate.SessionFactory;
import org.jboss.weld.environment.se.Weld;
import org.jboss.weld.environment.se.WeldContainer;
import org.jboss.weld.injection.spi.ResourceInjectionServices;
import org.jboss.weld.injection.spi.ResourceReferenceFactory;
import org.jboss.weld.injection.spi.helpers.SimpleResourceReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Plain SQL through a data source from CDI invalidates the second-level cache. */
@Tag("slow")
class InjectedDataSourcesTest {
    private static final String URL = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";

    @Entity(name = "Stock")
    static class Stock {
        @Id
        long id = 1;

        int amount;
    }

    @Qualifier
    @Retention(RetentionPolicy.RUNTIME)
    @interface OfServer {}

    /** Provides the resources, as an application server does. */
    private static final class Server implements ResourceInjectionServices {
        @Override
        public ResourceReferenceFactory<Object> registerResourceInjectionPoint(InjectionPoint point) {
            return () -> new SimpleResourceReference<>(pool());
        }

        @Override
        public ResourceReferenceFactory<Object> registerResourceInjectionPoint(String jndiName, String mappedName) {
            return () -> new SimpleResourceReference<>(pool());
        }

        @Override
        public void cleanup() {}
    }

    @Singleton
    static class Pools {
        static final AtomicReference<DataSource> DISPOSED = new AtomicReference<>();

        @Produces
        @OfServer
        @Resource(lookup = "java:comp/DefaultDataSource")
        DataSource resource;

        @Produces
        @Singleton
        @Named("interface")
        DataSource ofInterface() {
            return pool();
        }

        @Produces
        @Singleton
        @Named("class")
        @Typed({DataSource.class, JdbcDataSource.class})
        JdbcDataSource ofClass() {
            return pool();
        }

        void close(@Disposes @Named("interface") DataSource pool) {
            DISPOSED.set(pool);
        }
    }

    static class Base {
        @Resource
        private DataSource inherited;
    }

    @Dependent
    static class Repository extends Base {
        private final List<DataSource> ofConstructor;

        @Inject
        @Named("class")
        private DataSource ofField;

        @Inject
        JdbcDataSource ofClass;

        @Inject
        Repository(@Named("interface") DataSource produced, @OfServer DataSource resource) {
            ofConstructor = List.of(produced, resource);
        }
    }

    @Dependent
    static class RepositoryWithSetter {
        private DataSource source;

        @Resource
        void setSource(DataSource source) {
            this.source = source;
        }
    }

    private static JdbcDataSource pool() {
        JdbcDataSource pool = new JdbcDataSource();
        pool.setURL(URL);
        return pool;
    }

    private static WeldContainer startContainer() {
        Weld weld = new Weld()
                .disableDiscovery()
                .addServices(new Server())
                .addBeanClasses(Pools.class, Repository.class, RepositoryWithSetter.class);
        ServiceLoader.load(Extension.class).stream()
                .filter(each -> each.type().getName().startsWith("io.concordcache.hibernate."))
                .forEach(each -> weld.addExtension(each.get()));
        return weld.initialize();
    }

    private static SessionFactory startUnit() {
        return new PersistenceConfiguration("stock")
                .managedClass(Stock.class)
                .property("jakarta.persistence.nonJtaDataSource", pool())
                .property("hibernate.hbm2ddl.auto", "create")
                .property("hibernate.generate_statistics", true)
                .property("hibernate.cache.concord.automatic", "true")
                .property("hibernate.cache.concord.verify", "off")
                .createEntityManagerFactory()
                .unwrap(SessionFactory.class);
    }

    private static DataSource passivated(DataSource source) throws IOException, ClassNotFoundException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(source);
        }
        try (ObjectInputStream in = new ObjectInputStream(new ByteArrayInputStream(bytes.toByteArray()))) {
            return (DataSource) in.readObject();
        }
    }

    /** Each answer until the first hit must be right. */
    private static void awaitHit(SessionFactory unit, int expected) {
        await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> {
                    long before = unit.getStatistics().getPrepareStatementCount();
                    int amount = unit.fromTransaction(session -> session.find(Stock.class, 1L).amount);
                    assertThat(amount).isEqualTo(expected);
                    return unit.getStatistics().getPrepareStatementCount() == before;
                });
    }

    @Test
    void theirWritesAreSeenWhileAPersistenceUnitUsesConcord() throws IOException, ClassNotFoundException, SQLException {
        try (WeldContainer container = startContainer()) {
            Repository repository = container.select(Repository.class).get();
            DataSource inherited = ((Base) repository).inherited;
            List<DataSource> sources = List.of(
                    inherited,
                    repository.ofField,
                    repository.ofConstructor.getFirst(),
                    repository.ofConstructor.getLast(),
                    container.select(RepositoryWithSetter.class).get().source);
            assertThat(passivated(inherited)).hasSameClassAs(inherited);
            DataSource ofAnotherBean = container.select(Repository.class).get().ofField;
            assertThat(repository.ofField)
                    .isEqualTo(ofAnotherBean)
                    .hasSameHashCodeAs(ofAnotherBean)
                    .isNotEqualTo(inherited);
            assertThat(repository.ofField.unwrap(JdbcDataSource.class)).isSameAs(repository.ofClass);
            try (Connection connection = inherited.getConnection()) {
                assertThat(connection).isInstanceOf(JdbcConnection.class);
            }

            try (SessionFactory unit = startUnit()) {
                unit.inTransaction(session -> session.persist(new Stock()));
                awaitHit(unit, 0);
                for (int i = 0; i < sources.size(); i++) {
                    try (Connection connection = sources.get(i).getConnection();
                            Statement statement = connection.createStatement()) {
                        statement.executeUpdate("update Stock set amount = amount + 1 where id = 1");
                    }
                    awaitHit(unit, i + 1);
                }
            }
        }
        assertThat(Pools.DISPOSED.get()).isInstanceOf(JdbcDataSource.class);
    }
}
