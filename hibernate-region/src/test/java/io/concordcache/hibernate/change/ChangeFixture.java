package io.concordcache.hibernate.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.PostgresqlServer;
import io.concordcache.hibernate.SharedServers;
import io.concordcache.hibernate.SqlChanges;
import io.concordcache.raft.local.LocalStore;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;

/** Applications on a PostgreSQL database of the test's own. Unless a test sets the bound, they poll so rarely that only {@link #change} matters. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ChangeFixture {
    static final Duration WAIT = Duration.ofMinutes(1);
    static final String STORE = "hibernate.cache.concord.store";
    static final String BOUND = "hibernate.cache.concord.max-staleness";
    static final String WATCHED = "hibernate.cache.concord.sql-changes";
    static final String SCHEMA_ACTION = "hibernate.hbm2ddl.auto";

    final Deque<AutoCloseable> opened = new ArrayDeque<>();
    String url;
    LocalStore store;
    SessionFactory app;
    PostgresqlServer server;

    @BeforeAll
    void takeServer() throws IOException {
        server = SharedServers.takePostgresql();
    }

    @BeforeEach
    void createDatabase() {
        url = server.createDatabase();
        store = closeLater(new LocalStore(System::currentTimeMillis));
    }

    @AfterEach
    void close() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    <T extends AutoCloseable> T closeLater(T resource) {
        opened.push(resource);
        return resource;
    }

    SessionFactory open(Map<String, ?> own, Class<?>... entities) {
        Map<String, Object> settings =
                new HashMap<>(Map.of("hibernate.connection.url", url, WATCHED, "all", BOUND, "1m"));
        if (!own.containsKey("hibernate.cache.concord.uri")) {
            settings.put(STORE, store);
        }
        settings.putAll(own);
        return closeLater(new Databases().open(settings, entities));
    }

    /** Starts an application with three categories of one product each. */
    void startShop(Map<String, ?> settings) {
        app = open(settings, Shop.CATALOG);
        change(
                "insert into Category (id, name) values (1, 'drinks'), (2, 'food'), (3, 'tools');"
                        + "insert into Product (id, code, name, category_id) values (1, 'a', 'tea', 1), (2, 'b', 'rice', 2), (3, 'c', 'saw', 3)");
    }

    /** Returns a connection whose transaction has run the statements, and stays open. */
    Connection begin(String statements) throws SQLException {
        Connection connection = closeLater(DriverManager.getConnection(url));
        connection.setAutoCommit(false);
        execute(connection, statements);
        return connection;
    }

    void sql(String statements) {
        PostgresqlServer.execute(url, statements);
    }

    static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    void change(String statements) {
        sql(statements);
        SqlChanges.of(app).awaitVisible();
    }

    void changeAsSuperuser(String statements) {
        PostgresqlServer.execute(server.adminUrl(url), statements);
        SqlChanges.of(app).awaitVisible();
    }

    long count(String from) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url)) {
            return Statements.query(connection, "select count(*) from " + from, row -> row.getLong(1))
                    .get(0);
        }
    }

    /** One request of an application. */
    record Read(SessionFactory factory, Object tenant, Function<Session, Object> work) {
        Read in(SessionFactory other) {
            return new Read(other, tenant, work);
        }

        Read as(String other) {
            return new Read(factory, other, work);
        }

        String get() {
            try (Session session =
                    factory.withOptions().tenantIdentifier(tenant).openSession()) {
                return String.valueOf(work.apply(session));
            }
        }

        /** Asserts the result, and returns whether it needed no SQL. */
        boolean hits(String expected) {
            return Databases.selects(factory, () -> assertThat(get()).isEqualTo(expected)) == 0;
        }

        /** Asserts each result until one is a hit. */
        void caches(String expected) {
            await().atMost(WAIT)
                    .pollInSameThread()
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(5))
                    .until(() -> hits(expected));
        }

        void stillHits(String expected) {
            assertThat(hits(expected)).as("a hit").isTrue();
        }

        void bypassesTheCache(String expected) {
            assertThat(List.of(hits(expected), hits(expected), hits(expected))).containsOnly(false);
        }
    }

    Read read(Function<Session, Object> work) {
        return new Read(app, null, work);
    }

    Read find(Class<?> type, Object id) {
        return read(session -> session.find(type, id));
    }

    Read product(long id) {
        return find(Shop.Product.class, id);
    }

    Read productsOf(long id) {
        return read(session -> session.find(Shop.Category.class, id).products);
    }

    @SuppressWarnings({"deprecation", "removal"}) // Hibernate 6.6 has no alternative
    Read byCode(String code) {
        return read(session -> session.bySimpleNaturalId(Shop.Product.class).load(code));
    }

    Read names() {
        return read(session -> session.createSelectionQuery("select name from Product order by id", String.class)
                .setCacheable(true)
                .list());
    }
}
