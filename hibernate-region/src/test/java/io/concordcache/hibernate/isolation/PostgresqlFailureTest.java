package io.concordcache.hibernate.isolation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.Jta;
import io.concordcache.hibernate.PostgresqlReplica;
import io.concordcache.hibernate.PostgresqlServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

/** Commits that time out or are refused, and a failover that loses commits, on a real server. */
@Tag("system")
class PostgresqlFailureTest extends BankFixture {
    private PostgresqlServer server;

    @BeforeAll
    void startServer(@TempDir Path directory) throws IOException {
        server = new PostgresqlServer(directory);
    }

    @AfterAll
    void stopServer() throws IOException {
        server.close();
    }

    @Override
    String createDatabase() {
        return server.createDatabase();
    }

    private void requireStandby(String name) {
        DatabaseServer.execute(
                server.adminUrl(url),
                "alter system set synchronous_standby_names = '" + name + "'",
                "select pg_reload_conf()");
        await().until(() ->
                DatabaseServer.select(url, "show synchronous_standby_names").equals(name));
        DatabaseServer.execute(server.adminUrl(url), "checkpoint"); // that process applies the setting
    }

    private static Map<String, Object> jta(String database) {
        return Map.of(
                "hibernate.transaction.coordinator_class", "jta",
                "hibernate.transaction.jta.platform", "JBossTS",
                "hibernate.connection.provider_class", new Jta.Connections(database));
    }

    private static Map<String, Object> unpooled(PGSimpleDataSource source, String database) {
        source.setURL(database);
        return Map.of("hibernate.connection.datasource", source);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCommitTimesOutWhileItsStandbyIsAway(boolean usesJta) {
        String database = createDatabase() + "&socketTimeout=3&options=-c%20client_connection_check_interval=0";
        open(database, usesJta ? jta(database) : unpooled(new PGSimpleDataSource(), database));
        warm(node);
        requireStandby("away");
        try {
            assertThatThrownBy(() -> node.inTransaction(session -> session.find(Account.class, 1L).balance = 7))
                    .hasStackTraceContaining("SocketTimeoutException");
            assertBalance(100);
        } finally {
            requireStandby("");
        }
        await().until(() ->
                DatabaseServer.select(url, "select min(balance) from Account").equals("7"));
        assertBalance(7);
    }

    @Test
    void aDeferredConstraintReleasesTheLock() {
        openWarm(Map.of());
        sql(
                "create table Allowed as select 100 as balance",
                "alter table Allowed add primary key (balance)",
                "alter table Account add foreign key (balance) references Allowed initially deferred");
        assertThatThrownBy(() -> node.inTransaction(session -> session.find(Account.class, 1L).balance = 7))
                .hasStackTraceContaining("violates foreign key");
        await().until(() -> selects(BankFixture::readAll) == 0);
        assertBalance(100);
    }

    @Test
    void onlyAnExplicitCommitOutlastsARollback() {
        openWarm(Map.of());
        for (String sql : List.of("truncate Account", "truncate Visit; commit")) {
            assertThat(selects(BankFixture::readAll)).isZero();
            node.inSession(session -> {
                session.beginTransaction();
                jdbc(session, "set local application_name = 'bank'");
                session.find(Account.class, 1L).balance = 7;
                session.flush();
                nativeStatement(session, sql);
                session.getTransaction().rollback();
            });
        }
        assertBalance(7);
    }

    @Test
    void aFailoverRemovesTheLostCommitsFromTheCache() throws IOException {
        String database = createDatabase();
        PGSimpleDataSource source = new PGSimpleDataSource();
        Map<String, Object> settings = LostCommitTest.timeouts(LostCommitTest.SHORT, LostCommitTest.SHORT);
        settings.putAll(unpooled(source, database));
        open(database, settings);
        try (PostgresqlReplica standby = server.startReplica()) {
            standby.disconnect();
            commitNewText();
            node.inTransaction(session -> {
                session.find(Account.class, 1L).balance = 7;
                session.persist(new Currency());
            });
            await().until(() -> selects(session -> {
                        readAll(session);
                        session.find(Currency.class, 0L);
                    })
                    == 0);
            source.setURL(standby.url(database));
            LostCommitTest.awaitAge();
            assertThat(node.<String>fromTransaction(BankFixture::queryText)).isEqualTo("old");
            assertThat(text(node)).as("beside a replica that is detected").isEqualTo("new");

            standby.promote();
            await().untilAsserted(() -> assertBalance(100));
            assertThat(List.of(text(other), text(node))).containsOnly("old");
            node.inTransaction(
                    session -> assertThat(session.find(Currency.class, 0L)).isNull());
            await().until(() -> selects(BankFixture::noteWithTags) == 0);
        }
    }
}
