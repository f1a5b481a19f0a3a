package io.concordcache.hibernate.database;

import io.concordcache.hibernate.config.DatabaseSettings;
import io.concordcache.hibernate.mapping.Collation;
import io.concordcache.hibernate.mapping.ColumnType;
import io.concordcache.hibernate.mapping.SqlNames;
import jakarta.persistence.ForeignKey;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.hibernate.tool.schema.Action;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads JDBC metadata, with calls for each table. It tells nothing about the source of triggers or about row-level security. */
final class JdbcCatalog implements Catalog {
    private static final Logger LOG = LoggerFactory.getLogger(JdbcCatalog.class);

    /** The position of {@code IS_GENERATEDCOLUMN}, which old drivers lack. */
    private static final int IS_GENERATED = 24;

    private static final Set<Integer> TEXT =
            Set.of(Types.CHAR, Types.NCHAR, Types.VARCHAR, Types.NVARCHAR, Types.LONGVARCHAR, Types.LONGNVARCHAR);

    /** On PostgreSQL, a refused select would abort the application's transaction. */
    private static final String UNREADABLE =
            "select relname from pg_catalog.pg_class where relkind in ('r', 'p', 'v', 'm', 'f') group by relname"
                    + " having not bool_or(has_schema_privilege(relnamespace, 'usage'))"
                    + " or bool_or(has_schema_privilege(relnamespace, 'usage') and (not has_table_privilege(oid, 'select') or relrowsecurity))";

    /** By product. Each selects the schema and the name of the foreign keys that may not hold for all rows. */
    private static final Map<String, String> UNENFORCED = Map.of(
            "H2",
            "select CONSTRAINT_SCHEMA, CONSTRAINT_NAME from INFORMATION_SCHEMA.TABLE_CONSTRAINTS where ENFORCED = 'NO'",
            "Oracle",
            "select owner, constraint_name from all_constraints where constraint_type = 'R' and (status <> 'ENABLED' or validated <> 'VALIDATED')",
            "Microsoft SQL Server",
            "select schema_name(schema_id), name from sys.foreign_keys where is_disabled = 1 or is_not_trusted = 1");

    /** A domain may have the clause too, or inherit it. */
    private static final String SET_ON_UPDATE_IN_H2 = """
            select TABLE_NAME, COLUMN_NAME from INFORMATION_SCHEMA.COLUMNS where COLUMN_ON_UPDATE is not null
              or (DOMAIN_NAME is not null and exists (select 1 from INFORMATION_SCHEMA.DOMAINS where DOMAIN_ON_UPDATE is not null))""";

    private static final String COLLATION_OF_H2 =
            "select 1 from INFORMATION_SCHEMA.SETTINGS where SETTING_NAME = 'COLLATION' and SETTING_VALUE <> 'OFF'";

    /** A view has the collations of its tables. */
    private static final String COLLATION_IN_SQLITE = """
            select 1 from sqlite_master where type in ('table', 'view') and sql like '%collate%'
              and (name = ? collate nocase or exists (select 1 from sqlite_master where type = 'view' and name = ? collate nocase))""";

    private static final String DERBY_IGNORES_CASE = "select 1 from (values 1) one where 'a' = 'A'";

    private static final String COLLATION_IN_ORACLE = """
            select 1 from dual where 'a' = 'A' or exists (
              select 1 from all_tab_columns where table_name in (?, upper(?)) and collation not in ('USING_NLS_COMP', 'BINARY'))""";

    private final Connection connection;
    private final DatabaseMetaData database;
    private final DatabaseSettings.Handling hiddenTriggers;
    private final Map<@Nullable String, Set<String>> namesByCatalog = new HashMap<>();
    private @Nullable Set<String> unenforced;

    JdbcCatalog(Connection connection) throws SQLException {
        this(connection, DatabaseSettings.Handling.RESPECT);
    }

    JdbcCatalog(Connection connection, DatabaseSettings.Handling hiddenTriggers) throws SQLException {
        this.hiddenTriggers = hiddenTriggers;
        this.connection = connection;
        database = connection.getMetaData();
    }

