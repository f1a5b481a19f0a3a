package io.concordcache.hibernate.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.OutageStore;
import io.concordcache.hibernate.SqlChanges;
import io.concordcache.hibernate.region.BaseRegion;
import io.concordcache.hibernate.region.FreshnessGate;
import io.concordcache.raft.log.LogLines;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.RoleClears;
import io.concordcache.raft.store.StoreHolder;
import io.concordcache.raft.store.StoreUnavailableException;
import java.lang.reflect.Field;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import org.hibernate.cache.spi.RegionFactory;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Broken triggers, backlogs and nodes that are behind. */
@Tag("system")
class SqlChangeFaultsTest extends ChangeFixture {
    /** While there is a fault, each wait for visibility takes this long. */
    private static final Map<String, String> SHORT_BOUND = Map.of(BOUND, "500ms");

    private static final String RENAME = "update Product set name = 'mate' where id = 1";

    private static String lastRepair(LogLines log) {
        String marker = "owner of the tables:";
        String line = await().atMost(WAIT)
                .until(
                        () -> log.all().stream()
                                .filter(each -> each.contains(marker))
                                .reduce((earlier, later) -> later),
                        Optional::isPresent)
                .orElseThrow();
        return line.substring(line.indexOf(marker) + marker.length());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "drop trigger concord_truncate on Product",
                "alter table Product disable trigger user",
                "create or replace trigger concord_row after insert or update or delete on Product for each row execute function concord_record_change('product', 'id'); alter table Product enable always trigger concord_row",
                "create or replace function concord_record_change() returns trigger language plpgsql as 'begin return null; end'",
                "drop table concord_change"
            })
    void aFaultSendsReadsToTheDatabaseUntilTheLoggedScriptHasRun(String fault) {
        startShop(SHORT_BOUND);
        LogLines log = closeLater(new LogLines("io.concordcache"));
        product(1).caches("tea");
        names().caches("[tea, rice, saw]");

        change(fault + ";" + RENAME);

        product(1).bypassesTheCache("mate");
        names().bypassesTheCache("[mate, rice, saw]");
        productsOf(1).bypassesTheCache("[mate]");
        byCode("a").bypassesTheCache("mate");
        if (fault.contains("Product")) {
            find(Shop.Category.class, 1L).caches("drinks");
        }
        sql("update Product set name = 'milk' where id = 1;" + lastRepair(log));
        product(1).caches("milk");
        names().caches("[milk, rice, saw]");
    }

    @Test
    void theExportedScriptsInstallAndRemoveEverything() throws SQLException {
        open(Map.of(WATCHED, "none"), Shop.CATALOG).close();
        LogLines log = closeLater(new LogLines("io.concordcache"));
        startShop(Map.of(BOUND, "500ms", SCHEMA_ACTION, "validate"));
        product(1).bypassesTheCache("tea");
        String install = SqlChanges.of(app).installScript();
        assertThat(lastRepair(log)).isEqualToIgnoringWhitespace(install);

        sql(install + install.replace("\n", "\r\n"));
        product(1).caches("tea");

        String removal = SqlChanges.of(app).removalScript();
        app.close();
        sql(removal + RENAME);
        assertThat(
                        count(
                                "(select tgname from pg_trigger union select relname from pg_class union select proname from pg_proc) t where tgname like 'concord%'"))
                .isZero();
    }

    @Test
    void changesThatAvoidTheTriggersBetweenTwoPollsAreNoticed() {
        startShop(Map.of());
        product(1).caches("tea");
        change("alter table Product disable trigger concord_row;" + RENAME
                + "; alter table Product enable always trigger concord_row");
        product(1).caches("mate");
        change("alter table Product alter name type text using upper(name)");
        product(1).caches("MATE");
        changeAsSuperuser("set session_replication_role = replica; update Product set name = 'replicated'");
        product(1).caches("replicated");
        change(
                "alter table Product rename id to other; update Product set name = 'renamed'; alter table Product rename other to id");
        product(1).caches("renamed");
        change("alter table Product add title text default 'swapped'");
        product(1).caches("renamed");
        change("alter table Product drop name; alter table Product rename title to name");
        product(1).caches("swapped");
        change("update Product set name = 'lost row'; truncate concord_change");
        product(1).caches("lost row");
        change(
                "update Product set name = 'lost cursor'; delete from concord_change; delete from concord_change_cursor");
        product(1).caches("lost cursor");
    }

    @Test
    void repeatingTheScriptDoesNotLockTheChangeTable() throws SQLException {
        startShop(Map.of());
        try (Connection migration = DriverManager.getConnection(url)) {
            migration.setAutoCommit(false);
            execute(migration, SqlChanges.of(app).installScript());
            assertThat(count("pg_locks where relation = 'concord_change'::regclass and mode = 'ShareLock'"))
                    .isZero();
        }
    }

    @Test
    void theStoreReportsAFaultAndTheBacklog() {
        startShop(Map.of(BOUND, "500ms", "hibernate.cache.concord.uri", "concord:local?cluster.name=status"));
        CacheStore node = ((StoreHolder) app.getCache().unwrap(RegionFactory.class)).store();
        sql("alter table Product disable trigger user");
        await().atMost(WAIT).until(() -> node.sqlChanges().status().unwatchedTables() == 1);

        sql("alter table concord_change_cursor add check (false) not valid; update Category set name = 'x'");
        await().atMost(WAIT).until(() -> node.sqlChanges().status().backlog() >= 3);
        assertThat(node.sqlChanges().status().problem()).doesNotContain("constraint");
    }

    @Test
    void aRestartOfTheOnlyInstanceServesNothingThatItMissed() {
        startShop(Map.of());
        product(1).caches("tea");
        product(2).caches("rice");
        app.close();
        sql(RENAME);
        app = open(Map.of(), Shop.CATALOG);
        product(1).caches("mate");
        product(2).caches("rice");
    }

    private long plainSqlClears() {
        return RoleClears.of(store).counts().entrySet().stream()
                .filter(each -> each.getKey().cause().equals("plain-sql"))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    @Test
    void aBulkStatementIsRecordedAsItsTable() throws SQLException {
        startShop(Map.of());
        product(1).caches("tea");
        find(Shop.Category.class, 1L).caches("drinks");
        long clears = plainSqlClears();
        change("insert into Product (id, code) select i, i from generate_series(10, 6000) i;" + RENAME);
        assertThat(count("concord_change")).isLessThan(2100);
        assertThat(plainSqlClears()).isGreaterThan(clears);
        product(1).caches("mate");
        find(Shop.Category.class, 1L).stillHits("drinks");
    }

    @ParameterizedTest
    @ValueSource(ints = {6_000, 1_000_000})
    void aBacklogClearsRegions(int rows) {
        startShop(Map.of());
        product(1).caches("tea");
        product(2).caches("rice");
        change("insert into concord_change select pg_current_xact_id(), 'category', 'INSERT' from generate_series(1, "
                + rows + ");" + RENAME);
        assertThat(product(2).hits("rice")).isFalse();
        product(1).caches("mate");
    }

    @Test
    void appliedRowsAndAbandonedCursorsArePurged() throws SQLException {
        startShop(Map.of());
        app.close();
        sql(RENAME + "; update concord_change_cursor set renewed = now() - interval '1 hour'");
        app = open(SHORT_BOUND, Shop.CATALOG);
        await().atMost(WAIT.multipliedBy(2)).until(() -> count("concord_change") == 0);
        assertThat(count("concord_change_cursor")).isOne();
    }

    /** The second case is the canary. */
    @ParameterizedTest
    @CsvSource({"true, mate", "false, tea"})
    void aNodeThatCannotInvalidateReadsTheDatabase(boolean checksLag, String expected)
            throws ReflectiveOperationException {
        OutageStore failing = new OutageStore(store);
        startShop(Map.of(BOUND, "500ms", STORE, failing));
        product(1).caches("tea");
        if (!checksLag) {
            Field bound = FreshnessGate.class.getDeclaredField("maxStalenessNanos");
            bound.setAccessible(true);
            bound.set(
                    ((BaseRegion) app.unwrap(SessionFactoryImplementor.class)
                                    .getCache()
                                    .getTimestampsCache()
                                    .getRegion())
                            .context()
                            .freshness(),
                    Long.MAX_VALUE);
        }
        failing.beforeExecute(command -> {
            throw new StoreUnavailableException("no quorum is reachable");
        });

        change(RENAME);

        assertThat(product(1).get()).isEqualTo(expected);
        failing.beforeExecute(command -> {});
        await().atMost(WAIT).untilAsserted(() -> product(1).stillHits("mate"));
    }

    @Test
    void changesDuringAnOutageAreAppliedBeforeTheNextHit() {
        OutageStore failing = new OutageStore(store);
        startShop(Map.of(BOUND, "500ms", STORE, failing));
        product(1).caches("tea");
        failing.startOutage();
        change(RENAME);
        product(1).bypassesTheCache("mate");
        failing.endOutage();
        product(1).caches("mate");
    }
}
