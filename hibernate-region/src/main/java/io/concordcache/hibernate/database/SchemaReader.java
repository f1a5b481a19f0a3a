package io.concordcache.hibernate.database;

import io.concordcache.hibernate.compat.MutationType;
import io.concordcache.hibernate.mapping.CacheMapping;
import io.concordcache.hibernate.mapping.Cascade;
import io.concordcache.hibernate.mapping.ColumnType;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.mapping.TableChange;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.hibernate.boot.model.naming.Identifier;
import org.hibernate.boot.model.relational.QualifiedTableName;
import org.jspecify.annotations.Nullable;

/** Reads foreign key rules and column types from JDBC metadata, because a schema from migration scripts may differ from the mapping. */
final class SchemaReader {
    /** The position of {@code IS_GENERATEDCOLUMN}, which old drivers lack. */
    private static final int IS_GENERATED = 24;

    /** On PostgreSQL, a refused select would abort the application's transaction. */
    private static final String UNREADABLE =
            "select relname from pg_catalog.pg_class where relkind in ('r', 'p', 'v', 'm', 'f') group by relname"
                    + " having not bool_or(has_schema_privilege(relnamespace, 'usage'))"
                    + " or bool_or(has_schema_privilege(relnamespace, 'usage') and (not has_table_privilege(oid, 'select') or relrowsecurity))";

    private record Constraint(
            @Nullable String schema, @Nullable String name, TableName parent, int onDelete) {}

    private record TableName(
            @Nullable String catalog, @Nullable String schema, String name) {}

    private final DatabaseMetaData database;
    private final Set<TableName> visited = new HashSet<>();
    private final Map<@Nullable String, Set<String>> tablesByCatalog = new HashMap<>();
    private final Set<Cascade> cascades = new LinkedHashSet<>();
    private final Map<String, ColumnType> columns = new HashMap<>();
    private final Set<String> defaulted = new HashSet<>();
    private final Map<String, Set<String>> computed = new HashMap<>();

    private SchemaReader(DatabaseMetaData database) {
        this.database = database;
    }

    /** Adds what the database reports about some of the unknown tables. */
    static DatabaseSchema read(Connection connection, CacheMapping mapping, DatabaseSchema known, Set<String> wanted)
            throws SQLException {
        SchemaReader reader = new SchemaReader(connection.getMetaData());
        String catalog = connection.getCatalog();
        Set<String> unknown = new HashSet<>(known.unknownTables());
        for (QualifiedTableName mapped : mapping.tables()) {
            String name = SqlNames.normalize(mapped.getTableName().getText());
            if (!wanted.contains(name)) {
                continue;
            }
            // An unqualified table may be in any schema of the search path, or in that of each tenant.
            TableName table = new TableName(
                    mapped.getCatalogName() == null ? catalog : reader.storedName(mapped.getCatalogName()),
                    mapped.getSchemaName() == null ? null : reader.storedName(mapped.getSchemaName()),
                    reader.storedName(mapped.getTableName()));
            if (mapping.graph().dependenciesOn(name).isEmpty() ? reader.exists(table) : reader.readColumns(table)) {
                unknown.remove(name);
                reader.readCascadesInto(table);
            }
        }
        reader.cascades.addAll(known.cascades());
        known.columns().forEach(reader.columns::putIfAbsent);
        reader.defaulted.addAll(known.defaulted());
        known.computed().forEach(reader.computed::putIfAbsent);
        return new DatabaseSchema(
                List.copyOf(reader.cascades),
                reader.columns,
                unknown,
                reader.defaulted,
                reader.computed,
                unknown.equals(known.unknownTables()) ? known.unreadableTables() : unreadableTables(connection));
    }

    private static Set<String> unreadableTables(Connection connection) throws SQLException {
        Set<String> names = new HashSet<>();
        if (connection.getMetaData().getDatabaseProductName().equals("PostgreSQL")) {
            try (Statement statement = connection.createStatement();
                    ResultSet found = statement.executeQuery(UNREADABLE)) {
                while (found.next()) {
                    names.add(SqlNames.normalize(found.getString(1)));
                }
            }
        }
        return names;
    }

    private String storedName(Identifier name) throws SQLException {
        if (name.isQuoted()
                ? database.storesUpperCaseQuotedIdentifiers() && database.storesUpperCaseIdentifiers()
                : database.storesUpperCaseIdentifiers()) {
            return name.getText().toUpperCase(Locale.ROOT);
        }
        return (name.isQuoted() ? database.storesLowerCaseQuotedIdentifiers() : database.storesLowerCaseIdentifiers())
                ? name.getText().toLowerCase(Locale.ROOT)
                : name.getText();
    }

