package io.concordcache.hibernate.check;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.PostgresqlReplica;
import io.concordcache.hibernate.PostgresqlServer;
import io.concordcache.hibernate.database.Fingerprint;
import io.concordcache.hibernate.database.FingerprintReader;
import io.concordcache.hibernate.stress.Database;
import io.concordcache.raft.node.NodeRegistry;
import io.concordcache.raft.store.StoreHolder;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.hibernate.SessionFactory;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;

@Tag("system")
class PostgresqlCheckTest extends ServerCheckContract {
    @Override
    Database database() {
        return Database.POSTGRESQL;
    }

    @Override
    Pair startPair(Path directory) throws IOException {
        PostgresqlServer primary = closeLater(new PostgresqlServer(directory));
        String first = primary.createDatabase();
        createTables(first, 100);
        PostgresqlReplica standby = closeLater(primary.startReplica());
        String both = first.replace(addressOf(first), addressOf(first) + "," + addressOf(standby.url(first)));
        return new Pair(both + "&targetServerType=primary", primary, standby::disconnect, standby::promote);
    }

    @Override
    String createTenant() {
        elsewhere(
                "create schema other",
                "create table other.Account (id bigint primary key, balance int)",
                "insert into other.Account values (1, 7)");
        return "select set_config('search_path', 'other', true)";
    }

    @Test
    void instancesWithPrivateCachesSeeEachWrite() {
        SessionFactory first = start(Map.of(STORE, PRIVATE));
        awaitHits(first, 100);

        assertBothSeeEachWrite(first, startElsewhere(Map.of(STORE, PRIVATE)));
    }

    @Test
    @Tag("long")
    void anInstanceInAnotherSchemaKeepsItsHits() {
        createTenant();
        startElsewhere(Map.of(STORE, PRIVATE));
        assertHitsAtOnce(start(Map.of(
                STORE,
                PRIVATE,
                "hibernate.connection.url",
                url + "&currentSchema=other",
                PREFIX + "row-level-security",
                "ignore")));
    }

    @Test
    @Tag("long")
    void anInstanceWithTriggersKeepsItsHits() {
        startElsewhere(Map.of(STORE, PRIVATE));

        awaitHits(
                start(Map.of(STORE, PRIVATE, PREFIX + "sql-changes", "all", "hibernate.hbm2ddl.auto", "update")), 100);
    }

    @Test
    @Tag("long")
    void eachConnectionHasLocksAndThePollRestoresThem() throws SQLException {
        HikariDataSource pool = pool(2);
        SessionFactory instance = start(Map.of(DATA_SOURCE, pool));
        instance.inTransaction(outer -> {
            execute(outer, "select 1");
            execute(instance, "select 1");
        });
        assertThat(connectionsWithLocks(url)).isEqualTo(2);

        try (Connection first = pool.getConnection();
                Connection second = pool.getConnection()) {
            first.createStatement().execute("discard all");
            second.createStatement().execute("select pg_advisory_unlock_all()");
            assertThat(connectionsWithLocks(url)).isZero();
        }
        eventually().until(() -> connectionsWithLocks(url) > 0);

        instance.close();
        assertThat(connectionsWithLocks(url)).isZero();
    }

    @Test
    @Tag("long")
    void noLocksAreTakenBehindAPoolerOrOnAReplica(@TempDir Path directory) throws Exception {
        PostgresqlServer server = closeLater(new PostgresqlServer(directory));
        url = server.createDatabase();
        createTables(url, 100);
        String pooler = closeLater(server.startPgBouncer()).url(url);
        String replica = closeLater(server.startReplica()).url(url);

        awaitHits(start(Map.of("hibernate.connection.url", pooler)), 100);
        balances(start(Map.of(STORE, PRIVATE, "hibernate.connection.url", replica)));

        assertThat(connectionsWithLocks(url)).isZero();
        assertThat(connectionsWithLocks(replica)).isZero();
        closeResources();
    }

