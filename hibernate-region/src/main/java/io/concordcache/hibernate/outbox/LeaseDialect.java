package io.concordcache.hibernate.outbox;

import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.hibernate.database.Connections;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.hibernate.cache.CacheException;

/**
 * How a database takes the locks that the lease relies on.
 *
 * @param tokenLock the clause that blocks updates of a selected row until the transaction ends
 * @param outboxProbe the clauses with which a renewal looks for one row in the outbox
 * @param idleLimit a further select item, with its comma, that makes the server end the transaction of a frozen client; or empty
 * @param abortsSnapshots whether a lock fails above READ COMMITTED if the row is newer than the transaction's snapshot
 */
record LeaseDialect(String tokenLock, String outboxProbe, String idleLimit, boolean abortsSnapshots) {
    static final String SETTING = RegionSettings.PREFIX + "outbox-lease";

    /** Products that use the protocol of PostgreSQL or MySQL, but not their locks. */
    private static final Pattern IMITATION = Pattern.compile("CockroachDB|-YB-|Redshift|TiDB|Vitess|OceanBase");

    private static final Pattern OTHER_ENGINE = Pattern.compile("\\) ENGINE=(?!InnoDB)(\\w+)");

    /**
     * Examines the database.
     *
     * @param maxIdle how long a transaction that has locked the token may be idle
     * @throws CacheException if the lease would be unsafe there
     */
    static LeaseDialect of(Connection connection, List<String> tables, Duration maxIdle) throws SQLException {
        DatabaseMetaData database = connection.getMetaData();
        String product = database.getDatabaseProductName();
        if (!product.equals("PostgreSQL")
                && connection.getTransactionIsolation() == Connection.TRANSACTION_READ_UNCOMMITTED) {
            throw refusal("the pool's connections are at READ UNCOMMITTED", "use READ COMMITTED");
        }
        return switch (product) {
            case "PostgreSQL" -> ofPostgresql(connection, maxIdle);
            case "MySQL", "MariaDB" -> ofMysql(connection, tables);
            case "H2" -> ofH2(database);
            default -> throw untested(product);
        };
    }

    private static LeaseDialect ofPostgresql(Connection connection, Duration maxIdle) throws SQLException {
        checkVersion(connection);
        String setting = "'idle_in_transaction_session_timeout'";
        String limit = "'" + maxIdle.toMillis() + "ms'";
        return new LeaseDialect(
                " for share",
                " limit 1",
                ", case when current_setting(" + setting + ")::interval not between '1ms' and " + limit
                        + " then set_config(" + setting + ", " + limit + ", true) end",
                true);
    }

    /** MariaDB releases share locks at {@code XA PREPARE}. The transaction's inserts stay locked, so a renewal waits for those instead. */
    private static LeaseDialect ofMysql(Connection connection, List<String> tables) throws SQLException {
        checkVersion(connection);
        Map<String, String> variables = new HashMap<>();
        Connections.forEachRow(
                connection,
                "show variables where variable_name in ('read_only', 'wsrep_on', 'group_replication_single_primary_mode', 'innodb_snapshot_isolation')",
                List.of(),
                row -> variables.put(row.getString(1), row.getString(2)));
        if ("ON".equals(variables.get("wsrep_on"))
                || "OFF".equals(variables.get("group_replication_single_primary_mode"))) {
            throw refusal(
                    "the database has several primaries, which do not share row locks",
                    "use one with a single primary");
        }
        if (!variables.getOrDefault("read_only", "OFF").equals("OFF")) { // a privileged user could write nevertheless
            throw refusal("the database is a read-only replica", "connect to the primary");
        }
        for (String table : tables) {
            Connections.forEachRow(connection, "show create table " + table, List.of(), row -> {
                Matcher engine = OTHER_ENGINE.matcher(row.getString(2));
                if (engine.find()) {
                    throw refusal(
                            table + " has the storage engine " + engine.group(1),
                            "run 'alter table " + table + " engine = InnoDB'");
                }
            });
        }
        String lock = " lock in share mode";
        return new LeaseDialect(lock, " limit 1" + lock, "", "ON".equals(variables.get("innodb_snapshot_isolation")));
    }

    /** H2 has no shared row locks, so commits queue, possibly for longer than its default lock timeout. */
    private static LeaseDialect ofH2(DatabaseMetaData database) throws SQLException {
        if (database.getDatabaseMajorVersion() < 2) {
            throw untested("H2 " + database.getDatabaseProductVersion());
        }
        boolean hasWait = database.getDatabaseMajorVersion() > 2 || database.getDatabaseMinorVersion() >= 2;
        return new LeaseDialect(
                " for update" + (hasWait ? " wait " + OutboxTable.QUERY_TIMEOUT_SECONDS : ""),
                " fetch first row only",
                "",
                true);
    }

    private static void checkVersion(Connection connection) throws SQLException {
        Connections.forEachRow(connection, "select version()", List.of(), row -> {
            if (IMITATION.matcher(row.getString(1)).find()) {
                throw untested(row.getString(1));
            }
        });
    }

    private static CacheException untested(String product) {
        return refusal(
                "it relies on row locks that are not tested on " + product, "use PostgreSQL, MySQL, MariaDB or H2 2");
    }

    static CacheException refusal(String cause, String remedy) {
        return new CacheException(SETTING + " cannot be used, because " + cause + "; " + remedy
                + ", or remove the setting (see docs/outbox.md)");
    }

    /** Returns whether a statement has failed because a row is newer than its snapshot. MariaDB reports that with a general SQL state. */
    static boolean isConflict(SQLException failure) {
        return "40001".equals(failure.getSQLState()) || failure.getErrorCode() == 1020;
    }
}
