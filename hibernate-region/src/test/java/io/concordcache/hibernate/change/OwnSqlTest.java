package io.concordcache.hibernate.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.Jta;
import io.concordcache.hibernate.SqlChanges;
import jakarta.transaction.TransactionManager;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.hibernate.Session;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

/** A transaction, and the next one on its node, see its plain SQL before any poll. */
@Tag("system")
class OwnSqlTest extends ChangeFixture {
    private static final String RENAME = "update Product set name = 'mate' where id = 1";
    private static final String MOVE = "update Product set name = 'mate', code = 'z', category_id = 2 where id = 1";

    enum Route {
        WORK,
        INSIDE_WORK,
        KEPT_CONNECTION,
        CHILD_SESSION,
        FUNCTION,
        PROCEDURE,
        RETURNING
    }

    private void startWarm(Map<String, ?> settings) {
        startShop(settings);
        product(1).caches("tea");
        productsOf(2).caches("[rice]");
        productsOf(3).caches("[saw]");
        byCode("a").caches("tea");
        names().caches("[tea, rice, saw]");
    }

    private static void work(Session session, String sql) {
        session.doWork(connection -> execute(connection, sql));
    }

    private static String in(Session session, Read read) {
        session.clear();
        return String.valueOf(read.work().apply(session));
    }

    private void assertMoved(Session session) {
        assertThat(List.of(product(1), productsOf(2), byCode("a"), names()))
                .map(read -> in(session, read))
                .containsExactly("mate", "[mate, rice]", "null", "[mate, rice, saw]");
    }

    @ParameterizedTest
    @EnumSource
    void aTransactionSeesItsStatementAndKeepsIt(Route route) throws SQLException {
        sql("create function shift() returns integer language plpgsql as $$begin " + MOVE + "; return 1; end$$;"
                + "create procedure relocate() language plpgsql as $$begin " + MOVE + "; end$$");
        startWarm(Map.of());
        try (Session session = app.openSession()) {
            session.beginTransaction();
            switch (route) {
                case WORK -> work(session, MOVE);
                case INSIDE_WORK -> session.doWork(connection -> moveBetweenReads(session, connection));
                case KEPT_CONNECTION -> moveBetweenReads(session, session.doReturningWork(connection -> connection));
                case CHILD_SESSION -> {
                    try (Session child =
                            session.sessionWithOptions().connection().openSession()) {
                        work(child, MOVE);
                    }
                }
                case FUNCTION ->
                    session.createNativeQuery("select shift()", Integer.class).getSingleResult();
                case PROCEDURE -> session.createStoredProcedureCall("relocate").execute();
                case RETURNING ->
                    session.createNativeQuery(MOVE + " returning id", Long.class)
                            .getSingleResult();
            }
            assertMoved(session);
            session.find(Shop.Product.class, 1L).code = "y";
            session.getTransaction().commit();
        }
        assertThat(count("Product where name = 'mate' and code = 'y'")).isOne();
    }

    private void moveBetweenReads(Session session, Connection connection) throws SQLException {
        assertThat(in(session, product(1))).isEqualTo("tea");
        execute(connection, MOVE);
        assertMoved(session);
    }

    @Test
    void theNextTransactionSeesTheCommit() {
        startWarm(Map.of());
        product(3).caches("saw");
        app.inTransaction(session -> work(session, MOVE));
        app.inTransaction(this::assertMoved);
        product(3).stillHits("saw"); // the statement does not name the former category, so all collections are cleared
        SqlChanges.of(app).awaitVisible();
        product(1).caches("mate");
    }

