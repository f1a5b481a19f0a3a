package io.concordcache.hibernate.database;

import static org.awaitility.Awaitility.await;

import com.mysql.cj.jdbc.MysqlDataSource;
import io.concordcache.hibernate.ConcordDataSource;
import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.SharedServers;
import io.concordcache.hibernate.stress.Database;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.mariadb.jdbc.MariaDbDataSource;

class MariaDbTriggerTest extends TriggerContract {
    @Override
    Database database() {
        return Database.MARIADB;
    }

    /** With a binary log, only an administrator can create one. */
    @Override
    void trigger(String table, String statement) {
        DatabaseServer.execute(
                adminUrl,
                "create trigger on_%1$s after update on %1$s for each row begin %2$s; end".formatted(table, statement));
        cleanup.add("drop trigger on_" + table);
    }

    @Override
    void procedure(String statement) {
        sql("create procedure helper() " + statement);
        cleanup.add("drop procedure helper");
    }

    @Override
    void function(String statement) {
        function(DatabaseServer.select(url, "select current_user()").replaceFirst("@(.*)", "@'$1'"), statement);
    }

    private void function(String definer, String statement) {
        DatabaseServer.execute(
                adminUrl,
                "create definer = %s function count_visit() returns int deterministic begin %s; return 1; end"
                        .formatted(definer, statement));
        cleanup.add("drop function count_visit");
    }

    @Test
    void aFunctionWhoseSourceIsHiddenIsSeen() {
        function("current_user", COUNT_VISIT);
        openLibrary();
        assertCaches(VISITS, 0);

        jdbc("select count_visit()");

        assertCaches(VISITS, 1);
    }

    @Test
    void aRollbackDoesNotUndoAWriteWithoutTransactions() {
        sql("alter table visitor engine = MyISAM");
        cleanup.add("alter table visitor engine = InnoDB");
        openLibrary();

        assertCountsVisit(() -> writer.inSession(session -> {
            session.beginTransaction();
            session.doWork(connection -> {
                try (Statement statement = connection.createStatement()) {
                    statement.execute(COUNT_VISIT);
                }
            });
            session.getTransaction().rollback();
        }));
    }

    private static void observed(String url, String sql) throws SQLException {
        MysqlDataSource mysql = new MysqlDataSource();
        mysql.setUrl(url);
        try (Connection connection = ConcordDataSource.wrap(
                                url.startsWith("jdbc:mysql") ? mysql : new MariaDbDataSource(url))
                        .getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static String databaseOf(String url) {
        return DatabaseServer.select(url, "select database()");
    }

    @Test
    void anotherDatabaseInvalidatesOnlyWhatItsTriggersWrite() throws IOException, SQLException {
        String jobs = SharedServers.take(database()).createDatabase();
        DatabaseServer.execute(jobs, "create table job (id int)", "create table done (id int)");
        DatabaseServer.execute(
                adminUrl,
                "create trigger %1$s.on_done after insert on %1$s.done for each row update %2$s.visitor set visits = 1"
                        .formatted(databaseOf(jobs), databaseOf(url)));
        openLibrary();

        await().pollInSameThread().atMost(Duration.ofSeconds(20)).until(() -> {
            assertCaches(SHELF, "top");
            observed(jobs, "insert into job values (1)");
            return Databases.selects(reader, () -> reader.fromSession(SHELF)) == 0;
        });

        assertCaches(VISITS, 0);
        observed(jobs, "insert into done values (1)");
        assertHit(SHELF, "top");
        assertCaches(VISITS, 1);
    }

    @Test
    void aTriggerWritesWithItsDefinersRights() throws SQLException {
        DatabaseServer.execute(
                adminUrl,
                "create database reports",
                "create table reports.report (id int)",
                "create trigger reports.on_report after insert on reports.report for each row update %s.visitor set visits = 1"
                        .formatted(databaseOf(url)),
                "create user reporter",
                "grant insert on reports.* to reporter");
        openLibrary();
        assertCaches(VISITS, 0);

        observed(
                url.replace("/" + databaseOf(url), "/reports").replace("user=" + DatabaseServer.USER, "user=reporter"),
                "insert into report values (1)");

        assertCaches(VISITS, 1);
    }

    @Test
    void anotherServerInvalidatesNothing(@TempDir Path directory) throws IOException, SQLException {
        try (DatabaseServer other = DatabaseServer.start(database(), directory)) {
            String any = other.createDatabase();
            DatabaseServer.execute(
                    other.adminUrl(any),
                    "create database reports",
                    "create table reports.report (id int)",
                    "create user reporter",
                    "grant insert on reports.* to reporter");
            openLibrary();
            assertCaches(SHELF, "top");

            observed(
                    any.replace("/" + databaseOf(any), "/reports")
                            .replace("user=" + DatabaseServer.USER, "user=reporter"),
                    "insert into report values (1)");

            assertHit(SHELF, "top");
        }
    }
}
