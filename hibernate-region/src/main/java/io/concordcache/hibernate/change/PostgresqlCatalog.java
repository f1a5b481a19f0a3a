package io.concordcache.hibernate.change;

import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.hibernate.mapping.WatchedTable;
import java.nio.charset.StandardCharsets;
import java.sql.Array;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Compares the installed triggers with those that the mapping needs. Takes no lock on a watched table. Immutable. */
final class PostgresqlCatalog {
    private static final int OLDEST_VERSION = 14;

    /** Ignores white space, which migration tools and editors change. Also lists the volatile routines that are neither built in nor written in C. */
    private static final String SHARED = """
        select concat_ws('/', p.xmin, p.oid, c.relfilenode, (select sum(xmin::text::bigint) from pg_enum)),
          array(select distinct lower(proname::text collate "default") from pg_proc where oid >= 16384 and provolatile = 'v' and probin is null and prorettype <> 'trigger'::regtype)
        from pg_proc p, pg_class c join pg_namespace n on n.oid = c.relnamespace
        where p.oid = to_regproc(?) and c.oid = to_regclass(?) and to_regclass(?) is not null and to_regproc(?) is not null
          and translate(p.prosrc, E' \\t\\r\\n', '') = translate(format(?, n.nspname), E' \\t\\r\\n', '')
        """;

    /**
     * One row for each table and partition, and each of its row triggers. A trigger's {@code xmin} shows that it was disabled for a while, that of a column or view that it was redefined, and the file number that the table was
     * rewritten, replaced or truncated. The type 29 is "after insert, update or delete, for each row", and 32 "after truncate".
     */
    private static final String TRIGGERS = """
        with recursive tree(n, oid, is_root) as (
          select n, to_regclass(name)::oid, true from unnest(?::text[]) with ordinality as watched(name, n)
          union all select n, inhrelid, false from tree join pg_inherits on inhparent = tree.oid)
        select n, is_root, c.relkind, concat_ws('/', c.oid, c.relfilenode, r.xmin, t.xmin,
            (select sum(xmin::text::bigint) from pg_attribute where attrelid = c.oid and attnum > 0),
            (select sum(xmin::text::bigint) from pg_rewrite where ev_class = c.oid)), r.tgargs,
          r.oid is not null and (t.oid is not null or not is_root),
          r.tgenabled = 'A' and (t.tgenabled = 'A' or not is_root),
          r.tgtype = 29 and r.tgqual is null and r.tgattr = '' and r.tgfoid = (select to_regproc(?)::oid) and (t.tgtype = 32 and t.tgfoid = r.tgfoid or not is_root),
          tree.oid, pg_is_in_recovery()
        from tree left join pg_class c on c.oid = tree.oid
          left join pg_trigger r on r.tgrelid = tree.oid and starts_with(r.tgname, ?)
          left join pg_trigger t on t.tgrelid = tree.oid and t.tgname = ?::name
        order by n, is_root desc, tree.oid, r.tgname
        """;

    private record SharedObjects(String version, Set<String> routines) {}

    /** @param kind empty if there is no such relation */
    private record Relation(
            int table,
            boolean isRoot,
            String kind,
            String version,
            List<String> arguments,
            boolean hasTriggers,
            boolean isEnabled,
            boolean isCurrent,
            long id) {
        boolean isTable() {
            return kind.equals("r") || kind.equals("p");
        }
    }

    private final PostgresqlDdl ddl;
    private final String sharedDdl;
    private final List<WatchedTable> tables;

    PostgresqlCatalog(PostgresqlDdl ddl, List<WatchedTable> tables) {
        this.ddl = ddl;
        this.sharedDdl = ddl.createShared();
        this.tables = tables;
    }