    @ParameterizedTest
    @ValueSource(strings = {"AFTER_STATEMENT", "BEFORE_TRANSACTION_COMPLETION"})
    void soDoesAJtaTransaction(String release) throws Exception {
        TransactionManager transactions = Jta.manager();
        startWarm(Map.of(
                "hibernate.transaction.coordinator_class",
                "jta",
                "hibernate.transaction.jta.platform",
                "JBossTS",
                "hibernate.connection.handling_mode",
                "DELAYED_ACQUISITION_AND_RELEASE_" + release,
                "hibernate.connection.provider_class",
                new Jta.Connections(url)));
        try (Session session = app.openSession()) {
            transactions.begin();
            try {
                session.joinTransaction();
                work(session, RENAME);
                assertThat(in(session, product(1))).isEqualTo("mate");
                work(session, MOVE);
            } finally {
                transactions.commit();
            }
        }
        app.inSession(this::assertMoved);
    }

    @Test
    void eachTransactionOfAStatelessSessionIsSeen() {
        startWarm(Map.of());
        app.inStatelessSession(session -> {
            for (long id = 1; id <= 2; id++) {
                String rename = "update Product set name = 'new' where id = " + id;
                session.beginTransaction();
                session.doWork(connection -> execute(connection, rename));
                session.getTransaction().commit();
                assertThat(product(id).get()).isEqualTo("new");
            }
        });
        product(3).stillHits("saw");
    }

    @Test
    void loadsThatASavepointUndoesAreNotCached() {
        startShop(Map.of());
        app.inTransaction(session -> {
            work(session, "savepoint s;" + MOVE);
            assertMoved(session);
            work(session, "insert into Product (id, code, name) values (4, 'd', 'ghost')");
            assertThat(in(session, product(4))).isEqualTo("ghost");
            work(session, "rollback to s");
        });
        product(2).stillHits("rice");
        product(1).caches("tea");
        productsOf(2).caches("[rice]");
        names().caches("[tea, rice, saw]");
        assertThat(product(4).get()).isEqualTo("null");
    }

    @Test
    void aRoleWithoutRightsOnTheChangeTableSeesItsStatement() {
        startWarm(Map.of());
        changeAsSuperuser("create role clerk role app; grant all on Product, Category to clerk");
        app.inTransaction(session -> {
            work(session, "set local role clerk;" + MOVE);
            assertMoved(session);
        });
        app.inTransaction(this::assertMoved);
    }

    /** Counts the statements that its creator's thread prepares. */
    private static final class CountingSource extends PGSimpleDataSource {
        private static final long serialVersionUID = 1;
        private final transient Thread owner = Thread.currentThread();
        private final AtomicInteger prepared = new AtomicInteger();

        @Override
        public Connection getConnection() throws SQLException {
            Connection real = super.getConnection();
            return !Thread.currentThread().equals(owner)
                    ? real
                    : (Connection) Proxy.newProxyInstance(
                            getClass().getClassLoader(),
                            new Class<?>[] {Connection.class},
                            (proxy, method, arguments) -> {
                                if (method.getName().equals("prepareStatement")) {
                                    prepared.incrementAndGet();
                                }
                                return method.invoke(real, arguments);
                            });
        }
    }

    @Test
    void otherEntriesKeepHittingForOneOrTwoStatements() {
        CountingSource source = new CountingSource();
        source.setURL(url);
        sql("create table audit (id integer)");
        startWarm(Map.of("hibernate.connection.datasource", source, "hibernate.cache.concord.database", "shop"));
        Map.of("select 1", 1, "insert into audit values (1)", 1, RENAME, 2).forEach((statement, cost) -> {
            source.prepared.set(0);
            assertThat(Databases.selects(
                            app,
                            () -> app.inTransaction(session -> {
                                work(session, statement);
                                assertThat(in(session, productsOf(2)) + in(session, productsOf(3)))
                                        .isEqualTo("[rice][saw]");
                            })))
                    .isZero();
            assertThat(source.prepared).as(statement).hasValue(cost);
        });

        source.prepared.set(0);
        app.inTransaction(session -> {
            session.createNativeQuery("select lower(name) from Product for update", String.class)
                    .list();
            assertThat(in(session, product(2))).isEqualTo("rice");
        });
        assertThat(source.prepared).hasValue(1);
    }
}
