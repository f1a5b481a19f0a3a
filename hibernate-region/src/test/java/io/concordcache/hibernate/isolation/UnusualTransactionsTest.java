package io.concordcache.hibernate.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.SharedServers;
import io.concordcache.hibernate.stress.Database;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.hibernate.Session;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The database's transaction differs from Hibernate's, because a table has none or the application has begun it. */
@Tag("system")
class UnusualTransactionsTest extends BankFixture {
    private DatabaseServer server;

    @BeforeAll
    void takeServer() throws IOException {
        server = SharedServers.take(Database.MARIADB);
    }

    @Override
    String createDatabase() {
        return server.createDatabase() + "&transactionIsolation=REPEATABLE-READ";
    }

    @Test
    void aRollbackKeepsAWriteToATableWithoutTransactions() {
        String database = createDatabase();
        DatabaseServer.execute(
                database,
                "create table Account (id bigint primary key, balance int, customer_id bigint) engine = MyISAM");
        open(database, Map.of("hibernate.hbm2ddl.auto", "update"));
        warm(node);

        node.inSession(session -> {
            session.beginTransaction();
            session.find(Account.class, 1L).balance = 7;
            session.flush();
            session.getTransaction().rollback();
        });

        assertThat(DatabaseServer.select(url, "select balance from Account where id = 1"))
                .isEqualTo("7");
        other.inSession(session -> assertThat(balance(session, 1)).isEqualTo(7));
    }

    @Test
    void aReadOfATableWithoutTransactionsFixesNoSnapshot() {
        String database = createDatabase();
        DatabaseServer.execute(
                database,
                "create table Currency (id bigint primary key) engine = MyISAM",
                "create table Address (id bigint primary key, city varchar(255)) engine = Aria",
                "create view Place as select * from Address");
        open(database, Map.of("hibernate.hbm2ddl.auto", "update"));
        warm(node);

        for (Consumer<Session> read : List.<Consumer<Session>>of(
                session -> session.find(Address.class, 1L),
                session -> session.createNativeQuery("select * from Place", Address.class)
                        .list(),
                session -> session.createSelectionQuery("select id from Currency", Long.class)
                        .setCacheable(true)
                        .list())) {
            node.inTransaction(read::accept);
            node.inTransaction(session -> balance(session, 1));
            node.inTransaction(session -> {
                read.accept(session);
                int first = balance(session, 1);
                other.inTransaction(transfer -> {
                    transfer.find(Account.class, 1L).balance -= 10;
                    transfer.find(Account.class, 2L).balance += 10;
                });
                assertThat(first + balance(session, 2)).isEqualTo(200);
            });
        }
        assertThat(selects(session -> {
                    queryText(session);
                    balance(session, 1);
                }))
                .isOne();
    }

    @Test
    void aHitOfATableWithoutTransactionsAllowsNoSelectOfKeys() {
        String database = createDatabase();
        DatabaseServer.execute(database, "create table Currency (id bigint primary key) engine = MyISAM");
        open(database, Map.of("hibernate.hbm2ddl.auto", "update"));
        warm(node);
        assertThat(selects(session -> session.find(Currency.class, 1L))).isZero();

        node.inTransaction(session -> {
            session.find(Currency.class, 1L);
            session.remove(session.getReference(Account.class, 2L));
            session.flush();
            sql("update Address set city = 'Rome'");
            assertThat(session.find(Address.class, 1L).city).isEqualTo("Rome");
        });
    }

    @Test
    void withoutAnyTransactionalTableNoSnapshotIsAwaited() {
        Map<String, String> settings = Map.of(
                "hibernate.hbm2ddl.auto", "update", "hibernate.hbm2ddl.default_constraint_mode", "NO_CONSTRAINT");
        open(settings);
        close();
        for (String table : List.of("Account", "Customer", "Address", "Note", "Tag", "Currency", "Visit")) {
            sql("truncate table " + table, "alter table " + table + " engine = MyISAM");
        }
        open(url, settings);
        warm(node);

        assertThat(selects(session -> {
                    queryText(session);
                    balance(session, 1);
                }))
                .isOne();
    }

    @Test
    void whatTheTransactionOfASuppliedConnectionRollsBackIsNotCached() throws SQLException {
        open(Map.of());
        try (Connection connection = begin("update Account set balance = 7");
                Session session = node.withOptions().connection(connection).openSession()) {
            assertThat(balance(session, 1)).isEqualTo(7);
            connection.rollback();
        }

        other.inSession(session -> assertThat(balance(session, 1)).isEqualTo(100));
    }

    @Test
    void aSuppliedConnectionKeepsItsOlderSnapshotToItself() throws SQLException {
        openWarm(Map.of());
        try (Connection connection = begin("select * from Account")) {
            other.inTransaction(session -> session.find(Account.class, 1L).balance = 7);
            try (Session session = node.withOptions().connection(connection).openSession()) {
                assertThat(balance(session, 1)).isEqualTo(100);
            }
        }

        assertBalance(7);
    }

    /** A way to commit in the middle of Hibernate's transaction. */
    enum EarlyCommit {
        JDBC(session -> session.doWork(Connection::commit)),
        JDBC_SQL(session -> session.doWork(connection -> {
            try (Statement statement = connection.createStatement()) {
                statement.execute("commit");
            }
        })),
        PROCEDURE(session -> session.createStoredProcedureQuery("settle").execute());

        final Consumer<Session> run;

        EarlyCommit(Consumer<Session> run) {
            this.run = run;
        }
    }

    @ParameterizedTest
    @EnumSource
    void aFlushIsVisibleOnceTheApplicationHasCommittedIt(EarlyCommit commit) {
        String database = createDatabase();
        DatabaseServer.execute(database, "create procedure settle() commit");
        open(database, Map.of());
        warm(node);

        node.inTransaction(session -> {
            session.find(Account.class, 1L).balance = 7;
            session.flush();
            other.inSession(reader -> assertThat(balance(reader, 1)).isEqualTo(100));

            commit.run.accept(session);

            other.inSession(reader -> assertThat(balance(reader, 1)).isEqualTo(7));
        });
    }

    private Connection begin(String sql) throws SQLException {
        Connection connection = DriverManager.getConnection(url);
        connection.setAutoCommit(false);
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
        return connection;
    }
}
