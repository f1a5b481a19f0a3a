package io.concordcache.hibernate.database;

import io.concordcache.hibernate.config.DatabaseSettings;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.sql.SqlSyntax;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.mapping.ForeignKey;
import org.hibernate.tool.schema.Action;
import org.jspecify.annotations.Nullable;

/**
 * Reads the {@code information_schema} of MySQL or MariaDB, with up to eight statements for each database that has mapped tables or cascades into them, and
 * more if a cascade comes from a hidden table. Results are joined here, because MariaDB's views have no indexes.
 */
final class MysqlCatalog implements Catalog {
    private static final int MICRO_DIGITS = 6;

    private static final String TABLES =
            "select table_name, table_type from information_schema.tables where table_schema = ?";
    private static final String COLUMNS = """
            select table_name, column_name, data_type, character_maximum_length, numeric_precision, numeric_scale,
                   datetime_precision, collation_name, is_nullable, column_default, extra
            from information_schema.columns where table_schema = ? and table_name""";

    private static final String INDEXES = """
            select table_name, s.* from information_schema.statistics s
            where index_type <> 'FULLTEXT' and table_schema = ? and table_name""";

    private static final String RULES =
            "select table_name, constraint_name, update_rule, delete_rule from information_schema.referential_constraints where constraint_schema = ?";
    private static final String KEY_COLUMNS = """
            select table_name, constraint_name, referenced_table_schema, referenced_table_name, column_name, referenced_column_name
            from information_schema.key_column_usage where table_schema = ? and referenced_table_name is not null""";

    private static final String INDEXED_COLUMNS =
            "select table_name, column_name from information_schema.statistics where table_schema = ? and column_name is not null";

    private interface TableRowHandler {
        void accept(TableDescription table, ResultSet row) throws SQLException;
    }

    /** @param rules as in a table's definition; null if they are hidden */
    private record KeyPart(
            String key,
            TableName parent,
            String column,
            String referenced,
            @Nullable String rules) {}

    private final Connection connection;
    private final DatabaseSettings.Handling hiddenTriggers;
    private final int timeDigits;
    private final Map<TableName, List<String>> databasesOfTables = new HashMap<>();
    private final Map<String, Map<String, List<KeyPart>>> keysByDatabase = new HashMap<>();
    private final Map<String, Map<String, String>> tablesByDatabase = new HashMap<>();

    private final MysqlGrants grants = new MysqlGrants();

    private @Nullable String current;
    private boolean ignoresCase;
    private boolean isMariadb;

    MysqlCatalog(Connection connection, DatabaseSettings.Handling hiddenTriggers) throws SQLException {
        this.hiddenTriggers = hiddenTriggers;
        this.connection = connection;
        DatabaseMetaData driver = connection.getMetaData();
        // MySQL's driver takes MariaDB 10 for MySQL 5.5.
        timeDigits = driver.getDatabaseProductVersion().startsWith("5.5.")
                        || String.valueOf(driver.getURL()).matches("(?i).*sendFractionalSeconds\\w*=false.*")
                ? 0
                : MICRO_DIGITS;
    }

    @Override
    public void describe(Map<TableName, TableDescription> tables) throws SQLException {
        Connections.forEachRow(connection, "select database(), @@lower_case_table_names, version()", List.of(), row -> {
            current = row.getString(1);
            ignoresCase = row.getInt(2) != 0;
            isMariadb = row.getString(3).contains("MariaDB");
        });

        if (!isMariadb) { // which shows triggers to all who can fire them
            Connections.forEachRow(connection, "show grants", List.of(), row -> grants.add(row.getString(1)));
        }
        List<String> defaults = defaultDatabases();
        Map<String, Map<String, TableDescription>> byDatabase = new HashMap<>();
        tables.forEach((name, table) -> {
            String catalog = name.catalog();
            // A driver that calls databases schemas reports no catalog, or this one.
            List<String> databases =
                    catalog == null || catalog.isEmpty() || catalog.equals("def") ? defaults : List.of(catalog);
            databasesOfTables.put(name, databases);
            databases.forEach(each ->
                    byDatabase.computeIfAbsent(each, first -> new HashMap<>()).put(fold(name.name()), table));
        });
        for (Map.Entry<String, Map<String, TableDescription>> each : byDatabase.entrySet()) {
            describeDatabase(each.getKey(), each.getValue());
        }
    }

