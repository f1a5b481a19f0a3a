package io.concordcache.hibernate.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.Deployment;
import io.concordcache.hibernate.SharedServers;
import io.concordcache.hibernate.database.Fingerprint;
import io.concordcache.hibernate.database.FingerprintReader;
import io.concordcache.hibernate.stress.Database;
import jakarta.persistence.OptimisticLockException;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.hibernate.JDBCException;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** W6 to W8 on a database server, with an ordinary user. */
abstract class ServerCheckContract extends RestartContract {
    static final String DATA_SOURCE = "hibernate.connection.datasource";
    static final String STORE = PREFIX + "store";

    /**
     * A primary and a server that can take its place.
     *
     * @param url leads to the primary while that runs, and then to the other
     * @param detach makes the other miss all later commits
     * @param takeOver makes it writable
     */
    record Pair(String url, AutoCloseable primary, Runnable detach, Runnable takeOver) {}

    abstract Database database();

    /** Starts two servers that have the tables. */
    abstract Pair startPair(Path directory) throws IOException;

    /** Creates a tenant whose balance is 7, and returns the statement that switches to it. */
    abstract String createTenant() throws IOException;

    @Override
    Deployment.Layout layout() {
        return Deployment.Layout.CLIENTS;
    }

    @Override
    String createDatabase() throws IOException {
        return SharedServers.take(database()).createDatabase();
    }

    static String addressOf(String url) {
        return url.replaceFirst(".*//([^/]+)/.*", "$1");
    }

    private Fingerprint fingerprint() throws SQLException {
        try (Connection connection = DriverManager.getConnection(url)) {
            return (database().isMysqlFamily() ? FingerprintReader.MYSQL : FingerprintReader.POSTGRESQL)
                    .read(connection);
        }
    }

    private boolean outdates(String... statements) throws SQLException {
        Fingerprint before = fingerprint();
        elsewhere(statements);
        return fingerprint().outdates(before, Set.of("account"));
    }

    static void setBalance(SessionFactory instance, int balance) {
        instance.inTransaction(session -> session.find(Account.class, 1L).balance = balance);
    }

    static void assertBothSeeEachWrite(SessionFactory first, SessionFactory second) {
        setBalance(second, 101);
        assertThat(balances(first)).containsOnly(101);
        assertThat(balances(second)).containsOnly(101);
        setBalance(first, 102);
        assertThat(balances(first)).containsOnly(102);
        assertThat(balances(second)).containsOnly(102);
    }

    /** The second instance's pool outlives it, as in an application server. */
    @Test
    @Tag("long")
    void privateCachesPauseWhileTwoInstancesRun() {
        SessionFactory first = start(Map.of(STORE, PRIVATE));
        awaitHits(first, 100);
        SessionFactory second = startElsewhere(Map.of(STORE, PRIVATE, DATA_SOURCE, pool(3)));
        second.inTransaction(outer -> {
            balances(outer);
            balances(second); // takes another connection
        });

        assertBothSeeEachWrite(first, second);

        setBalance(second, 103);
        second.close();
        awaitHits(first, 103);
    }

    @Test
    @Tag("long")
    void instancesWithDifferentRegionPrefixesSeeEachWrite() {
        SessionFactory first = start();
        awaitHits(first, 100);

        assertBothSeeEachWrite(first, startElsewhere(Map.of("hibernate.cache.region_prefix", "shop-2.war")));
    }

    /** The instances of a second database share a store, and must keep their entries all the while. */
    @Test
    @Tag("long")
    void instancesOnDifferentServersNoticeEachOther() throws Exception {
        DatabaseServer server = SharedServers.take(database());
        url = server.createDatabase();
        createTables(url, 7);
        SessionFactory sharing = start(Map.of("hibernate.cache.region_prefix", "sharing"));
        startElsewhere(Map.of("hibernate.cache.region_prefix", "sharing"));
        awaitHits(sharing, 7);
        url = server.createDatabase();
        createTables(url, 100);
        SessionFactory first = start();
        awaitHits(first, 100);
        SessionFactory second = startElsewhere(
                Map.of(STORE, closeLater(new Deployment(layout())).store(0)));
        awaitHits(second, 100);

        eventually().atMost(Duration.ofMinutes(1)).until(() -> isPaused(first) && isPaused(second));

        assertBothSeeEachWrite(first, second);
        assertThat(hits(sharing)).isTrue();
    }

    private static boolean isPaused(SessionFactory instance) {
        return IntStream.range(0, 20).noneMatch(_ -> hits(instance));
    }

    @Test
    @Tag("long")
    void instancesOnOneStoreKeepTheirHits() {
        awaitHits(start(), 100);

        assertThat(hits(startElsewhere(Map.of()))).isTrue();
    }

    @Test
    @Tag("long")
    void privateCachesOfOneJvmKeepTheirHitsAfterARestart() throws SQLException {
        DataSource pool = pool(3);
        SessionFactory stopped = startElsewhere(Map.of(STORE, PRIVATE, DATA_SOURCE, pool));
        awaitHits(stopped, 100);
        try (Connection _ = pool.getConnection()) { // it keeps its locks
            stopped.close();
        }

        assertHitsAtOnce(start(Map.of(STORE, PRIVATE)));
        assertHitsAtOnce(start(Map.of(STORE, PRIVATE)));
    }

    /** Counts attempts, because a cache that has paused may resume while a test waits. */
    static void assertHitsAtOnce(SessionFactory instance) {
        assertThat(isPaused(instance)).isFalse();
    }

