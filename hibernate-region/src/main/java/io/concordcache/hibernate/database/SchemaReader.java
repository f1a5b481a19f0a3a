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
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.hibernate.boot.model.naming.Identifier;
import org.hibernate.boot.model.relational.QualifiedTableName;
import org.jspecify.annotations.Nullable;

/** Reads foreign key rules and column types from JDBC metadata, because a schema from migration scripts may differ from the mapping. */
final class SchemaReader {
    private record TableName(
            @Nullable String catalog, @Nullable String schema, String name) {}

    private final DatabaseMetaData database;
    private final Set<TableName> visited = new HashSet<>();
    private final Map<@Nullable String, Set<String>> tablesByCatalog = new HashMap<>();
    private final Set<Cascade> cascades = new LinkedHashSet<>();
    private final Map<String, ColumnType> columns = new HashMap<>();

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
        return new DatabaseSchema(List.copyOf(reader.cascades), reader.columns, unknown);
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
        List<TableName> parents = new ArrayList<>();
        try (ResultSet keys = database.getImportedKeys(table.catalog, table.schema, table.name)) {
            while (keys.next()) {
                TableName parent = new TableName(
                        keys.getString("PKTABLE_CAT"), keys.getString("PKTABLE_SCHEM"), keys.getString("PKTABLE_NAME"));
                if (cascades.addAll(
                        cascadesOf(keys, SqlNames.normalize(parent.name), SqlNames.normalize(table.name)))) {
                    parents.add(parent);
                }
            }
        }
        for (TableName parent : parents) {
            readCascadesInto(parent);
        }
    }

    private static List<Cascade> cascadesOf(ResultSet key, String parent, String child) throws SQLException {
        List<Cascade> rules = new ArrayList<>();
        Set<String> referenced = Set.of(SqlNames.normalize(key.getString("PKCOLUMN_NAME")));
        TableChange update =
                new TableChange(child, MutationType.UPDATE, Set.of(SqlNames.normalize(key.getString("FKCOLUMN_NAME"))));
        if (changesTheChild(key.getInt("UPDATE_RULE")) && !key.wasNull()) { // null in Oracle
            rules.add(new Cascade(new TableChange(parent, MutationType.UPDATE, referenced), update));
        }
        int onDelete = key.getInt("DELETE_RULE");
        if (changesTheChild(onDelete)) {
            MutationType type =
                    onDelete == DatabaseMetaData.importedKeyCascade ? MutationType.DELETE : MutationType.UPDATE;
            rules.add(new Cascade(
                    new TableChange(parent, MutationType.DELETE, null), new TableChange(child, type, null)));
        }
        return rules;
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
                columns.merge(
                        SqlNames.normalize(found.getString("TABLE_NAME")) + "."
                                + SqlNames.normalize(found.getString("COLUMN_NAME")),
                        new ColumnType(
                                found.getInt("DATA_TYPE"), found.getInt("COLUMN_SIZE"), found.getInt("DECIMAL_DIGITS")),
                        (one, other) -> one.equals(other) ? one : ColumnType.UNKNOWN);
            }
        }
        return exists;
    }
}
