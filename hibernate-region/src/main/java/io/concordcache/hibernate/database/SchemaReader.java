package io.concordcache.hibernate.database;

import io.concordcache.hibernate.compat.statement.MutationType;
import io.concordcache.hibernate.mapping.CacheMapping;
import io.concordcache.hibernate.mapping.Cascade;
import io.concordcache.hibernate.mapping.ColumnType;
import io.concordcache.hibernate.mapping.SqlInputs;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.mapping.TableChange;
import io.concordcache.hibernate.mapping.View;
import io.concordcache.hibernate.sql.SqlWrite;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.hibernate.boot.model.naming.Identifier;
import org.hibernate.boot.model.relational.QualifiedTableName;
import org.jspecify.annotations.Nullable;

/** Reads the schema from a catalog, because one from migration scripts may differ from the mapping. Serves one reading. */
final class SchemaReader {
    private final Connection connection;
    private final DatabaseMetaData database;
    private final Catalog catalog;
    private final CacheMapping mapping;
    private final boolean hasTenants;
    private final Map<TableName, List<Catalog.Link>> foreignKeys = new HashMap<>();
    private final Set<String> furtherSchemas = new HashSet<>();
    private final Set<Cascade> cascades = new LinkedHashSet<>();

    SchemaReader(Connection connection, Catalog catalog, CacheMapping mapping, boolean hasTenants) throws SQLException {
        this.hasTenants = hasTenants;
        this.connection = connection;
        this.catalog = catalog;
        this.mapping = mapping;
        database = connection.getMetaData();
    }

    /** Also reads what the writes to these schemas cause. */
    SchemaReader including(Set<String> schemas) {
        furtherSchemas.addAll(schemas);
        return this;
    }

    /** Adds what the database reports about some of the unknown tables. */
    DatabaseSchema read(DatabaseSchema known, Set<String> wanted) throws SQLException {
        String current = connection.getCatalog();
        Map<String, TableDescription> byName = new HashMap<>();
        Map<TableName, TableDescription> tables = new LinkedHashMap<>();
        for (QualifiedTableName mapped : mapping.tables()) {
            String name = SqlNames.normalize(mapped.getTableName().getText());
            if (wanted.contains(name)) {
                // An unqualified table may be in any schema of the search path, or in that of each tenant.
                TableName stored = new TableName(
                        mapped.getCatalogName() == null ? current : storedName(mapped.getCatalogName()),
                        mapped.getSchemaName() == null ? null : storedName(mapped.getSchemaName()),
                        storedName(mapped.getTableName()));
                boolean needsColumns = mapping.table(name).isPhysical() && mapping.needsColumns(name);
                tables.put(stored, byName.computeIfAbsent(name, first -> new TableDescription(needsColumns)));
            }
        }
        catalog.describe(tables);
        tables.values().removeIf(table -> !table.exists);
        byName.values().removeIf(table -> !table.exists);
        for (Map.Entry<TableName, TableDescription> table : tables.entrySet()) {
            readCascadesInto(table.getKey());
            for (Catalog.Link link : foreignKeys.getOrDefault(table.getKey(), List.of())) {
                if (link.validIn() instanceof String schema) {
                    table.getValue()
                            .addForeignKey(
                                    schema, link.column(), link.key().parent().name());
                }
            }
        }
        return merge(known, byName);
    }

    private WriteCatalogBuilder readWrites(@Nullable WriteCatalog known) throws SQLException {
        Set<String> namespaces = new HashSet<>(known == null ? Set.of() : known.ownSchemas());
        for (Identifier each : mapping.namespaces()) {
            namespaces.add(storedName(each));
        }
        namespaces.addAll(furtherSchemas);
        mapping.sources()
                .values()
                .forEach(role -> namespaces.addAll(role.fragments().schemas()));
        return catalog.writes(namespaces);
    }

    /** Returns the mapped views. Also finds the schemas of all tables behind them, behind policies and behind the mapping's fragments, and the cascades into those. */
    private Map<String, View> followInputs(WriteCatalogBuilder found, Set<String> unknown) throws SQLException {
        InputWalk.Database reads = new InputWalk.Database(found.reads().build(), mapping, unknown, hasTenants);
        Map<String, View> views = new HashMap<>();
        List<InputWalk> walks = new ArrayList<>();
        for (QualifiedTableName mapped : mapping.allTables()) {
            InputWalk walk = new InputWalk(SqlInputs.ofRelation(SqlInputs.Name.of(mapped.render())), reads);
            if (walk.asView() instanceof View view) {
                views.put(SqlNames.qualified(mapped.render()), view);
                walks.add(walk);
            } else if (!walk.ofPolicies().isEmpty()) {
                walks.add(walk);
            }
        }
        mapping.sources().values().forEach(role -> walks.add(new InputWalk(role.fragments(), reads)));
        for (InputWalk walk : walks) {
            for (ReadCatalog.Relation table : Stream.concat(walk.relations().stream(), walk.relatives().stream())
                    .toList()) {
                found.addOwnSchema(table.schema());
                if (!table.isView()) {
                    readCascadesInto(table.stored());
                }
            }
        }
        return views;
    }