    Installation inspect(Connection connection) throws SQLException {
        DatabaseMetaData database = connection.getMetaData();
        if (!database.getDatabaseProductName().equals("PostgreSQL")
                || database.getDatabaseMajorVersion() < OLDEST_VERSION) {
            throw new SQLException(RegionSettings.SQL_CHANGES_NAME + " needs PostgreSQL " + OLDEST_VERSION
                    + " or newer, but the database is " + database.getDatabaseProductName() + " "
                    + database.getDatabaseProductVersion());
        }
        String function = ddl.shared(PostgresqlDdl.RECORD);
        List<SharedObjects> shared = Statements.query(
                connection,
                SHARED,
                row -> new SharedObjects(
                        row.getString(1), Set.of((String[]) row.getArray(2).getArray())),
                function,
                ddl.shared(PostgresqlDdl.CHANGES),
                ddl.shared(PostgresqlDdl.CURSORS),
                ddl.shared(PostgresqlDdl.AWAIT),
                PostgresqlDdl.RECORD_BODY);
        Array names = connection.createArrayOf(
                "text", tables.stream().map(PostgresqlDdl::nameOf).toArray());
        Map<Integer, List<Relation>> trees = Statements.query(
                        connection,
                        TRIGGERS,
                        PostgresqlCatalog::relation,
                        names,
                        function,
                        PostgresqlDdl.ROW_TRIGGER,
                        PostgresqlDdl.TRUNCATE_TRIGGER)
                .stream()
                .collect(Collectors.groupingBy(Relation::table, TreeMap::new, Collectors.toList()));
        String sharedVersion =
                shared.stream().map(SharedObjects::version).toList().toString();
        return new Installation(
                !shared.isEmpty(),
                sharedDdl,
                trees.values().stream().map(tree -> state(tree, sharedVersion)).toList(),
                shared.isEmpty() ? Set.of() : shared.get(0).routines);
    }

    private static Relation relation(ResultSet row) throws SQLException {
        if (row.getBoolean(10)) {
            throw new SQLException("the connection leads to a read replica, but polls need the primary");
        }
        byte[] arguments = row.getBytes(5);
        return new Relation(
                row.getInt(1) - 1,
                row.getBoolean(2),
                Objects.toString(row.getString(3), ""),
                row.getString(4),
                arguments == null ? List.of() : List.of(new String(arguments, StandardCharsets.UTF_8).split("\0", 0)),
                row.getBoolean(6),
                row.getBoolean(7),
                row.getBoolean(8),
                row.getLong(9));
    }

    private Installation.TableState state(List<Relation> tree, String sharedVersion) {
        Relation root = tree.get(0);
        WatchedTable table = tables.get(root.table);
        String version = sharedVersion + tree.stream().map(Relation::version).toList();
        Set<Long> recorded = tree.stream()
                .filter(each -> fault(table, each) == null)
                .map(Relation::id)
                .collect(Collectors.toSet());
        return new Installation.TableState(
                table,
                tree.stream()
                        .filter(each -> !recorded.contains(each.id))
                        .flatMap(each -> Stream.ofNullable(fault(table, each)))
                        .findFirst()
                        .orElse(null),
                () -> root.isTable() || root.kind.isEmpty()
                        ? ddl.createTriggers(
                                table, root.arguments.stream().skip(1).toList())
                        : "",
                Long.toUnsignedString(
                        UUID.nameUUIDFromBytes(version.getBytes(StandardCharsets.UTF_8))
                                .getLeastSignificantBits(),
                        Character.MAX_RADIX),
                tree.stream()
                        .flatMap(each -> each.arguments.stream().limit(1))
                        .filter(name -> !name.equals(table.name()))
                        .collect(Collectors.toSet()));
    }

    private static @Nullable String fault(WatchedTable table, Relation relation) {
        String where = relation.isRoot ? "" : "has a partition or child that ";
        if (relation.kind.isEmpty()) {
            return "does not exist";
        } else if (relation.kind.equals("v")) {
            return table.hasDeclaredSources() ? null : "is a view, whose tables @Synchronize must name";
        } else if (!relation.isTable()) {
            return where + "is a materialized view or a foreign table, which cannot be watched";
        } else if (!relation.hasTriggers) {
            return where + "lacks a trigger";
        } else if (!relation.isEnabled) {
            return where + "has a trigger that is disabled, or not set to ENABLE ALWAYS";
        }
        List<String> arguments = relation.arguments;
        return relation.isCurrent
                        && arguments.indexOf(table.name()) == 0
                        && arguments.subList(1, arguments.size()).containsAll(PostgresqlDdl.keyColumns(table))
                ? null
                : where + "has an outdated trigger";
    }

    /** Runs a script as one transaction, after that of any other node. Gives up early, because startup waits for it. */
    static void apply(Connection connection, String script) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.setEscapeProcessing(false);
            statement.setQueryTimeout(Statements.TIMEOUT_SECONDS);
            statement.execute(
                    "select pg_advisory_xact_lock(hashtext('concord_change')), set_config('lock_timeout', '3s', true);\n"
                            + script);
        }
    }
}
