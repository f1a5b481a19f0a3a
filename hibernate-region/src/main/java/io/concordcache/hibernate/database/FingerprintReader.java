package io.concordcache.hibernate.database;

import io.concordcache.raft.jdbc.DriverConnections;
import io.concordcache.raft.jdbc.StatementFailures;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the {@link Fingerprint} of a database with the rights of an ordinary user. A part that the database refuses is left out. */
public enum FingerprintReader {
    /** Crash recovery keeps the postmaster, but resets the statistics. Before version 15, reading those waits for a collector. */
    POSTGRESQL(
            """
            select concat_ws('/', extract(epoch from pg_catalog.pg_postmaster_start_time()),
              (select extract(epoch from stats_reset) from pg_catalog.pg_stat_archiver
                where current_setting('server_version_num')::int >= 150000))
            where not pg_catalog.pg_is_in_recovery()""",
            """
            select format('%I.%I', n.nspname, c.relname), a.attname
            from pg_catalog.pg_attribute a
            join pg_catalog.pg_class c on c.oid = a.attrelid
            join pg_catalog.pg_namespace n on n.oid = c.relnamespace
            where a.attname in ('installed_rank', 'orderexecuted') and c.relkind = 'r' and c.relpersistence <> 't'
              and has_schema_privilege(n.oid, 'usage') and has_table_privilege(c.oid, 'select')
            order by pg_catalog.pg_table_is_visible(c.oid) desc, 1""",
            // A restore changes the oid. The xmin of a column changes with any ALTER of it, but not with TRUNCATE or
            // VACUUM.
            List.of("""
                    with n as (select oid from pg_catalog.pg_namespace where nspname !~ '^pg_' and nspname <> 'information_schema'),
                    c as (select oid, relname::text as name, relnamespace, relrowsecurity, relforcerowsecurity, relowner, relacl
                      from pg_catalog.pg_class where relkind in ('r', 'p', 'v', 'm', 'f') and relnamespace in (select oid from n))
                    select name, sum(hashtext(part)) from (
                      select name, concat_ws(',', oid, relnamespace, relrowsecurity, relforcerowsecurity, relowner, relacl) as part from c
                      union all select name, concat_ws(',', attrelid, attnum, a.xmin)
                        from pg_catalog.pg_attribute a join c on c.oid = attrelid where attnum > 0
                      union all select name, inhrelid::text from pg_catalog.pg_inherits join c on c.oid = inhparent
                      union all select name, concat_ws(',', p.oid, p.xmin) from pg_catalog.pg_policy p join c on c.oid = polrelid
                      union all select case when confdeltype in ('a', 'r') and confupdtype in ('a', 'r') then name else '*' || name end,
                          concat_ws(',', k.oid, convalidated)
                        from pg_catalog.pg_constraint k join c on c.oid = conrelid where contype = 'f'
                      union all select '*' || name, concat_ws(',', tgname, tgfoid, tgtype, tgenabled, tgattr, tgargs, tgqual)
                        from pg_catalog.pg_trigger join c on c.oid = tgrelid where not tgisinternal or tgenabled <> 'O'
                      union all select '*' || name, concat_ws(',', r.oid, r.xmin) from pg_catalog.pg_rewrite r join c on c.oid = ev_class
                      union all select '*', concat_ws(',', objid, refobjid) from pg_catalog.pg_depend
                        where classid in ('pg_catalog.pg_constraint'::regclass, 'pg_catalog.pg_attrdef'::regclass, 'pg_catalog.pg_policy'::regclass,
                            'pg_catalog.pg_cast'::regclass, 'pg_catalog.pg_operator'::regclass, 'pg_catalog.pg_type'::regclass)
                          and refclassid in ('pg_catalog.pg_proc'::regclass, 'pg_catalog.pg_operator'::regclass)
                      union all select '*', concat_ws(',', oid, proname, provolatile, prosecdef, proconfig,
                          case when prosrc = '' then xmin::text else prosrc end)
                        from pg_catalog.pg_proc where pronamespace in (select oid from n)
                      union all select '', concat_ws(',', oid, nspacl) from pg_catalog.pg_namespace where oid in (select oid from n) and nspacl is not null
                      union all select '', concat_ws(',', oid, rolsuper, rolbypassrls) from pg_catalog.pg_roles where pg_has_role(session_user, oid, 'member')
                    ) parts group by name""")),

    /** The high bits of {@code uuid_short} are the server's id and start time. Unlike the uptime, it reads no table, and so begins no transaction. */
    MYSQL(
            "select concat(@@server_id, '/', @@hostname, '/', @@port, '/', uuid_short() >> 24) from dual"
                    + " where @@read_only in ('0', 'OFF') and @@innodb_read_only in ('0', 'OFF')",
            """
            select concat('`', replace(table_name, '`', '``'), '`'), lower(column_name) from information_schema.columns
            where table_schema = database() and lower(column_name) in ('installed_rank', 'orderexecuted') order by 1""",
            List.of(
                    "select table_name, crc32(concat_ws(',', table_type, engine, create_time))"
                            + " from information_schema.tables where table_schema = database() and table_type <> 'TEMPORARY'",
                    "select table_name, sum(crc32(concat_ws(',', column_name, column_type, is_nullable, collation_name, extra)))"
                            + " from information_schema.columns where table_schema = database() group by table_name",
                    "select concat(if(delete_rule in ('RESTRICT', 'NO ACTION') and update_rule in ('RESTRICT', 'NO ACTION'), '', '*'), table_name),"
                            + " crc32(concat_ws(',', constraint_name, referenced_table_name, delete_rule, update_rule))"
                            + " from information_schema.referential_constraints where constraint_schema = database()",
                    "select concat('*', event_object_table), crc32(concat_ws(',', trigger_name, created, action_statement))"
                            + " from information_schema.triggers where event_object_schema = database()",
                    "select concat('*', table_name), crc32(view_definition) from information_schema.views where table_schema = database()",
                    "select '*', crc32(concat_ws(',', routine_name, last_altered, routine_definition))"
                            + " from information_schema.routines where routine_schema = database()"));

