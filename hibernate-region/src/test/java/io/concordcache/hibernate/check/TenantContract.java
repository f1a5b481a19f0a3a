package io.concordcache.hibernate.check;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.concordcache.hibernate.CacheReport;
import io.concordcache.hibernate.ConcordDataSource;
import io.concordcache.hibernate.compat.jdbc.ReplicaSplitter;
import io.concordcache.raft.log.LogLines;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import net.ttddyy.fixture.ListeningWrapper;
import org.apache.tomcat.fixture.PoolWithHooks;
import org.hibernate.SessionFactory;
import org.hibernate.fixture.ListedProvider;
import org.junit.jupiter.api.Test;

/** W9, and what needs no particular database. */
abstract class TenantContract extends RestartContract {
    private static final String DATA_SOURCE = "hibernate.connection.datasource";

    private String tenant;

    private interface Source {
        Connection get() throws SQLException;
    }

    private static DataSource ownClass(Source source) {
        return (DataSource) Proxy.newProxyInstance(
                TenantContract.class.getClassLoader(),
                new Class<?>[] {DataSource.class},
                (_, method, _) -> switch (method.getName()) {
                    case "getConnection" -> source.get();
                    case "isWrapperFor", "equals" -> false;
                    case "hashCode" -> 0;
                    default -> "own";
                });
    }

    private void createSchemaOfTenant() {
        elsewhere(
                "create schema other",
                "create table other.Account (id bigint primary key, balance int)",
                "insert into other.Account values (1, 7)");
    }

    private void assertTenantsAreSeparate(SessionFactory instance, String first, String second) {
        for (int round = 0; round < 3; round++) {
            tenant = first;
            assertThat(balances(instance)).containsOnly(100);
            tenant = second;
            assertThat(balances(instance)).containsOnly(7);
        }
    }

    @Test
    void anOwnDataSourceChoosesTheDatabase() throws IOException {
        String second = createDatabase();
        createTables(second, 7);
        tenant = url;
        LogLines log = closeLater(new LogLines("io.concordcache"));
        DataSource source = ConcordDataSource.wrap(ownClass(() -> DriverManager.getConnection(tenant)));
        assertTenantsAreSeparate(start(Map.of(DATA_SOURCE, source)), url, second);
        assertThat(log.all().toString()).contains("TenantContract", PREFIX + "database=main");
    }

    @Test
    void aSubclassOfAPoolChoosesTheSchema() {
        createSchemaOfTenant();
        tenant = "PUBLIC";
        HikariDataSource pool = closeLater(new HikariDataSource() {
            @Override
            public Connection getConnection() throws SQLException {
                Connection connection = super.getConnection();
                connection.setSchema(tenant);
                return connection;
            }
        });
        pool.setJdbcUrl(url);
        assertTenantsAreSeparate(start(Map.of(DATA_SOURCE, pool)), "PUBLIC", "OTHER");
    }

    @Test
    void aHookOfAPoolChoosesTheSchema() {
        createSchemaOfTenant();
        tenant = "PUBLIC";
        LogLines log = closeLater(new LogLines("io.concordcache"));
        PoolWithHooks pool = new PoolWithHooks(url, "ConnectionState;com.acme.Tenants(a=b.c)", () -> tenant);
        assertTenantsAreSeparate(start(Map.of(DATA_SOURCE, pool)), "PUBLIC", "OTHER");
        assertThat(log.all().toString()).contains("com.acme.Tenants may choose");

        String builtIn = "StatementCache(a=b.c); org.apache.tomcat.jdbc.pool.interceptor.ConnectionState";
        awaitHits(start(Map.of(DATA_SOURCE, new PoolWithHooks(url, builtIn, () -> "PUBLIC"))), 100);
    }

    @Test
    void aListenerOfAWrapperChoosesTheSchema() {
        createSchemaOfTenant();
        tenant = "PUBLIC";
        LogLines log = closeLater(new LogLines("io.concordcache"));
        DataSource wrapper = ListeningWrapper.of(pool(2), connection -> connection.setSchema(tenant));
        assertTenantsAreSeparate(start(Map.of(DATA_SOURCE, wrapper)), "PUBLIC", "OTHER");
        assertThat(log.all().toString()).contains("TenantContract may choose");
    }

    private record UrlLogger(List<String> urls) implements ListeningWrapper.Listener {
        @Override
        public void afterGetConnection(Connection connection) throws SQLException {
            urls.add(connection.getMetaData().getURL());
        }
    }

    @Test
    void aListenerThatOnlyLogsKeepsTheHits() {
        DataSource wrapper = ListeningWrapper.of(pool(2), new UrlLogger(new CopyOnWriteArrayList<>()));
        awaitHits(start(Map.of(DATA_SOURCE, wrapper)), 100);
    }

    @Test
    void listedPoolsAndDeclaredDatabasesGetHits() {
        awaitHits(start(Map.of(DATA_SOURCE, ConcordDataSource.wrap(pool(1)))), 100);
        DataSource own = ownClass(() -> DriverManager.getConnection(url));
        awaitHits(start(Map.of(DATA_SOURCE, own, PREFIX + "database", "main")), 100);
    }

    private static List<Integer> balancesInSchema(SessionFactory instance, String schema) {
        return instance.fromTransaction(session -> {
            session.doWork(connection -> connection.setSchema(schema));
            List<Integer> found = balances(session);
            session.doWork(connection -> connection.setSchema("PUBLIC"));
            return found;
        });
    }