    /** Without a current database, each tenant may select its own. */
    private List<String> defaultDatabases() throws SQLException {
        if (current != null) {
            return List.of(current);
        }
        List<String> all = new ArrayList<>();
        Connections.forEachRow(
                connection,
                "select schema_name from information_schema.schemata",
                List.of(),
                row -> all.add(row.getString(1)));
        all.removeAll(MysqlWrites.SYSTEM_DATABASES);
        return all;
    }

    private void describeDatabase(String database, Map<String, TableDescription> tables) throws SQLException {
        tablesIn(database).forEach((name, type) -> {
            if (tables.get(name) instanceof TableDescription table) {
                table.exists = true;
                if (type.equals("VIEW")) {
                    table.addUnknownTriggers();
                }
            }
        });
        tables.values().removeIf(table -> !table.exists || !table.needsColumns);
        query(COLUMNS, database, tables, this::addColumn);
        query(INDEXES, database, tables, MysqlCatalog::addIndexColumn);
    }

    /** @param sql selects the table's name first, and ends with that column */
    private void query(String sql, String database, Map<String, TableDescription> tables, TableRowHandler handler)
            throws SQLException {
        if (tables.isEmpty()) {
            return;
        }
        List<String> parameters =
                Stream.concat(Stream.of(database), tables.keySet().stream()).toList();
        Connections.forEachRow(connection, sql + " in (?" + ",?".repeat(tables.size() - 1) + ")", parameters, row -> {
            TableDescription table = tables.get(fold(row.getString(1)));
            if (table != null) {
                handler.accept(table, row);
            }
        });
    }

    /** Only newer servers have a column for an index that the optimizer must not use, each under its own name. */
    private static void addIndexColumn(TableDescription table, ResultSet row) throws SQLException {
        ResultSetMetaData columns = row.getMetaData();
        for (int i = 1; i <= columns.getColumnCount(); i++) {
            String flag = columns.getColumnLabel(i) + "=" + row.getString(i);
            if (flag.equalsIgnoreCase("is_visible=no") || flag.equalsIgnoreCase("ignored=yes")) {
                return;
            }
        }
        table.addIndexColumn(
                row.getString("table_schema"),
                row.getString("index_name"),
                row.getInt("seq_in_index"),
                row.getString("column_name"));
    }

    private void addColumn(TableDescription table, ResultSet row) throws SQLException {
        String column = SqlNames.normalize(row.getString("column_name"));
        table.addColumn(column, MysqlTypes.of(row, timeDigits));
        if (!Objects.toString(row.getString("column_default"), "null").equalsIgnoreCase("null")) {
            table.defaulted.add(column);
        }
        String extra = Objects.toString(row.getString("extra"), "").toLowerCase(Locale.ROOT);
        if (extra.contains(" generated")) {
            table.generated.add(column);
        }
        if (extra.contains("on update")) {
            table.updated.add(column);
        }
    }

    @Override
    public WriteCatalogBuilder writes(Set<String> namespaces) throws SQLException {
        Set<String> databases = new HashSet<>(namespaces);
        databasesOfTables.values().forEach(databases::addAll);
        Stream.ofNullable(current).forEach(databases::add);
        WriteCatalogBuilder found = new WriteCatalogBuilder(SqlSyntax.MYSQL, hiddenTriggers);
        databases.forEach(found::addOwnSchema);
        Stream.ofNullable(current).forEach(found.reads()::addToPath);
        MysqlWrites.read(
                connection,
                databases,
                (database, table) -> !isMariadb && !grants.showsTriggers(fold(database), fold(table)),
                found);
        return found;
    }