    /** Also follows cascades through tables that are not mapped. */
    private void readCascadesInto(TableName table) throws SQLException {
        if (!visited.add(table)) {
            return;
        }
        String child = SqlNames.normalize(table.name);
        Set<TableName> parents = new LinkedHashSet<>();
        Map<Constraint, Map<String, String>> links = new LinkedHashMap<>();
        try (ResultSet keys = database.getImportedKeys(table.catalog, table.schema, table.name)) {
            while (keys.next()) {
                TableName parent = new TableName(
                        keys.getString("PKTABLE_CAT"), keys.getString("PKTABLE_SCHEM"), keys.getString("PKTABLE_NAME"));
                String referenced = SqlNames.normalize(keys.getString("PKCOLUMN_NAME"));
                String column = SqlNames.normalize(keys.getString("FKCOLUMN_NAME"));
                if (changesTheChild(keys.getInt("UPDATE_RULE")) && !keys.wasNull()) { // null in Oracle
                    parents.add(parent);
                    cascades.add(new Cascade(
                            new TableChange(SqlNames.normalize(parent.name), MutationType.UPDATE, Set.of(referenced)),
                            new TableChange(child, MutationType.UPDATE, Set.of(column)),
                            Map.of()));
                }
                int onDelete = keys.getInt("DELETE_RULE");
                if (changesTheChild(onDelete)) {
                    parents.add(parent);
                    links.computeIfAbsent(
                                    new Constraint(
                                            keys.getString("FKTABLE_SCHEM"),
                                            keys.getString("FK_NAME"),
                                            parent,
                                            onDelete),
                                    first -> new HashMap<>())
                            .put(column, referenced);
                }
            }
        }
        links.forEach((key, link) -> cascades.add(deleteRule(key, child, link)));
        for (TableName parent : parents) {
            readCascadesInto(parent);
        }
    }

    /** The columns of foreign keys without names cannot be told apart. */
    private static Cascade deleteRule(Constraint key, String child, Map<String, String> link) {
        boolean isLinked = key.onDelete != DatabaseMetaData.importedKeySetDefault
                && (link.size() == 1 || !Objects.toString(key.name, "").isEmpty());
        return new Cascade(
                new TableChange(SqlNames.normalize(key.parent.name), MutationType.DELETE, null),
                key.onDelete == DatabaseMetaData.importedKeyCascade
                        ? new TableChange(child, MutationType.DELETE, null)
                        : new TableChange(child, MutationType.UPDATE, Set.copyOf(link.keySet())),
                isLinked ? link : Map.of());
    }

    private static boolean changesTheChild(int rule) {
        return rule != DatabaseMetaData.importedKeyNoAction && rule != DatabaseMetaData.importedKeyRestrict;
    }

    private boolean exists(TableName table) throws SQLException {
        Set<String> names = tablesByCatalog.get(table.catalog);
        if (names == null) {
            names = new HashSet<>();
            try (ResultSet found = database.getTables(table.catalog, null, "%", null)) {
                while (found.next()) {
                    names.add(SqlNames.normalize(found.getString("TABLE_NAME")));
                }
            }
            tablesByCatalog.put(table.catalog, names);
        }
        return names.contains(SqlNames.normalize(table.name));
    }

    /** Returns whether the table exists. */
    private boolean readColumns(TableName table) throws SQLException {
        boolean exists = false;
        try (ResultSet found = database.getColumns(table.catalog, table.schema, table.name, "%")) {
            while (found.next()) {
                exists = true;
                String name = SqlNames.normalize(found.getString("TABLE_NAME"));
                String column = SqlNames.normalize(found.getString("COLUMN_NAME"));
                columns.merge(
                        name + "." + column,
                        new ColumnType(
                                found.getInt("DATA_TYPE"), found.getInt("COLUMN_SIZE"), found.getInt("DECIMAL_DIGITS")),
                        (one, other) -> one.equals(other) ? one : ColumnType.UNKNOWN);
                boolean hasDefault = !Objects.toString(found.getString("COLUMN_DEF"), "null")
                        .strip()
                        .equalsIgnoreCase("null");
                if (hasDefault) {
                    defaulted.add(name + "." + column);
                }
                // MySQL also calls a column with a default expression generated.
                if (!(hasDefault && database.getDatabaseProductName().equals("MySQL"))
                        && found.getMetaData().getColumnCount() >= IS_GENERATED
                        && "YES".equals(found.getString(IS_GENERATED))) {
                    computed.computeIfAbsent(name, first -> new HashSet<>()).add(column);
                }
            }
        }
        return exists;
    }
}