    @Test
    void theFirstSwitchStopsHitsOnAllInstances() {
        createSchemaOfTenant();
        SessionFactory switching = start();
        SessionFactory other = start();
        assertThat(balancesInSchema(switching, "PUBLIC")).containsOnly(100);
        awaitHits(switching, 100);
        awaitHits(other, 100);

        assertThat(balancesInSchema(switching, "OTHER")).containsOnly(7);
        for (SessionFactory instance : List.of(other, switching, start())) {
            for (int round = 0; round < 3; round++) {
                assertThat(balances(instance)).containsOnly(100);
                assertThat(hits(instance)).isFalse();
            }
        }
        eventually().until(() -> CacheReport.of(other).toString().contains("bypassed-visibility") || hits(other));
        assertThat(hits(other)).isFalse();
    }

    @Test
    void aSwitchOnAReplicaStopsHits() throws IOException {
        HikariDataSource primary = pool(2);
        url = createDatabase();
        createTables(url, 100);
        createSchemaOfTenant();
        AtomicBoolean isReadOnly = new AtomicBoolean();
        SessionFactory instance = start(Map.of(DATA_SOURCE, ReplicaSplitter.of(primary, pool(2), isReadOnly::get)));
        awaitHits(instance, 100);

        isReadOnly.set(true);

        assertThat(balancesInSchema(instance, "OTHER")).containsOnly(7);
    }

    /** Starts an instance whose background threads get no connection until the latch is released. */
    private SessionFactory startUnprobed(CountDownLatch mayProbe) {
        HikariDataSource pool = pool(3);
        Thread application = Thread.currentThread();
        ListedProvider provider = new ListedProvider() {
            @Override
            protected Connection connect() throws SQLException {
                if (!application.equals(Thread.currentThread())) {
                    eventually().until(() -> mayProbe.getCount() == 0);
                }
                return pool.getConnection();
            }

            @Override
            public void closeConnection(Connection connection) throws SQLException {
                connection.close();
            }

            @Override
            public boolean supportsAggressiveRelease() {
                return false;
            }
        };
        closeLater(mayProbe::countDown);
        return start(Map.of(
                "hibernate.connection.provider_class", provider,
                "hibernate.boot.allow_jdbc_metadata_access", "false",
                "hibernate.dialect", "org.hibernate.dialect.H2Dialect"));
    }

    @Test
    void aSwitchBeforeTheDatabaseIsKnownStopsHits() {
        createSchemaOfTenant();
        CountDownLatch mayProbe = new CountDownLatch(1);
        SessionFactory instance = startUnprobed(mayProbe);
        LogLines log = closeLater(new LogLines("io.concordcache"));

        instance.inTransaction(session -> {
            session.doWork(connection -> connection.setSchema("OTHER"));
            mayProbe.countDown();
            eventually().until(() -> log.all().toString().contains("has switched") || hits(instance));
            assertThat(balances(session)).containsOnly(7);
            session.doWork(connection -> connection.setSchema("PUBLIC"));
        });

        assertThat(balances(instance)).containsOnly(100);
    }

    @Test
    void aRollingRestartKeepsTheCacheIfTheDatabaseIsKnownLate() {
        SessionFactory old = start();
        awaitHits(old, 100);
        CountDownLatch mayProbe = new CountDownLatch(1);
        SessionFactory next = startUnprobed(mayProbe);
        assertThat(balancesInSchema(next, "PUBLIC")).containsOnly(100);
        assertThat(hits(old)).isTrue();

        mayProbe.countDown();

        awaitHits(next, 100);
    }

    /** The setting switches the safeguard off. */
    @Test
    void canaryAnIgnoredSwitchShowsAnotherTenantsBalance() {
        createSchemaOfTenant();
        SessionFactory instance = start(Map.of(PREFIX + "database", "main"));
        awaitHits(instance, 100);
        assertThat(balancesInSchema(instance, "OTHER")).containsOnly(100);
    }

    @Test
    void aTransactionThatSpansANewCascadeLocksEverything() {
        SessionFactory instance = start();
        instance.inTransaction(session -> {
            session.doWork(connection -> {
                try (Statement statement = connection.createStatement()) {
                    statement.executeUpdate("insert into flyway_schema_history values (1)");
                }
            });
            execute(instance, "create table Unrelated (id int)");
            awaitHits(instance, 100);
            elsewhere("update Account set balance = 5"); // stands for what the unknown cascade has changed
        });
        assertThat(balances(instance)).containsOnly(5);
    }

    @Test
    void aSharedConnectionIsNeverCommittedInTheBackground() throws SQLException {
        Connection real = closeLater(DriverManager.getConnection(url));
        List<Thread> committers = new CopyOnWriteArrayList<>();
        Connection shared = (Connection) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Connection.class}, (_, method, arguments) -> {
                    if (method.getName().matches("commit|rollback")) {
                        committers.add(Thread.currentThread());
                    }
                    return method.getName().equals("close") ? null : method.invoke(real, arguments);
                });
        real.setAutoCommit(false);
        SessionFactory instance = start(Map.of(DATA_SOURCE, ownClass(() -> shared), PREFIX + "database", "main"));
        committers.clear();
        execute(instance, CASCADE);
        awaitHits(instance, 100);
        assertThat(committers).containsOnly(Thread.currentThread());
    }
}