    @Override
    public List<Link> foreignKeys(TableName table) throws SQLException {
        List<Link> links = new ArrayList<>();
        for (String database : databasesOfTables.getOrDefault(table, List.of(String.valueOf(table.catalog())))) {
            List<KeyPart> parts = keysIn(database).getOrDefault(fold(table.name()), List.of());
            List<String> definition = parts.stream().anyMatch(part -> part.rules == null)
                    ? definition(database, table.name())
                    : List.of();
            for (KeyPart part : parts) {
                String rules = part.rules != null
                        ? part.rules
                        : definition.stream()
                                .filter(line -> line.contains("CONSTRAINT " + part.key + " FOREIGN KEY"))
                                .collect(Collectors.joining());
                ForeignKey key = new ForeignKey(
                        database + "." + part.key, part.parent, action(rules, "UPDATE"), action(rules, "DELETE"));
                links.add(new Link(key, part.column, part.referenced, database));
            }
        }
        return links;
    }

    /** A table on which the user has no privilege is not listed. A foreign key can refer only to indexed columns. */
    @Override
    public Map<String, Set<String>> possibleParents(TableName table) throws SQLException {
        Map<String, Set<String>> parents = new HashMap<>();
        if (!tablesIn(table.qualifier()).containsKey(fold(table.name()))) {
            Set<String> databases = new HashSet<>(Set.of(table.qualifier()));
            databasesOfTables.values().forEach(databases::addAll);
            for (String database : databases) {
                Connections.forEachRow(
                        connection,
                        INDEXED_COLUMNS,
                        List.of(database),
                        row -> parents.computeIfAbsent(SqlNames.normalize(row.getString(1)), _ -> new HashSet<>())
                                .add(SqlNames.normalize(row.getString(2))));
            }
        }
        return parents;
    }

    /** Returns the type of each table. */
    private Map<String, String> tablesIn(String database) throws SQLException {
        Map<String, String> known = tablesByDatabase.get(database);
        if (known != null) {
            return known;
        }
        Map<String, String> types = new HashMap<>();
        Connections.forEachRow(
                connection, TABLES, List.of(database), row -> types.put(fold(row.getString(1)), row.getString(2)));
        tablesByDatabase.put(database, types);
        return types;
    }

    private Map<String, List<KeyPart>> keysIn(String database) throws SQLException {
        Map<String, List<KeyPart>> known = keysByDatabase.get(database);
        if (known != null) {
            return known;
        }
        Map<List<String>, String> rules = new HashMap<>();
        Connections.forEachRow(
                connection,
                RULES,
                List.of(database),
                row -> rules.put(
                        List.of(row.getString(1), row.getString(2)),
                        "ON UPDATE " + row.getString(3) + " ON DELETE " + row.getString(4)));
        Map<String, List<KeyPart>> keys = new HashMap<>();
        Connections.forEachRow(connection, KEY_COLUMNS, List.of(database), row -> {
            TableName parent = new TableName(row.getString(3), null, row.getString(4));
            String ofKey = rules.get(List.of(row.getString(1), row.getString(2)));
            keys.computeIfAbsent(fold(row.getString(1)), first -> new ArrayList<>())
                    .add(new KeyPart(row.getString(2), parent, row.getString(5), row.getString(6), ofKey));
        });
        keysByDatabase.put(database, keys);
        return keys;
    }

    /** Returns the lines without quotes. MariaDB shows the rules nowhere else, unless the user may write to the whole database. */
    private List<String> definition(String database, String table) throws SQLException {
        List<String> lines = new ArrayList<>();
        String sql = "show create table `" + database.replace("`", "``") + "`.`" + table.replace("`", "``") + "`";
        Connections.forEachRow(
                connection,
                sql,
                List.of(),
                row -> row.getString(2).replaceAll("[`\"]", "").lines().forEach(lines::add));
        return lines;
    }

    private static Action action(String rules, String event) {
        return Stream.of(Action.values())
                .filter(action ->
                        rules.contains("ON " + event + " " + action.name().replace('_', ' ')))
                .findFirst()
                .orElse(Action.NONE);
    }

    private String fold(String name) {
        return ignoresCase ? name.toLowerCase(Locale.ROOT) : name;
    }
}
