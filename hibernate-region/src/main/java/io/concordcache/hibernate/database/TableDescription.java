package io.concordcache.hibernate.database;

import io.concordcache.hibernate.mapping.ColumnType;
import io.concordcache.hibernate.mapping.SqlNames;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Collects what a catalog reports about the tables with one normalized name. */
final class TableDescription {
    final boolean needsColumns;
    final Map<String, ColumnType> columns = new HashMap<>();
    final Set<String> defaulted = new HashSet<>();
    final Set<String> generated = new HashSet<>();

    /** The columns that an update is known to set, besides the generated ones. */
    final Set<String> updated = new HashSet<>();

    final Set<String> schemas = new HashSet<>();
    boolean exists;

    /** Whether it exists only outside the pool's search path, in which it may still be created. */
    boolean isOutsidePath;

    boolean isUnreadable;

    private final Set<String> setOnInsert = new HashSet<>();
    private final Set<String> setOnUpdate = new HashSet<>();

    /** The columns by position, for each index of each schema. */
    private final Map<String, Map<String, SortedMap<Integer, String>>> indexes = new HashMap<>();

    /** The validated foreign keys of each schema. */
    private final Map<String, Set<DatabaseSchema.KeyColumn>> foreignKeys = new HashMap<>();

    TableDescription(boolean needsColumns) {
        this.needsColumns = needsColumns;
    }

    void addColumn(String name, ColumnType type) {
        columns.merge(name, type, ColumnType::merge);
    }

    /** @param column null for an expression */
    void addIndexColumn(String schema, String index, int position, @Nullable String column) {
        indexes.computeIfAbsent(schema, first -> new HashMap<>())
                .computeIfAbsent(index, first -> new TreeMap<>())
                .put(position, column == null ? "" : SqlNames.normalize(column));
    }

    /** Each tenant may have its own table, so all schemas must have the index. */
    private Set<Set<String>> indexed() {
        return indexes.values().stream()
                .map(ofSchema -> ofSchema.values().stream()
                        .flatMap(TableDescription::prefixes)
                        .collect(Collectors.toSet()))
                .reduce((one, other) -> one.stream().filter(other::contains).collect(Collectors.toSet()))
                .orElse(Set.of());
    }

    void addForeignKey(String schema, String column, String parent) {
        foreignKeys
                .computeIfAbsent(schema, _ -> new HashSet<>())
                .add(new DatabaseSchema.KeyColumn(SqlNames.normalize(column), SqlNames.normalize(parent)));
    }

    /** All schemas must have the key too. Their indexes tell which have the table. */
    private Set<DatabaseSchema.KeyColumn> foreignKeys() {
        return (indexes.isEmpty() ? foreignKeys.keySet() : indexes.keySet())
                .stream()
                        .map(schema -> foreignKeys.getOrDefault(schema, Set.of()))
                        .reduce((one, other) ->
                                one.stream().filter(other::contains).collect(Collectors.toSet()))
                        .orElse(Set.of());
    }

    private static Stream<Set<String>> prefixes(SortedMap<Integer, String> index) {
        return index.keySet().stream()
                .map(last -> Set.copyOf(index.headMap(last + 1).values()));
    }

    /** Adds what the triggers set in a written row, once the columns are known. */
    void addTriggers(Set<String> onInsert, Set<String> onUpdate) {
        setOnInsert.addAll(union(onInsert, named(onInsert)));
        setOnUpdate.addAll(onUpdate);
        updated.addAll(named(onUpdate));
    }

    private Set<String> named(Set<String> assigned) {
        Set<String> named = new HashSet<>(assigned.contains(DatabaseSchema.ANY_COLUMN) ? columns.keySet() : assigned);
        named.remove(DatabaseSchema.WRITTEN_COLUMNS);
        return named;
    }

    /** Records that any write may store something else, as one through a view does. */
    void addUnknownTriggers() {
        setOnInsert.add(DatabaseSchema.ANY_COLUMN);
        setOnUpdate.add(DatabaseSchema.ANY_COLUMN);
    }

    Set<String> computed() {
        return union(generated, updated);
    }

    /** @param rowKey the identifier's columns, which some drivers call generated if they are identities */
    DatabaseSchema.Traits traits(List<String> rowKey) {
        Set<String> derived = new HashSet<>(generated);
        rowKey.forEach(derived::remove);
        return new DatabaseSchema.Traits(
                union(setOnInsert, derived),
                union(union(setOnUpdate, updated), derived),
                Set.copyOf(schemas),
                indexed(),
                foreignKeys());
    }

    private static Set<String> union(Set<String> one, Set<String> other) {
        return Stream.concat(one.stream(), other.stream()).collect(Collectors.toUnmodifiableSet());
    }
}
