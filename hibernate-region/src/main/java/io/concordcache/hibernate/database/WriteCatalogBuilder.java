package io.concordcache.hibernate.database;

import io.concordcache.hibernate.config.DatabaseSettings;
import io.concordcache.hibernate.database.WriteCatalog.Relation;
import io.concordcache.hibernate.mapping.InputReader;
import io.concordcache.hibernate.mapping.SqlInputs;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.sql.ImpliedCall;
import io.concordcache.hibernate.sql.OwnRowUpdates;
import io.concordcache.hibernate.sql.SqlReader;
import io.concordcache.hibernate.sql.SqlSummary;
import io.concordcache.hibernate.sql.SqlSyntax;
import io.concordcache.hibernate.sql.SqlWrite;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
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
    private final Map<String, Set<SqlSummary>> implied = new HashMap<>();
    private final Set<String> functions = new HashSet<>();
    private final Set<String> schemas = new HashSet<>();
    private final Set<String> ownSchemas = new HashSet<>();
    private final List<Trigger> triggers = new ArrayList<>();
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
                        new EnumMap<>(SqlWrite.Type.class),
                        new HashSet<>(),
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
            addTrait(table, WriteCatalog.Trait.HIDES_TRIGGERS);
            assigned(relation(table), SqlWrite.Type.INSERT).add(DatabaseSchema.WRITTEN_COLUMNS);
            assigned(relation(table), SqlWrite.Type.UPDATE).add(DatabaseSchema.WRITTEN_COLUMNS);
        }
    }

    /** Adds a part of what a view reads. */
    void addInputs(TableName view, SqlInputs inputs) {
        inputs.relations().forEach(table -> relation(view.name()).sources().add(table.name()));
        inputs.functions()
                .forEach(call ->
                        relation(view.name()).functions().add(call.function().name()));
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

    void addTrigger(Trigger trigger) {
        triggers.add(trigger);
        if (trigger.source() instanceof String source) {
            var _ = summaryOf(source); // for the schemas that it writes
        }
    }

    /** @param source null if it is hidden, or is not SQL; empty if the routine writes nothing */
    void addRoutine(String name, @Nullable String source) {
        addBody(routines.computeIfAbsent(SqlNames.normalize(name), _ -> new HashSet<>()), source);
    }

    /** As {@link #addRoutine}, for one that a hidden view may call. */
    void addFunction(String name, @Nullable String source) {
        addRoutine(name, source);
        functions.add(SqlNames.normalize(name));
    }

    Set<String> functionNames() {
        return Set.copyOf(functions);
    }

    /** Adds a function that may write anything. It may commit as a procedure does, because it may have a transaction of its own. */
    void addAutonomousFunction(String name) {
        addFunction(name, null);
        addRoutine(name, callOf(name));
    }

    /** Records that such a function needs no parentheses. */
    void addBareCall(String name) {
        addImplied(ImpliedCall.NAME.key(SqlNames.normalize(name)), callOf(name));
    }

    private static String callOf(String name) {
        return "call \"" + SqlNames.normalize(name) + '"';
    }

    /** Adds code that may run for the key of an {@link ImpliedCall}. */
    void addImplied(String key, String source) {
        addBody(implied.computeIfAbsent(key, _ -> new HashSet<>()), source);
    }

    /** Adds a function in which the database allows no write, except through another function. */
    void addReadingRoutine(String name, String source) {
        routines.computeIfAbsent(SqlNames.normalize(name), _ -> new HashSet<>())
                .add(summaryOf(source).onlyReading());
    }

    private SqlSummary summaryOf(String source) {
        return bodies.computeIfAbsent(source, _ -> SqlReader.readBody(source, syntax));
    }

    private void addBody(Set<SqlSummary> all, @Nullable String source) {
        if (source == null) {
            all.add(SqlSummary.OPAQUE);
            return;
        }
        all.add(summaryOf(source));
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
        return triggers.stream().map(Trigger::table).collect(Collectors.toSet());
    }

    /** @param rowKeys returns the columns that identify the rows of a table; none if they are unknown */
    WriteCatalog build(Function<String, List<String>> rowKeys) {
        Set<String> updatedByInserts = new HashSet<>();
        for (Trigger trigger : triggers) {
            String table = SqlNames.normalize(trigger.table().name());
            OwnRowUpdates updates = ownRowUpdates(trigger, table, rowKeys.apply(table));
            resolve(trigger, table, updates);
            if (updates != null && !updates.columns().isEmpty() && trigger.firesOn(SqlWrite.Type.INSERT)) {
                updatedByInserts.add(table);
            }
        }
        for (String table : updatedByInserts) {
            Relation relation = relation(table);
            code(relation, SqlWrite.Type.INSERT)
                    .addAll(relation.triggers().getOrDefault(SqlWrite.Type.UPDATE, Set.of()));
            assigned(relation, SqlWrite.Type.INSERT).addAll(assigned(relation, SqlWrite.Type.UPDATE));
        }
        relations.values().stream()
                .filter(view -> view.traits().contains(WriteCatalog.Trait.INCOMPLETE))
                .forEach(view -> view.functions().addAll(functions));
        return new WriteCatalog(relations, routines, implied, schemas, ownSchemas, Set.of(), reads.build());
    }

    /** Returns null unless the trigger runs after each row, and has a source. */
    private @Nullable OwnRowUpdates ownRowUpdates(Trigger trigger, String table, List<String> rowKey) {
        String source = trigger.source();
        List<List<String>> keys = syntax == SqlSyntax.SQLITE ? List.of(rowKey, List.of("rowid")) : List.of(rowKey);
        String schema = SqlNames.normalize(trigger.table().qualifier());
        return source == null || trigger.timing() != Trigger.Timing.AFTER_ROW
                ? null
                : OwnRowUpdates.of(source, syntax, new OwnRowUpdates.Row(schema, table, trigger.variables(), keys));
    }

    private void resolve(Trigger trigger, String table, @Nullable OwnRowUpdates updates) {
        String source = updates == null ? trigger.source() : updates.rest();
        Set<SqlSummary> code = new HashSet<>();
        if (source != null || hiddenTriggers == DatabaseSettings.Handling.RESPECT) {
            addBody(code, source);
        }
        Set<String> columns = new HashSet<>(updates == null ? Set.of() : updates.columns());
        if (trigger.timing() == Trigger.Timing.BEFORE_ROW
                || (trigger.timing() == Trigger.Timing.AFTER_ROW && source == null)) {
            columns.addAll(TriggerBody.assignedBy(source, syntax));
        }
        if (trigger.timing() == Trigger.Timing.INSTEAD || code.stream().anyMatch(body -> mayChange(body, table))) {
            columns.add(DatabaseSchema.WRITTEN_COLUMNS);
        }
        for (SqlWrite.Type event : SqlWrite.Type.values()) {
            if (trigger.firesOn(event)) {
                code(relation(table), event).addAll(code);
                assigned(relation(table), event).addAll(columns);
            }
        }
    }

    private static boolean mayChange(SqlSummary body, String table) {
        return body.isOpaque()
                || body.writes().stream().anyMatch(write -> write.table().equals(table));
    }

    private static Set<SqlSummary> code(Relation relation, SqlWrite.Type event) {
        return relation.triggers().computeIfAbsent(event, _ -> new HashSet<>());
    }

    private static Set<String> assigned(Relation relation, SqlWrite.Type event) {
        return relation.assigned().computeIfAbsent(event, _ -> new HashSet<>());
    }
}
