package io.concordcache.hibernate.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.SqlChanges;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The generated and the advised statements beside open writers and a changing schema. */
@Tag("system")
class BusyDatabaseTest extends ChangeFixture {
    private static final String RENAME = "update Product set name = 'mate' where id = 1";
    private static final String IMPATIENT = "set lock_timeout = '900ms';";

    /** Runs a script in a transaction, as migration tools do. */
    private Future<Boolean> migrate(String script) throws SQLException {
        Connection connection = begin("select 1");
        FutureTask<Boolean> migration = new FutureTask<>(() -> {
            execute(connection, script);
            connection.commit();
            return true;
        });
        new Thread(migration).start();
        return migration;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aScriptThatWaitsForAWriterNeitherBlocksNorDeadlocks(boolean installs) throws SQLException {
        startShop(Map.of());
        SqlChanges scripts = SqlChanges.of(app);
        if (installs) {
            sql(scripts.removalScript());
        }
        Connection writer = begin(RENAME);
        Future<Boolean> migration = migrate(installs ? scripts.installScript() : scripts.removalScript());
        await().atMost(WAIT).until(() -> count("pg_stat_activity where wait_event in ('relation', 'PgSleep')") > 0);

        execute(writer, "update Category set name = 'teas' where id = 1");
        sql(IMPATIENT + "update Product set name = 'oats' where id = 2");
        writer.commit();

        assertThat(migration).succeedsWithin(WAIT);
        assertThat(count("pg_trigger where not tgisinternal")).isEqualTo(installs ? 4 : 0);
    }

    @Test
    void theScriptWaitsOnlyForTablesThatItChanges() throws SQLException {
        startShop(Map.of());
        String script = "set lock_timeout = '50ms';" + SqlChanges.of(app).installScript();
        Connection writer = begin(RENAME);
        sql(script);

        execute(writer, "alter table Product disable trigger user; commit; begin;" + RENAME);
        assertThatThrownBy(() -> sql(script)).hasMessageContaining("long transactions keep \"product\" locked");
    }

    @Test
    void theScriptsSkipADroppedTable() throws SQLException {
        startShop(Map.of());
        SqlChanges scripts = SqlChanges.of(app);
        sql("drop table Category cascade;" + scripts.removalScript() + scripts.installScript());
        assertThat(count("pg_trigger where not tgisinternal")).isEqualTo(2);
    }

    @Test
    void theManualsCleanupWaitsForNoWriterAndLosesNoChange() throws IOException, SQLException {
        String cleanup = Files.readAllLines(Path.of("../docs/sql-changes.md")).stream()
                .filter(line -> line.endsWith("delete from concord_change;"))
                .findFirst()
                .orElseThrow();
        startShop(Map.of());
        product(2).caches("rice");
        Connection writer = begin(RENAME);
        sql("update Product set name = 'oats' where id = 2");

        change(IMPATIENT + cleanup);

        assertThat(count("concord_change")).isZero();
        product(2).caches("oats");
        product(1).caches("tea");
        writer.commit();
        SqlChanges.of(app).awaitVisible();
        product(1).caches("mate");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Product", "Coupon"})
    void aFormerlyWatchedTableCanBecomeAPartition(String table) {
        sql("create table " + table + " (id bigint, name text); insert into " + table + " values (1, 'tea')");
        app = open(Map.of(SCHEMA_ACTION, "none"), table.equals("Coupon") ? Shop.Coupon.class : Shop.Article.class);
        sql(SqlChanges.of(app).installScript());
        app.close();
        sql("alter table " + table
                + " rename to old; create table Product (id bigint, name text) partition by range (id);"
                + "create view Offer as select * from Product");
        app = open(Map.of(SCHEMA_ACTION, "none"), Shop.Offer.class);
        sql(SqlChanges.of(app).installScript());

        change("alter table Product attach partition old default");

        find(Shop.Offer.class, 1L).caches("tea");
        change(RENAME);
        find(Shop.Offer.class, 1L).caches("mate");
        sql(SqlChanges.of(app).removalScript());
    }

    @Test
    void aPartitionWithTwoTriggersReportsABulkChange() {
        open(Map.of(), Shop.Ticket.class).close();
        sql(
                "delete from concord_change_cursor; alter table Ticket alter id drop identity; insert into Ticket (id, name) values (1, 'old');"
                        + "create table Receipt (like Ticket) partition by range (id)");
        app = open(Map.of(SCHEMA_ACTION, "none"), Shop.Receipt.class);
        change(SqlChanges.of(app).installScript() + "alter table Receipt attach partition Ticket default");
        find(Shop.Receipt.class, 1L).caches("old");

        change(
                "insert into Receipt (id) select generate_series(2, 1500); update Receipt set name = 'new' where id = 1");

        find(Shop.Receipt.class, 1L).caches("new");
    }
}