    @Test
    @Tag("long")
    void aUserWhoMayNotTakeLocksKeepsTheHits() {
        DatabaseServer.execute(
                url.replace("user=" + DatabaseServer.USER, "user=" + Database.ADMIN),
                "revoke execute on function pg_try_advisory_lock_shared(int, int) from public");

        awaitHits(start(), 100);
    }

    @Test
    @Tag("long")
    void cachedMethodsOnAPrivateStoreLearnOfEachPollBesideASeparateCache() {
        SessionFactory first = start(Map.of(STORE, PRIVATE));
        StoreHolder regions = (StoreHolder)
                first.unwrap(SessionFactoryImplementor.class).getCache().getRegionFactory();

        startElsewhere(Map.of(STORE, PRIVATE));

        eventually().until(() -> NodeRegistry.databaseChanges(regions.store()).count() > 3);
    }

    private static int connectionsWithLocks(String url) {
        return Integer.parseInt(DatabaseServer.select(
                url,
                "select count(distinct pid) from pg_locks join pg_database d on d.oid = database"
                        + " where locktype = 'advisory' and datname = current_database()"));
    }

    /** Returns the URL of a running copy of a new server, in which the balance is 7. */
    private String startOriginalAndCopy(Path directory) throws IOException {
        PostgresqlServer original = closeLater(new PostgresqlServer(directory));
        url = original.createDatabase();
        createTables(url, 100);
        PostgresqlReplica copy = closeLater(original.startReplica());
        copy.promote();
        DatabaseServer.execute(copy.url(url), "update Account set balance = 7");
        return copy.url(url);
    }

    @Test
    void anInstanceOnAPhysicalCopySharesNoEntries(@TempDir Path directory) throws Exception {
        String copy = startOriginalAndCopy(directory);
        SessionFactory first = start();
        SessionFactory onCopy = start(Map.of("hibernate.connection.url", copy));
        SessionFactory second = start();

        for (int round = 0; round < 3; round++) {
            assertThat(balances(onCopy)).containsOnly(7);
            assertThat(balances(first)).containsOnly(100);
        }
        awaitHits(first, 100);
        awaitHits(second, 100);
        closeResources();
    }

    @Test
    @Tag("long")
    void aReturnToAPrimaryThatHasKeptRunningEmptiesTheCache(@TempDir Path directory) throws Exception {
        String copy = startOriginalAndCopy(directory);
        String original = url;
        url = original.replace(addressOf(original), addressOf(original) + "," + addressOf(copy))
                + "&targetServerType=primary&hostRecheckSeconds=0";
        HikariDataSource pool = pool(2);
        SessionFactory instance = start(Map.of("hibernate.connection.datasource", pool));
        awaitHits(instance, 100);

        for (boolean isOnCopy : List.of(true, false)) {
            DatabaseServer.execute(
                    original,
                    "set default_transaction_read_only = off",
                    "alter role current_user set default_transaction_read_only = " + isOnCopy);
            pool.getHikariPoolMXBean().softEvictConnections();
            execute(instance, "select 1");
            awaitHits(instance, isOnCopy ? 7 : 100);
        }
        closeResources();
    }

    @Test
    @Tag("long")
    void anInstanceOnACopyGetsHitsOnceTheOthersHaveStopped(@TempDir Path directory) throws Exception {
        String copy = startOriginalAndCopy(directory);
        SessionFactory first = start();
        SessionFactory onCopy = start(Map.of("hibernate.connection.url", copy));
        awaitHits(first, 100);

        first.close();

        awaitHits(onCopy, 7);
        closeResources();
    }

