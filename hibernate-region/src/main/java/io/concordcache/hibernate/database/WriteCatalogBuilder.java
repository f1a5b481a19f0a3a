package io.concordcache.hibernate.database;

import io.concordcache.hibernate.config.DatabaseSettings;
import io.concordcache.hibernate.database.WriteCatalog.Relation;
import io.concordcache.hibernate.mapping.InputReader;
import io.concordcache.hibernate.mapping.SqlInputs;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.sql.SqlReader;
import io.concordcache.hibernate.sql.SqlSummary;
import io.concordcache.hibernate.sql.SqlSyntax;
import io.concordcache.hibernate.sql.SqlWrite;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Collects a {@link WriteCatalog} from names and sources as the database stores them. Serves one reading. */
final class WriteCatalogBuilder {
    /** Some databases keep the whole statement that has created a view. */
    private static final Pattern HEADER = Pattern.compile("(?is)\\A\\s*create\\s.*?\\bas\\b");

    private final SqlSyntax syntax;
    private final DatabaseSettings.Handling hiddenTriggers;
    private final ReadCatalogBuilder reads;
    private final Map<String, Relation> relations = new HashMap<>();
    private final Map<String, Set<SqlSummary>> routines = new HashMap<>();
    private final Set<String> schemas = new HashSet<>();
    private final Set<String> ownSchemas = new HashSet<>();
    private final Set<TableName> triggered = new HashSet<>();
    private final Map<String, SqlSummary> bodies = new HashMap<>();

    WriteCatalogBuilder(SqlSyntax syntax, DatabaseSettings.Handling hiddenTriggers) {
        this.syntax = syntax;
        this.hiddenTriggers = hiddenTriggers;
        reads = new ReadCatalogBuilder(syntax);
    }

    ReadCatalogBuilder reads() {
        return reads;
    }

    private Relation relation(String name) {
        return relations.computeIfAbsent(
                SqlNames.normalize(name),
                _ -> new Relation(
                        new EnumMap<>(SqlWrite.Type.class),
                        new HashSet<>(),
                        new HashSet<>(),
                        EnumSet.noneOf(WriteCatalog.Trait.class)));
    }

    void addOwnSchema(String schema) {
        ownSchemas.add(SqlNames.normalize(schema));
    }

    void addRelation(TableName table) {
        schemas.add(SqlNames.normalize(table.qualifier()));
        var _ = relation(table.name());
        reads.addRelation(table);
    }

    void addTrait(String table, WriteCatalog.Trait trait) {
        relation(table).traits().add(trait);
    }

    /** Records that the database may not show a table's triggers. */
    void addHiddenTriggers(String table) {
        if (hiddenTriggers == DatabaseSettings.Handling.RESPECT) {
            addTrait(table, WriteCatalog.Trait.INCOMPLETE);
        }
    }

    /** Adds a part of what a view reads. */
    void addInputs(TableName view, SqlInputs inputs) {
        inputs.relations().forEach(table -> relation(view.name()).sources().add(table.name()));
        reads.addView(view, inputs);
    }

    /** @param definition that of a view or synonym; null or empty if it is hidden */
    void addView(TableName view, @Nullable String definition) {
        String query = HEADER.matcher(Objects.toString(definition, "")).replaceFirst("");
        SqlInputs inputs = query.isBlank() ? null : InputReader.ofBody(query, syntax);
        if (inputs == null || inputs.isUnreadable()) {
            addTrait(view.name(), WriteCatalog.Trait.INCOMPLETE);
            reads.addView(view, null);
        } else {
            addInputs(view, inputs);
        }
    }

    void addChild(TableName parent, TableName child) {
        relation(parent.name()).relatives().add(SqlNames.normalize(child.name()));
        relation(child.name()).relatives().add(SqlNames.normalize(parent.name()));
        reads.addChild(parent, child);
    }

    /**
     * Adds a trigger. All relations must have been added.
     *
     * @param events names each that fires it, in upper case
     * @param source null if it is hidden, or is not SQL
     */
    void addTrigger(TableName table, String events, @Nullable String source) {
        if (source == null && hiddenTriggers != DatabaseSettings.Handling.RESPECT) {
            return;
        }
        triggered.add(table);
        for (SqlWrite.Type event : SqlWrite.Type.values()) {
            if (events.contains(event.name())) {
                addBody(relation(table.name()).triggers().computeIfAbsent(event, _ -> new HashSet<>()), source);
            }
        }
    }

    /** @param source null if it is hidden, or is not SQL; empty if the routine writes nothing */
    void addRoutine(String name, @Nullable String source) {
        addBody(routines.computeIfAbsent(SqlNames.normalize(name), _ -> new HashSet<>()), source);
    }

    private void addBody(Set<SqlSummary> all, @Nullable String source) {
        if (source == null) {
            all.add(SqlSummary.OPAQUE);
            return;
        }
        all.add(bodies.computeIfAbsent(source, _ -> SqlReader.readBody(source, syntax)));
        if (syntax == SqlSyntax.MYSQL && source.indexOf('\'') >= 0) {
            // Its catalog may drop the escapes of quotes, so that code seems to be in a string.
            all.add(SqlSummary.of(SqlReader.guessWrites(source, syntax).stream()
                    .filter(write -> relations.containsKey(write.table()))
                    .toList()));
        }
    }

    /** Returns the qualifiers of the tables that the sources so far write. */
    Set<String> writtenSchemas() {
        return bodies.values().stream()
                .flatMap(body -> body.writes().stream())
                .map(SqlWrite::schema)
                .filter(schema -> !schema.isEmpty())
                .collect(Collectors.toSet());
    }

    Set<TableName> tablesWithTriggers() {
        return triggered;
    }

    WriteCatalog build() {
        return new WriteCatalog(relations, routines, schemas, ownSchemas, Set.of(), reads.build());
    }
}