    private static final Logger LOG = LoggerFactory.getLogger(FingerprintReader.class);
    private static final int TIMEOUT_SECONDS = 10;

    /** Each tenant's schema may have its own. */
    private static final int MAX_HISTORY_TABLES = 16;

    private final String primarySql;

    /** Finds Flyway's and Liquibase's tables by a column, because their names can be configured. */
    private final String historySql;

    @SuppressWarnings("ImmutableEnumChecker") // List.of
    private final List<String> catalogSql;

    FingerprintReader(String primarySql, String historySql, List<String> catalogSql) {
        this.primarySql = primarySql;
        this.historySql = historySql;
        this.catalogSql = catalogSql;
    }

    /** Returns null for a database that has no fingerprint. */
    static @Nullable FingerprintReader of(Connection connection) throws SQLException {
        return switch (String.valueOf(connection.getMetaData().getDatabaseProductName())) {
            case "PostgreSQL" -> POSTGRESQL;
            case "MySQL", "MariaDB" -> MYSQL;
            default -> null;
        };
    }

    /** Reads all parts. May roll back the connection's transaction. */
    public Fingerprint read(Connection connection) throws SQLException {
        String primary = primary(connection);
        Map<String, Long> sums = new HashMap<>();
        for (String sql : catalogSql) {
            query(connection, sql, row -> sums.merge(row.getString(1), row.getLong(2), Long::sum));
        }
        List<String> counts = new ArrayList<>();
        query(connection, historySql, row -> {
            counts.add("select count(*), max(" + row.getString(2) + ") from " + row.getString(1));
        });
        for (String sql : counts.subList(0, Math.min(counts.size(), MAX_HISTORY_TABLES))) {
            query(connection, sql, row -> {
                long hash = Objects.hash(sql, row.getLong(1) + "," + row.getString(2));
                sums.merge(Fingerprint.ANY_TABLE, hash, Long::sum);
            });
        }
        return new Fingerprint(primary, sums);
    }

    /** Returns {@link Fingerprint#primary}. May roll back the connection's transaction. */
    public @Nullable String primary(Connection connection) throws SQLException {
        List<String> found = new ArrayList<>();
        // After a refusal, the driver may have reached another server, which has not been asked yet.
        for (int attempt = 0; attempt < 2 && found.isEmpty(); attempt++) {
            query(connection, primarySql, row -> found.add(row.getString(1)));
        }
        return found.isEmpty() ? null : found.getFirst();
    }

    /** Returns whether {@link #primaryBeforeUse} would leave the transaction of a driver's connection as it is. Sends nothing. */
    public boolean canAskBeforeUse(Connection driver) throws SQLException {
        return this == MYSQL || driver.getAutoCommit() || DriverConnections.isIdle(driver);
    }

    /** Returns {@link Fingerprint#primary} on a driver's connection that the application has borrowed. */
    public @Nullable String primaryBeforeUse(Connection driver) throws SQLException {
        return primaryBeforeUse(driver, null);
    }

    /** The same, but a primary also evaluates an expression in that select. */
    public @Nullable String primaryBeforeUse(Connection driver, @Nullable String effect) throws SQLException {
        String sql = effect == null ? primarySql : "select " + effect + "," + primarySql.substring("select".length());
        boolean wouldBegin = this == POSTGRESQL && !driver.getAutoCommit();
        if (wouldBegin) {
            driver.setAutoCommit(true);
        }
        try (Statement statement = driver.createStatement()) {
            statement.setQueryTimeout(TIMEOUT_SECONDS);
            try (ResultSet row = statement.executeQuery(sql)) {
                return row.next() ? row.getString(effect == null ? 1 : 2) : null;
            }
        } finally {
            if (wouldBegin) {
                driver.setAutoCommit(false);
            }
        }
    }

    /** Ignores a refusal, which rolls back the connection's transaction. */
    static void query(Connection connection, String sql, Connections.RowHandler handler) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.setQueryTimeout(TIMEOUT_SECONDS);
            try (ResultSet rows = statement.executeQuery(sql)) {
                while (rows.next()) {
                    handler.accept(rows);
                }
            }
        } catch (SQLException e) {
            // A driver that fails over reports the other server's refusal of the login as the statement's error.
            if (StatementFailures.isTransient(e) || !connection.isValid(TIMEOUT_SECONDS)) {
                throw e;
            }
            LOG.debug("The database has refused a part of its fingerprint", e);
            if (!connection.getAutoCommit()) {
                connection.rollback();
            }
        }
    }
}
