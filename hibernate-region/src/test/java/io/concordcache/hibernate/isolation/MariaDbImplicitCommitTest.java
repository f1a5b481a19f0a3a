package io.concordcache.hibernate.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.SharedServers;
import io.concordcache.hibernate.stress.Database;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("system")
@Tag("one-version")
class MariaDbImplicitCommitTest extends ImplicitCommitTest {
    private DatabaseServer server;

    @BeforeAll
    void takeServer() throws IOException {
        server = SharedServers.take(Database.MARIADB);
    }

    @Override
    String createDatabase() {
        String database = server.createDatabase();
        DatabaseServer.execute(database, "create procedure save_work() commit");
        return database;
    }

    /** It exists before the catalog is read, because a call of an unknown procedure invalidates everything. */
    @Override
    void createProcedure() {}

    @ParameterizedTest
    @ValueSource(strings = {"/*!50001 truncate Account */", "/*M!100100 truncate Account */"})
    void anExecutableCommentCommits(String sql) {
        openWarm(Map.of());
        node.inSession(session -> {
            session.beginTransaction();
            session.createNativeMutationQuery(sql).executeUpdate();
            session.getTransaction().rollback();
        });

        other.inTransaction(
                session -> assertThat(session.find(Account.class, 1L)).isNull());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/*M! delete from Account where id = 1 returning id */",
                "delete /*! quick */ from Account where id = 1 returning id"
            })
    void aQueryWritesInAnExecutableComment(String sql) {
        openWarm(Map.of());
        node.inTransaction(session -> session.createNativeQuery(sql, Long.class).list());

        other.inTransaction(
                session -> assertThat(session.find(Account.class, 1L)).isNull());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "delete # the first\n from Account where id = 1 returning id",
                "replace into Account(id, balance) values (1, 7) returning id"
            })
    void aQueryWritesInMariaDbsOwnSyntax(String sql) {
        openWarm(Map.of());
        node.inTransaction(session -> session.createNativeQuery(sql, Long.class).list());

        other.inTransaction(session -> assertThat(session.find(Account.class, 1L))
                .matches(account -> account == null || account.balance == 7));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/*!40101 set transaction isolation level serializable */",
                "-- strictly\nset transaction isolation level serializable"
            })
    void aStatementWithACommentSetsTheIsolationLevel(String sql) {
        openWarm(Map.of());

        assertThat(selects(session -> {
                    nativeStatement(session, sql);
                    balance(session, 1);
                }))
                .isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/*! %s */", "-- a comment\n%s"})
    void aStatementWithACommentRollsBackToASavepoint(String form) {
        openWarm(Map.of());
        node.inTransaction(session -> {
            nativeStatement(session, form.formatted("savepoint a"));
            session.find(Account.class, 1L).balance = 7;
            session.flush();
            nativeStatement(session, form.formatted("rollback to savepoint a"));
        });

        assertBalance(100);
    }

    @Test
    void noProcedureCommitsDuringAnOutage() {
        assertIsRefusedDuringAnOutage(Commit.PROCEDURE);
    }
}
