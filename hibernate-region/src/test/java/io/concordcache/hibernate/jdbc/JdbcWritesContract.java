package io.concordcache.hibernate.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Named.named;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.Deployment;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.hibernate.CacheMode;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the application writes through JDBC is visible on every node when the commit returns. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class JdbcWritesContract extends ShopFixture {
    private Deployment deployment;

    abstract Deployment.Layout layout();

    String createDatabase() throws Exception {
        return newH2Url();
    }

    /** Returns a statement that inserts or updates product 1, with the price 12. */
    String upsert() {
        return "merge into Product key (id) values (1, 'tea', 12, 1)";
    }

    void createRoutines() {}

    @BeforeAll
    void open() throws Exception {
        url = createDatabase();
        createTables();
        createRoutines();
        deployment = new Deployment(layout());
        List<SessionFactory> nodes = deployment.open(
                node -> {
                    Map<String, Object> settings = new HashMap<>(Map.of(
                            "hibernate.connection.url", url,
                            "hibernate.cache.region.factory_class", "concord",
                            "hibernate.hbm2ddl.auto", "none"));
                    if (node == 0) {
                        settings.put(JdbcObserver.PROPERTY, observer);
                    }
                    return settings;
                },
                ENTITIES);
        writer = nodes.get(0);
        reader = nodes.get(1);
    }

    @AfterAll
    void close() throws Exception {
        writer.close();
        reader.close();
        deployment.close();
    }

    @BeforeEach
    void reset() {
        restock();
    }

    static Stream<Named<Jdbc>> writesByKey() {
        return Stream.of(
                named("auto-commit", connection -> execute(connection, RAISE, 1L)),
                named("commit", connection -> {
                    connection.setAutoCommit(false);
                    execute(connection, RAISE, 1L);
                    connection.commit();
                }),
                named("a return to auto-commit", connection -> {
                    connection.setAutoCommit(false);
                    execute(connection, RAISE, 1L);
                    connection.setAutoCommit(true);
                }),
                named("a commit by SQL", connection -> {
                    connection.setAutoCommit(false);
                    execute(connection, RAISE, 1L);
                    execute(connection, "commit");
                    connection.rollback();
                }),
                named("a rollback to a later savepoint", connection -> {
                    connection.setAutoCommit(false);
                    execute(connection, RAISE, 1L);
                    Savepoint savepoint = connection.setSavepoint();
                    execute(connection, "update Product set price = 13 where id = 1");
                    connection.rollback(savepoint);
                    connection.commit();
                }),
                named("a prepared batch", connection -> {
                    try (PreparedStatement statement = connection.prepareStatement(RAISE)) {
                        for (long id : new long[] {7, 1, 8}) {
                            statement.setLong(1, id);
                            statement.addBatch();
                        }
                        statement.executeBatch();
                    }
                }),
                named("a plain batch", connection -> {
                    try (Statement statement = connection.createStatement()) {
                        statement.addBatch("insert into Visit values (1)");
                        statement.addBatch("update Product set price = 12 where id in (1, 9) and price > 0");
                        statement.executeBatch();
                    }
                }),
                named("the connection of a result set", connection -> {
                    try (Statement statement = connection.createStatement();
                            ResultSet rows = statement.executeQuery("select id from Product")) {
                        execute(rows.getStatement().getConnection(), RAISE, 1L);
                    }
                }),
                named(
                        "the connection of the metadata",
                        connection -> execute(connection.getMetaData().getConnection(), RAISE, 1L)),
                named("the connection of a result set of the metadata", connection -> {
                    try (ResultSet rows = connection.getMetaData().getTables(null, null, "none", null)) {
                        Statement statement = rows.getStatement(); // null with some drivers
                        execute(statement == null ? connection : statement.getConnection(), RAISE, 1L);
                    }
                }),
                named("the statement's connection", connection -> {
                    try (Statement statement = connection.createStatement()) {
                        execute(statement.getConnection().unwrap(Connection.class), RAISE, 1L);
                    }
                }));
    }

    @ParameterizedTest
    @MethodSource("writesByKey")
    void aWriteByKeyInvalidatesOnlyItsRow(Jdbc write) throws Exception {
        jdbc(connection -> {
            write.run(connection);
            assertThat(price(reader)).isEqualTo(12);
        });
        assertThat(isHit(reader, session -> session.find(Product.class, 2L))).isTrue();
        assertThat(isHit(
                        reader,
                        session -> session.find(Shelf.class, 2L).products.size()))
                .isTrue();
        assertNoNodeIsStale();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "update Product set price = price + 2",
                "update Product set price = 12 where id = 2 or name = 'tea'",
                "update Product set shelf_id = 2 where id = 1",
                "update Product set id = 3 where id = 1",
                "insert into Product (id, name, price, shelf_id) values (3, 'salt', 1, 1)",
                "insert into Product select 3, name, price, shelf_id from Product where id = 1",
                "delete from Product where id = 1",
                "delete from Shelf where id = 1",
                "truncate table Product"
            })
    void anyOtherWriteIsSeen(String sql) throws Exception {
        List<Object> before = view(reader);
        jdbc(connection -> execute(connection, sql));
        assertThat(view(reader)).isNotEqualTo(before);
        assertNoNodeIsStale();
    }

    @Test
    void anUpsertIsSeen() throws Exception {
        jdbc(connection -> execute(connection, upsert()));
        assertThat(price(reader)).isEqualTo(12);
        assertNoNodeIsStale();
    }

    @Test
    void aChangeThroughAResultIsSeen() throws Exception {
        jdbc(connection -> {
            try (Statement statement =
                            connection.createStatement(ResultSet.TYPE_FORWARD_ONLY, ResultSet.CONCUR_UPDATABLE);
                    ResultSet rows = statement.executeQuery("select id, price from Product where id = 1")) {
                rows.next();
                rows.updateInt(2, 12);
                rows.updateRow();
            }
        });
        assertThat(price(reader)).isEqualTo(12);
    }

    @Test
    void aTransactionThatSqlHasBegunIsSeenAtItsCommit() throws Exception {
        jdbc(connection -> {
            execute(connection, "begin");
            execute(connection, RAISE, 1L);
            assertThat(price(reader)).isEqualTo(10);
            assertThat(price(reader)).isEqualTo(10);
            execute(connection, "commit");
            assertThat(price(reader)).isEqualTo(12);
        });
        assertNoNodeIsStale();
    }

    @Test
    void confirmingAutoCommitDoesNotEndATransactionThatSqlHasBegun() throws Exception {
        jdbc(connection -> {
            execute(connection, "begin");
            execute(connection, RAISE, 1L);
            connection.setAutoCommit(true);
            eventually().until(() -> isHit(reader, session -> session.find(Product.class, 1L)));
            execute(connection, "commit");
            assertThat(price(reader)).isEqualTo(12);
        });
        assertNoNodeIsStale();
    }

    @Test
    void theNextEditDoesNotWriteTheOldPriceBack() throws Exception {
        jdbc(connection -> execute(connection, RAISE, 1L));
        reader.inTransaction(session -> session.find(Product.class, 1L).name = "green tea");
        assertThat(DatabaseServer.select(url, "select price from Product where id = 1"))
                .isEqualTo("12");
    }

    /** Hibernate takes the shelf for unchanged, and learns otherwise only from the marker that the JDBC write has locked. */
    @Test
    void anEditThatUndoesAMoveByKeyInvalidatesBothShelves() {
        writer.inTransaction(session -> {
            session.setCacheMode(CacheMode.IGNORE);
            Product product = session.find(Product.class, 1L);
            assertThatCode(() -> jdbc(
                            connection -> execute(connection, "update Product set shelf_id = 2 where shelf_id = 1")))
                    .doesNotThrowAnyException();
            awaitHits();
            product.name = "green tea";
        });

        assertNoNodeIsStale();
    }

    /** The old state must not be cached again before the database commits, nor be served after that. */
    @ParameterizedTest
    @ValueSource(strings = {"commit", "execute"})
    void theLockSurroundsTheCommit(String committingMethod) throws Exception {
        List<Integer> prices = new ArrayList<>();
        try (Connection connection = intercepting(committingMethod, commit -> {
            prices.add(price(reader));
            Object result = commit.call();
            prices.add(price(reader));
            return result;
        })) {
            connection.setAutoCommit(committingMethod.equals("execute"));
            execute(connection, RAISE, 1L);
            if (!connection.getAutoCommit()) {
                connection.commit();
            }
        }
        assertThat(prices).containsExactly(10, 12);
        assertNoNodeIsStale();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aTransactionReadsItsOwnChangesAndNobodyElseDoes(boolean commits) {
        List<Object> before = view(reader);
        writer.inSession(session -> {
            session.beginTransaction();
            session.doWork(connection -> {
                execute(connection, RAISE, 1L);
                execute(connection, "insert into Product (id, name, price, shelf_id) values (3, 'salt', 1, 2)");
            });
            assertThat(view(session)).containsExactly("tea 12", "rice 20", List.of(1L), List.of(2L, 3L), 33L);
            assertThat(view(reader)).isEqualTo(before);
            assertThat(view(writer)).isEqualTo(before);
            if (commits) {
                session.getTransaction().commit();
            } else {
                session.getTransaction().rollback();
            }
        });
        assertThat(reader.fromSession(session -> session.find(Product.class, 3L) != null)
                        .booleanValue())
                .isEqualTo(commits);
        assertNoNodeIsStale();
    }

    @Test
    void aLoadOfWhatASavepointUndoesIsNotCached() {
        writer.inTransaction(session -> {
            Savepoint savepoint = session.doReturningWork(Connection::setSavepoint);
            session.doWork(connection -> execute(connection, RAISE, 1L));
            assertThat(session.find(Product.class, 1L).price).isEqualTo(12);
            session.doWork(connection -> connection.rollback(savepoint));
        });
        assertThat(price(reader)).isEqualTo(10);
        assertNoNodeIsStale();
    }

    @Test
    void aCommitCachesNothingThatJdbcHasChangedAfterTheFlush() {
        writer.inTransaction(session -> {
            session.find(Product.class, 1L).name = "green tea";
            session.flush();
            session.doWork(connection -> execute(connection, "update Product set price = 12"));
        });
        assertThat(price(reader)).isEqualTo(12);
        assertNoNodeIsStale();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"update Product set price = 5 where id = 3", "update Product set price = 5 where price = 0"})
    void aCommitCachesNoNewRowThatJdbcHasChanged(String sql) {
        writer.inTransaction(session -> {
            Product product = new Product();
            product.id = 3;
            session.persist(product);
            session.flush();
            session.doWork(connection -> execute(connection, sql));
        });

        assertNoNodeIsStale();
        for (SessionFactory node : List.of(writer, reader)) {
            node.inSession(
                    session -> assertThat(session.find(Product.class, 3L).price).isEqualTo(5));
        }
    }

    @Test
    void aRollbackAndAnUnmappedTableCostNoHit() throws Exception {
        jdbc(connection -> {
            execute(connection, "insert into Visit values (?)", 1L);
            connection.setAutoCommit(false);
            execute(connection, RAISE, 1L);
            connection.rollback();
        });
        assertThat(isHit(reader, ShopFixture::view)).isTrue();
        assertThat(isHit(writer, ShopFixture::view)).isTrue();
    }

    @Test
    void anUncommittedInsertDoesNotKeepOtherConnectionsFromLoading() throws Exception {
        jdbc(connection -> {
            connection.setAutoCommit(false);
            execute(connection, "insert into Product (id, name, price, shelf_id) values (3, 'salt', 1, 2)");
            writer.getCache().evict(Product.class, 1L);
            eventually().until(() -> {
                writer.inTransaction(session -> session.find(Product.class, 1L));
                return writer.getCache().contains(Product.class, 1L);
            });
            connection.rollback();
        });
    }

    @Test
    void aFailedStatementLeavesNoLock() {
        assertThatThrownBy(
                        () -> jdbc(connection -> execute(connection, "update Product set shelf_id = 9 where id = 1")))
                .isInstanceOf(SQLException.class);
        assertNoNodeIsStale();
    }
}