    @Test
    void aSwitchInsideARoutinePrecedesTheTenantsFirstRead() {
        elsewhere(
                "create function enter(t text) returns void language plpgsql as $$ begin perform set_config('search_path', t, true); end $$",
                "create function log_in(t text) returns void language sql as 'select enter(t)'",
                "create function promote(r text) returns void language plpgsql as 'begin update Branch set id = 1 where r = ''role''; end'");
        SessionFactory instance = start();
        execute(instance, "select promote('x')");
        awaitHits(instance, 100);
        createTenant();

        instance.inTransaction(session -> {
            session.createNativeQuery("select 1 from log_in('other')", Object.class)
                    .list();
            assertThat(balances(session)).containsOnly(7);
        });
    }

    @Test
    void eachNewWayToCallAFunctionOutdatesAllEntries() throws SQLException {
        elsewhere(
                "create type feeling as enum ('good')",
                "create table mood (m feeling)",
                "create function f(feeling) returns boolean return true");
        try (Connection connection = DriverManager.getConnection(url)) {
            for (String definition : List.of(
                    "create cast (feeling as boolean) with function f",
                    "create operator !! (rightarg = feeling, function = f)",
                    "create domain flag as boolean default f('good')",
                    "create policy p on mood using (f(m))")) {
                Fingerprint before = FingerprintReader.POSTGRESQL.read(connection);
                elsewhere(definition);

                assertThat(FingerprintReader.POSTGRESQL.read(connection).outdates(before, Set.of()))
                        .as(definition)
                        .isTrue();
            }
        }
    }

    @Test
    void aUserGetsTheTimesOfTheirOwnZone() {
        SessionFactory instance = start();
        awaitHits(instance, 100);

        for (int offset : List.of(5, 5, 7)) {
            Object hour = instance.fromTransaction(session -> {
                execute(session, "set local time zone " + offset);
                return session.createNativeQuery("select cast(extract(hour from to_timestamp(0)) as int)", Object.class)
                        .setCacheable(true)
                        .getSingleResult();
            });
            assertThat(hour).isEqualTo(offset);
        }
    }

    @Test
    @Tag("long")
    void aRunningInstanceNoticesARestore(@TempDir Path directory) throws Exception {
        String dump = directory.resolve("dump").toString();
        SessionFactory instance = start();
        runTool("pg_dump", "--format=custom", "--file=" + dump);
        instance.inTransaction(session -> session.find(Account.class, 1L).balance = 101);
        awaitHits(instance, 101);

        runTool("pg_restore", "--clean", "--single-transaction", dump);

        eventually()
                .atMost(Duration.ofSeconds(7))
                .until(() -> balances(instance).equals(List.of(100, 100)));
        awaitHits(instance, 100);
    }

    private void runTool(String... command) throws IOException, InterruptedException {
        ProcessBuilder tool = new ProcessBuilder(command).redirectErrorStream(true);
        tool.command().add(1, "--dbname=" + url.replaceFirst("jdbc:([^?]+).*?(user=\\w+).*", "$1?$2"));
        Process process = tool.start();
        String output = process.inputReader().readAllAsString();
        assertThat(process.waitFor()).as(output).isZero();
    }

    /** The postmaster survives the death of a backend, and recovers without the commits that were not flushed. */
    @Test
    void crashRecoveryCountsAsANewPrimary(@TempDir Path directory) throws Exception {
        String own = closeLater(new PostgresqlServer(directory)).createDatabase();
        String before;
        try (Connection connection = DriverManager.getConnection(own)) {
            before = FingerprintReader.POSTGRESQL.primary(connection);
            assertThat(primaryOf(own)).isNotNull().isEqualTo(before);
            ProcessHandle backend = ProcessHandle.of(
                            connection.unwrap(PGConnection.class).getBackendPID())
                    .orElseThrow();
            assertThat(backend.destroyForcibly()).isTrue();
        }
        eventually().ignoreExceptions().until(() -> !primaryOf(own).equals(before));
    }

    private static String primaryOf(String url) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url)) {
            return FingerprintReader.POSTGRESQL.primary(connection);
        }
    }
}