    @Override
    public void describe(Map<TableName, TableDescription> tables) throws SQLException {
        Set<ColumnType.Trait> traits = new HashSet<>();
        if (database.getDatabaseProductName().equals("H2")) {
            traits.add(ColumnType.Trait.TELLS_ASCII_APART);
            Connections.forEachRow(connection, COLLATION_OF_H2, List.of(), _ -> traits.clear());
            Connections.forEachRow(connection, SET_ON_UPDATE_IN_H2, List.of(), row -> {
                for (Map.Entry<TableName, TableDescription> each : tables.entrySet()) {
                    if (each.getKey().name().equalsIgnoreCase(row.getString(1))) {
                        each.getValue().updated.add(SqlNames.normalize(row.getString(2)));
                    }
                }
            });
        }
        for (Map.Entry<TableName, TableDescription> each : tables.entrySet()) {
            if (each.getValue().needsColumns) {
                readColumns(each.getKey(), each.getValue(), Set.copyOf(traits));
                readIndexes(each.getKey(), each.getValue());
            } else {
                each.getValue().exists |= exists(each.getKey());
            }
        }
        if (database.getDatabaseProductName().equals("PostgreSQL")) {
            Set<String> unreadable = new HashSet<>();
            Connections.forEachRow(connection, UNREADABLE, List.of(), row -> unreadable.add(row.getString(1)));
            tables.forEach((name, table) -> table.isUnreadable |= unreadable.contains(name.name()));
        }
    }

    /** Searches all schemas. */
    private boolean exists(TableName table) throws SQLException {
        Set<String> names = namesByCatalog.get(table.catalog());
        if (names == null) {
            names = new HashSet<>();
            try (ResultSet found = database.getTables(table.catalog(), null, "%", null)) {
                while (found.next()) {
                    names.add(SqlNames.normalize(found.getString("TABLE_NAME")));
                }
            }
            namesByCatalog.put(table.catalog(), names);
        }
        return names.contains(SqlNames.normalize(table.name()));
    }

    /** Returns the loosest collation that the table's text may have, or null if none is known. */
    private @Nullable Collation collationOf(TableName table) throws SQLException {
        List<String> names = List.of(table.name(), table.name());
        return switch (database.getDatabaseProductName()) {
            case "H2" -> hasRow(COLLATION_OF_H2, List.of()) ? Collation.LOOSE : null;
            case "SQLite" -> hasRow(COLLATION_IN_SQLITE, names) ? Collation.LOOSE : null;
            // Each collation of Derby ignores trailing spaces.
            case "Apache Derby" -> hasRow(DERBY_IGNORES_CASE, List.of()) ? Collation.LOOSE : Collation.NORMALIZED;
            case "Oracle" -> hasRow(COLLATION_IN_ORACLE, names) ? Collation.LOOSE : null;
            default -> null;
        };
    }

    /** Returns true if the database refuses the select. */
    private boolean hasRow(String sql, List<String> parameters) {
        List<Boolean> rows = new ArrayList<>();
        try {
            Connections.forEachRow(connection, sql, parameters, _ -> rows.add(true));
            return !rows.isEmpty();
        } catch (SQLException e) {
            LOG.debug("Cannot read the collations", e);
            return true;
        }
    }

