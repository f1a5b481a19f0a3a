package io.concordcache.raft.jdbc;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/** Reads a server's {@link LogPosition} with the rights of an ordinary user. Takes a driver's connection, and neither begins nor ends a transaction. */
enum LogPositionReader {
    POSTGRESQL("""
            select system_identifier, ('x' || left(pg_catalog.pg_walfile_name(pg_catalog.pg_current_wal_flush_lsn()), 8))::bit(32)::bigint,
              pg_catalog.pg_current_wal_flush_lsn() - '0/0'
            from pg_catalog.pg_control_system() where not pg_catalog.pg_is_in_recovery()""", """
            select system_identifier, greatest(timeline_id, min_recovery_end_timeline), pg_catalog.pg_last_wal_replay_lsn() - '0/0'
            from pg_catalog.pg_control_system(), pg_catalog.pg_control_checkpoint(), pg_catalog.pg_control_recovery()
            where pg_catalog.pg_is_in_recovery()"""),

    /** The set stays as it is when GTIDs are turned off. */
    MYSQL(
            "select @@global.gtid_executed from dual where @@gtid_mode = 'ON' and not @@read_only",
            "select @@global.gtid_executed from dual where @@gtid_mode = 'ON'"),

    MARIADB("select @@gtid_binlog_pos from dual where @@read_only in ('0', 'OFF')", "select @@gtid_slave_pos");

    private final String primarySql;
    private final String replicaSql;

    LogPositionReader(String primarySql, String replicaSql) {
        this.primarySql = primarySql;
        this.replicaSql = replicaSql;
    }

    /** Returns null for other databases. Sends nothing. */
    static @Nullable LogPositionReader of(Connection driver) throws SQLException {
        return switch (String.valueOf(driver.getMetaData().getDatabaseProductName())) {
            case "PostgreSQL" -> POSTGRESQL;
            case "MariaDB" -> MARIADB;
            case "MySQL" ->
                String.valueOf(driver.getMetaData().getDatabaseProductVersion()).contains("MariaDB") ? MARIADB : MYSQL;
            default -> null;
        };
    }

    /** Returns whether a select would leave the application's results and transaction usable. On PostgreSQL, it fixes the snapshot of an open one. */
    boolean canAsk(Connection driver, ProbePoint point) throws SQLException {
        if (this == POSTGRESQL) {
            return !DriverConnections.isAborted(driver)
                    && (point != ProbePoint.AFTER_BEGIN || driver.getAutoCommit() || DriverConnections.isIdle(driver));
        }
        StreamingState state = StreamingState.of(driver);
        return state == StreamingState.IDLE || (state == StreamingState.UNKNOWN && point != ProbePoint.ANY_TIME);
    }

    /** Returns what has been committed; null if the server is a replica, or does not tell. */
    @Nullable
    LogPosition ofPrimary(Connection driver) throws SQLException {
        return read(driver, primarySql);
    }

    /** Returns what later snapshots show; null if the server does not tell. */
    @Nullable
    LogPosition ofReplica(Connection driver) throws SQLException {
        return read(driver, replicaSql);
    }

    private @Nullable LogPosition read(Connection driver, String sql) throws SQLException {
        if (this != POSTGRESQL || driver.getAutoCommit()) {
            return query(driver, sql);
        }
        if (DriverConnections.isIdle(driver)) {
            driver.setAutoCommit(true);
            try {
                return query(driver, sql);
            } finally {
                driver.setAutoCommit(false);
            }
        }
        Savepoint savepoint = driver.setSavepoint(); // a server such as Aurora refuses the functions
        try {
            return query(driver, sql);
        } catch (SQLException e) {
            driver.rollback(savepoint);
            throw e;
        } finally {
            driver.releaseSavepoint(savepoint);
        }
    }

    private @Nullable LogPosition query(Connection driver, String sql) throws SQLException {
        try (Statement statement = driver.createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            if (!row.next() || row.getString(this == POSTGRESQL ? 3 : 1) == null) {
                return null;
            }
            LogPosition position = switch (this) {
                case POSTGRESQL -> LogPosition.ofPostgresql(row.getString(1), row.getLong(2), row.getLong(3));
                case MYSQL -> LogPosition.ofMysql(row.getString(1));
                case MARIADB -> LogPosition.ofMariadb(row.getString(1));
            };
            return position.isEmpty() ? null : position;
        }
    }
}