    /** Adds to the cascades those that only fire triggers. */
    private WriteCatalog withTriggeredCascades(WriteCatalogBuilder found) throws SQLException {
        for (TableName table : found.tablesWithTriggers()) {
            readCascadesInto(table);
        }
        return found.build(table -> mapping.table(table).rowKey()).withCascades(Set.copyOf(cascades));
    }

    private DatabaseSchema merge(DatabaseSchema known, Map<String, TableDescription> found) throws SQLException {
        cascades.addAll(known.cascades());
        Map<String, ColumnType> columns = new HashMap<>(known.columns());
        Set<String> unknown = new HashSet<>(known.unknownTables());
        Set<String> defaulted = new HashSet<>(known.defaulted());
        Map<String, Set<String>> computed = new HashMap<>(known.computed());
        Set<String> unreadable = new HashSet<>(known.unreadableTables());
        Map<String, DatabaseSchema.Traits> traits = new HashMap<>(known.traits());
        found.forEach((name, table) -> {
            if (!table.isOutsidePath) {
                unknown.remove(name);
            }
        });
        Set<String> restricted = new HashSet<>(known.restricted());
        restricted.addAll(catalog.restricted());
        WriteCatalogBuilder reread =
                known.writes() == null || !unknown.equals(known.unknownTables()) ? readWrites(known.writes()) : null;
        Map<String, View> views = reread == null ? known.views() : followInputs(reread, unknown);
        List<Cascade> intoMapped = List.copyOf(cascades);
        WriteCatalog writes = reread == null ? Objects.requireNonNull(known.writes()) : withTriggeredCascades(reread);
        found.forEach((name, table) -> {
            if (!mapping.table(name).isPhysical()) {
                return;
            }
            table.addTriggers(
                    writes.assignedBy(name, SqlWrite.Type.INSERT), writes.assignedBy(name, SqlWrite.Type.UPDATE));
            table.columns.forEach((column, type) -> columns.put(name + "." + column, type));
            table.defaulted.forEach(column -> defaulted.add(name + "." + column));
            computed.put(name, table.computed());
            traits.put(name, table.traits(mapping.table(name).rowKey()));
            if (table.isUnreadable) {
                unreadable.add(name);
            } else {
                unreadable.remove(name);
            }
        });
        return new DatabaseSchema(
                intoMapped, columns, unknown, defaulted, computed, unreadable, traits, restricted, views, writes);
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
        if (foreignKeys.containsKey(table)) {
            return;
        }
        List<Catalog.Link> own = catalog.foreignKeys(table);
        foreignKeys.put(table, own);
        String child = SqlNames.normalize(table.name());
        Set<TableName> parents = new LinkedHashSet<>();
        Map<Catalog.ForeignKey, Map<String, String>> links = new LinkedHashMap<>();
        for (Catalog.Link link : own) {
            Catalog.ForeignKey key = link.key();
            String referenced = SqlNames.normalize(link.referenced());
            String column = SqlNames.normalize(link.column());
            if (key.onUpdate() != Catalog.Action.NONE) {
                parents.add(key.parent());
                cascades.add(new Cascade(
                        new TableChange(
                                SqlNames.normalize(key.parent().name()), MutationType.UPDATE, Set.of(referenced)),
                        new TableChange(child, MutationType.UPDATE, Set.of(column)),
                        Map.of()));
            }
            if (key.onDelete() != Catalog.Action.NONE) {
                parents.add(key.parent());
                links.computeIfAbsent(key, first -> new HashMap<>()).put(column, referenced);
            }
        }
        links.forEach((key, link) -> cascades.add(deleteRule(key, child, link)));
        for (TableName parent : parents) {
            if (!foreignKeys.containsKey(parent)) {
                assumeCascadesInto(parent);
                readCascadesInto(parent);
            }
        }
    }

    /** A table whose foreign keys are hidden may have any. */
    private void assumeCascadesInto(TableName table) throws SQLException {
        TableChange delete = new TableChange(SqlNames.normalize(table.name()), MutationType.DELETE, null);
        TableChange update = new TableChange(delete.table(), MutationType.UPDATE, null);
        catalog.possibleParents(table).forEach((parent, columns) -> {
            TableChange cause = new TableChange(parent, MutationType.DELETE, null);
            cascades.add(new Cascade(cause, delete, Map.of()));
            cascades.add(new Cascade(cause, update, Map.of()));
            cascades.add(new Cascade(new TableChange(parent, MutationType.UPDATE, columns), update, Map.of()));
        });
    }

    /** The columns of foreign keys without names cannot be told apart. */
    private static Cascade deleteRule(Catalog.ForeignKey key, String child, Map<String, String> link) {
        boolean isLinked = key.onDelete() != Catalog.Action.SET_DEFAULT
                && (link.size() == 1 || !key.name().isEmpty());
        return new Cascade(
                new TableChange(SqlNames.normalize(key.parent().name()), MutationType.DELETE, null),
                key.onDelete() == Catalog.Action.CASCADE
                        ? new TableChange(child, MutationType.DELETE, null)
                        : new TableChange(child, MutationType.UPDATE, Set.copyOf(link.keySet())),
                isLinked ? link : Map.of());
    }
}