    private void readColumns(TableName name, TableDescription table, Set<ColumnType.Trait> traits) throws SQLException {
        Collation ofText = collationOf(name);
        try (ResultSet found = database.getColumns(name.catalog(), name.schema(), name.name(), "%")) {
            while (found.next()) {
                if (!found.getString("TABLE_NAME").equalsIgnoreCase(name.name())) {
                    continue; // an underscore in the pattern matches any character
                }
                table.exists = true;
                String column = SqlNames.normalize(found.getString("COLUMN_NAME"));
                int code = found.getInt("DATA_TYPE");
                Collation collation = "VARCHAR_IGNORECASE".equals(found.getString("TYPE_NAME"))
                        ? Collation.LOOSE
                        : TEXT.contains(code) ? ofText : null;
                table.addColumn(
                        column,
                        new ColumnType(
                                code, found.getInt("COLUMN_SIZE"), found.getInt("DECIMAL_DIGITS"), collation, traits));
                boolean hasDefault = !Objects.toString(found.getString("COLUMN_DEF"), "null")
                        .strip()
                        .equalsIgnoreCase("null");
                if (hasDefault) {
                    table.defaulted.add(column);
                }
                // MySQL also calls a column with a default expression generated.
                if (!(hasDefault && database.getDatabaseProductName().equals("MySQL"))
                        && found.getMetaData().getColumnCount() >= IS_GENERATED
                        && "YES".equals(found.getString(IS_GENERATED))) {
                    table.generated.add(column);
                }
            }
        }
    }

    private void readIndexes(TableName name, TableDescription table) {
        if (!table.exists) {
            return;
        }
        try (ResultSet found = database.getIndexInfo(name.catalog(), name.schema(), name.name(), false, true)) {
            while (found.next()) {
                String index = found.getString("INDEX_NAME");
                if (index != null
                        && Objects.toString(found.getString("FILTER_CONDITION"), "")
                                .isEmpty()) {
                    table.addIndexColumn(
                            String.valueOf(found.getString("TABLE_SCHEM")),
                            index,
                            found.getInt("ORDINAL_POSITION"),
                            found.getString("COLUMN_NAME"));
                }
            }
        } catch (SQLException e) {
            LOG.debug("Cannot read the indexes of {}", name.name(), e); // some drivers refuse that for a view
        }
    }

    @Override
    public WriteCatalogBuilder writes(Set<String> namespaces) throws SQLException {
        return JdbcWrites.read(connection, hiddenTriggers);
    }

    @Override
    public List<Link> foreignKeys(TableName table) throws SQLException {
        List<Link> links = new ArrayList<>();
        boolean isEnforced = !database.getDatabaseProductName().equals("SQLite"); // each connection decides that
        Set<String> exceptions = unenforced();
        try (ResultSet keys = database.getImportedKeys(table.catalog(), table.schema(), table.name())) {
            while (keys.next()) {
                TableName parent = new TableName(
                        keys.getString("PKTABLE_CAT"), keys.getString("PKTABLE_SCHEM"), keys.getString("PKTABLE_NAME"));
                String name = Objects.toString(keys.getString("FK_NAME"), "");
                ForeignKey key = new ForeignKey(
                        name.isEmpty() ? "" : keys.getString("FKTABLE_SCHEM") + "." + name,
                        parent,
                        action(keys, "UPDATE_RULE"),
                        action(keys, "DELETE_RULE"));
                links.add(new Link(
                        key,
                        keys.getString("FKCOLUMN_NAME"),
                        keys.getString("PKCOLUMN_NAME"),
                        isEnforced && !exceptions.contains(key.name())
                                ? String.valueOf(keys.getString("FKTABLE_SCHEM"))
                                : null));
            }
        }
        return links;
    }

    private Set<String> unenforced() throws SQLException {
        if (unenforced == null) {
            Set<String> names = new HashSet<>();
            if (UNENFORCED.get(database.getDatabaseProductName()) instanceof String sql) {
                try {
                    Connections.forEachRow(
                            connection, sql, List.of(), row -> names.add(row.getString(1) + "." + row.getString(2)));
                } catch (SQLException e) {
                    LOG.debug("Cannot read which foreign keys are enforced", e);
                }
            }
            unenforced = names;
        }
        return unenforced;
    }

    private static Action action(ResultSet key, String column) throws SQLException {
        int rule = key.getInt(column);
        if (key.wasNull()) {
            return Action.NONE; // Oracle has no update rules
        }
        return switch (rule) {
            case DatabaseMetaData.importedKeyCascade -> Action.CASCADE;
            case DatabaseMetaData.importedKeySetNull -> Action.SET_NULL;
            case DatabaseMetaData.importedKeySetDefault -> Action.SET_DEFAULT;
            default -> Action.NONE;
        };
    }
}
