package io.concordcache.hibernate.database;

import io.concordcache.hibernate.mapping.SqlNames;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads what MySQL or MariaDB does in answer to writes and calls, and what its views and functions read, with up to four statements for each database. */
final class MysqlWrites {
    static final List<String> SYSTEM_DATABASES = List.of("information_schema", "performance_schema", "mysql", "sys");

    private static final String TABLES =
            "select table_name, table_type, engine from information_schema.tables where table_schema = ?";
    private static final String VIEWS =
            "select table_name, view_definition from information_schema.views where table_schema = ?";
    private static final String TRIGGERS =
            "select event_object_table, event_manipulation, action_statement, action_timing from information_schema.triggers where event_object_schema = ?";
    private static final String ROUTINES =
            "select routine_name, routine_definition, sql_data_access, sql_mode, is_deterministic, routine_type from information_schema.routines where routine_schema = ?";
    private static final String ALL_FUNCTIONS =
            "select routine_name, routine_definition, sql_data_access, sql_mode, routine_schema from information_schema.routines where routine_type = 'FUNCTION'";

    private static final Pattern TRANSACTIONAL = Pattern.compile("(?i)innodb|rocksdb|tokudb|ndb.*");

    private MysqlWrites() {}

    /**
     * Also reads the databases that the views, triggers and routines of the given ones use, and what the functions of all others write.
     *
     * @param hidesTriggers tests a database and a table
     */
    static void read(
            Connection connection,
            Set<String> databases,
            BiPredicate<String, String> hidesTriggers,
            WriteCatalogBuilder found)
            throws SQLException {
        Set<String> done = new HashSet<>(SYSTEM_DATABASES);
        for (Set<String> due = databases; !due.isEmpty(); ) {
            for (String database : due) {
                if (done.add(SqlNames.normalize(database))) {
                    readDatabase(connection, database, hidesTriggers, found);
                }
            }
            due = new HashSet<>(found.writtenSchemas());
            due.addAll(found.reads().namedSchemas());
            due.removeIf(database -> done.contains(SqlNames.normalize(database)));
        }
        Set<String> known = found.functionNames();
        Connections.forEachRow(connection, ALL_FUNCTIONS, List.of(), row -> {
            if (!done.contains(SqlNames.normalize(row.getString(5)))
                    && !known.contains(SqlNames.normalize(row.getString(1)))) {
                found.addRoutine(row.getString(1), effectsOf(row));
            }
        });
    }

    private static void readDatabase(
            Connection connection,
            String database,
            BiPredicate<String, String> hidesTriggers,
            WriteCatalogBuilder found)
            throws SQLException {
        List<String> name = List.of(database);
        Set<String> views = new HashSet<>();
        Connections.forEachRow(connection, TABLES, name, row -> {
            String table = row.getString(1);
            found.addRelation(new TableName(database, null, table));
            if (row.getString(2).contains("VIEW")) {
                views.add(table);
                return;
            }
            if (hidesTriggers.test(database, table)) {
                found.addHiddenTriggers(table);
            }
            if (!TRANSACTIONAL.matcher(String.valueOf(row.getString(3))).matches()) {
                found.addTrait(table, WriteCatalog.Trait.COMMITS_AT_ONCE);
            }
        });
        if (!views.isEmpty()) {
            Connections.forEachRow(connection, VIEWS, name, row -> {
                views.remove(row.getString(1));
                found.addView(new TableName(database, null, row.getString(1)), row.getString(2));
            });
            views.forEach(hidden -> found.addView(new TableName(database, null, hidden), null));
        }
        Connections.forEachRow(connection, TRIGGERS, name, row -> {
            // A trigger cannot update its own table.
            Trigger.Timing timing =
                    row.getString(4).equals("BEFORE") ? Trigger.Timing.BEFORE_ROW : Trigger.Timing.OTHER;
            found.addTrigger(new Trigger(
                    new TableName(database, null, row.getString(1)),
                    row.getString(2),
                    timing,
                    source(row.getString(3))));
        });
        Connections.forEachRow(connection, ROUTINES, name, row -> {
            String source = sourceOf(row);
            String effects = effectsOf(row);
            if (row.getString(6).equals("PROCEDURE")) {
                found.addRoutine(row.getString(1), effects);
            } else {
                found.addFunction(row.getString(1), effects);
            }
            boolean isImmutable =
                    row.getString(3).equals("NO SQL") && row.getString(5).equals("YES");
            found.reads().addFunction(database, row.getString(1), source == null && isImmutable ? "" : source);
        });
    }

    /** In Oracle's mode, a call needs no keyword, so the source cannot be read. */
    private static @Nullable String sourceOf(ResultSet routine) throws SQLException {
        return String.valueOf(routine.getString(4)).contains("ORACLE") ? null : source(routine.getString(2));
    }

    /** Returns a source that has the routine's writes; null if they are unknown. */
    private static @Nullable String effectsOf(ResultSet routine) throws SQLException {
        String source = sourceOf(routine);
        return source == null && List.of("NO SQL", "READS SQL DATA").contains(routine.getString(3)) ? "" : source;
    }

    private static @Nullable String source(@Nullable String shown) {
        return shown == null || shown.isBlank() ? null : shown;
    }
}