    @Test
    void theFingerprintIgnoresWritesAndUnrelatedTables() throws SQLException {
        Fingerprint first = fingerprint();
        assertThat(first.primary()).isNotNull();
        elsewhere("update Account set balance = 1", "delete from Account");
        assertThat(fingerprint()).isEqualTo(first);
        assertThat(outdates("create table Note (id int)")).isFalse();
        assertThat(outdates("alter table Note add body int")).isFalse();
        assertThat(outdates("create view Rich as select id from Account")).isFalse();

        assertThat(outdates("create or replace view Rich as select id from Account where id > 1"))
                .isTrue();
        assertThat(outdates("insert into flyway_schema_history values (1)")).isTrue();
        assertThat(outdates("create table changes (orderexecuted int)", "insert into changes values (1)"))
                .isTrue();
        assertThat(outdates("alter table Account add note int")).isTrue();
        assertThat(outdates(CASCADE)).isTrue();
        assertThat(outdates(
                        database().isMysqlFamily()
                                ? "create procedure bonus() update Account set balance = 1"
                                : "create procedure bonus() language sql as 'update Account set balance = 1'"))
                .isTrue();
    }

    /** W6. */
    @Test
    void aMigrationBeforeARollingRestartEmptiesTheCache() {
        awaitHits(start(), 100);
        elsewhere("update Account set balance = 10000", "insert into flyway_schema_history values (1)");
        assertThat(balances(start())).containsOnly(10_000);
    }

    /** Reads a stale hit, lets a migration be noticed, and writes the hit back. */
    private void assertHitOutlivesNoMigration(Consumer<SessionFactory> notice) {
        SessionFactory instance = start();
        awaitHits(instance, 100);
        elsewhere("update Account set balance = 10000");

        assertThatThrownBy(() -> instance.inTransaction(session -> {
                    Account stale = session.find(Account.class, 1L);
                    elsewhere("insert into flyway_schema_history values (1)");
                    notice.accept(instance);
                    stale.balance++;
                }))
                .isInstanceOf(OptimisticLockException.class);

        instance.inTransaction(session -> session.find(Account.class, 1L).balance++);
        assertThat(DatabaseServer.select(url, "select balance from Account")).isEqualTo("10001");
    }

    @Test
    void theClearOfAStartingInstanceDoesNotExcuseAStaleHit() {
        assertHitOutlivesNoMigration(_ -> start());
    }

    @Test
    @Tag("long")
    void theClearAfterAMigrationDoesNotExcuseAStaleHit() {
        assertHitOutlivesNoMigration(instance -> eventually().until(() -> !hits(instance)));
    }

    /** The canary is the same change without a row in the history. */
    @Test
    @Tag("long")
    void aRunningInstanceNoticesAMigration() {
        SessionFactory instance = start(Map.of(DATA_SOURCE, pool(1)));
        awaitHits(instance, 100);
        elsewhere("update Account set balance = 10000");
        long statements = instance.getStatistics().getPrepareStatementCount();
        eventually()
                .during(Duration.ofSeconds(6))
                .until(() -> balances(instance).equals(List.of(100, 100)));
        assertThat(instance.getStatistics().getPrepareStatementCount()).isEqualTo(statements);

        elsewhere("insert into flyway_schema_history values (1)");
        eventually()
                .atMost(Duration.ofSeconds(7))
                .until(() -> balances(instance).equals(List.of(10_000, 10_000)));
        awaitHits(instance, 10_000);
    }

    /** W8. */
    @Test
    @Tag("long")
    void aForeignCascadeIsNoticed() {
        SessionFactory instance = start();
        awaitHits(instance, 100);
        elsewhere(CASCADE);
        eventually().atMost(Duration.ofSeconds(7)).until(() -> !hits(instance));
        awaitHits(instance, 100);
        deleteBranch(instance);
        assertThat(balances(instance)).containsOnly(0);
    }

    @Test
    @Tag("long")
    void theCheckFailsNoRequestOfHibernatesOwnPool() {
        SessionFactory instance = start(Map.of("hibernate.connection.pool_size", "1"));
        eventually()
                .pollInterval(Duration.ofMillis(1))
                .during(Duration.ofSeconds(6))
                .until(() -> {
                    instance.inTransaction(session -> session.find(Account.class, 1L));
                    return true;
                });
        awaitHits(instance, 100);
    }

    /** W7. */
    @Test
    @Tag("long")
    void aFailoverDropsTheLostCommit(@TempDir Path directory) throws Exception {
        Pair servers = startPair(directory);
        url = servers.url();
        SessionFactory instance = start(Map.of(DATA_SOURCE, pool(2)));
        servers.detach().run();
        instance.inTransaction(session -> session.find(Account.class, 1L).balance = 101);
        awaitHits(instance, 101);

        servers.primary().close();
        long deadline = System.nanoTime() + Duration.ofSeconds(4).toNanos();
        // The read that fails may wait for the pool.
        assertThatThrownBy(() -> eventually().until(() -> hits(instance) && System.nanoTime() - deadline > 0))
                .isInstanceOf(JDBCException.class);
        servers.takeOver().run();
        assertThat(eventually().ignoreExceptions().until(() -> balances(instance), _ -> true))
                .containsOnly(100);
        awaitHits(instance, 100);
        closeResources();
    }

    /** W9. */
    @Test
    void aSwitchBySqlPrecedesTheTenantsFirstRead() throws IOException {
        SessionFactory instance = start();
        awaitHits(instance, 100);
        String sql = createTenant(); // PostgreSQL's catalog would otherwise show it at startup
        instance.inTransaction(session -> {
            execute(session, sql);
            assertThat(balances(session)).containsOnly(7);
        });
    }

    @Test
    void aNewConnectionCanStillSetItsIsolation() {
        SessionFactory instance = start(Map.of("hibernate.connection.initial_pool_size", "0"));
        instance.inTransaction(outer -> {
            execute(outer, "select 1");
            instance.inTransaction(inner -> execute(inner, "set transaction isolation level serializable"));
        });
    }
}
