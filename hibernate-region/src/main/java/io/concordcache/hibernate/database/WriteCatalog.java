package io.concordcache.hibernate.database;

import io.concordcache.hibernate.mapping.Cascade;
import io.concordcache.hibernate.sql.ImpliedCall;
import io.concordcache.hibernate.sql.SqlSummary;
import io.concordcache.hibernate.sql.SqlWrite;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What the database does in answer to a write or a call, for all relations and routines, mapped or not. Names are {@linkplain SqlNames normalized}, and
 * objects of one name are merged.
 *
 * @param routines the bodies of all with each name
 * @param implied the code that may run for each key of an {@link ImpliedCall}
 * @param schemas those that have been read
 * @param ownSchemas those that may have cached data. An audit trail often has tables of the same names in another
 * @param cascades those that lead to a table with a trigger
 * @param reads what the views and functions read, from the same reading
 */
public record WriteCatalog(
        Map<String, Relation> relations,
        Map<String, Set<SqlSummary>> routines,
        Map<String, Set<SqlSummary>> implied,
        Set<String> schemas,
        Set<String> ownSchemas,
        Set<Cascade> cascades,
        ReadCatalog reads) {
    /** How a relation differs from an ordinary table. */
    public enum Trait {
        /** The catalog may omit the tables of this view. */
        INCOMPLETE,
        /** The catalog may omit its triggers. */
        HIDES_TRIGGERS,
        /** Its engine has no transactions. */
        COMMITS_AT_ONCE,
        /** A write may change its other rows by rules that the catalog lacks, as those of a foreign server. */
        HIDES_RULES
    }

    /**
     * A table or view.
     *
     * @param triggers includes rules, and the defaults and constraints that call a function
     * @param assigned the columns that they set in the written row, which the summaries omit; may have the markers of {@link DatabaseSchema}
     * @param functions those that a view may call
     * @param sources the relations that a view reads
     * @param relatives the parents, children and partitions of a table
     */
    public record Relation(
            Map<SqlWrite.Type, Set<SqlSummary>> triggers,
            Map<SqlWrite.Type, Set<String>> assigned,
            Set<String> functions,
            Set<String> sources,
            Set<String> relatives,
            Set<Trait> traits) {}

    /** Returns null if the name was not there when the catalog was read. */
    public @Nullable Relation relation(String schema, String name) {
        return schema.isEmpty() || schemas.contains(schema) ? relations.get(name) : null;
    }

    /** Returns whether a qualifier certainly names other tables than the cached ones. */
    public boolean isForeign(String schema) {
        return schemas.contains(schema) && !ownSchemas.contains(schema);
    }

    /** Returns what the triggers of a table and its partitions set in a row that is written. */
    Set<String> assignedBy(String table, SqlWrite.Type event) {
        Set<String> columns = new HashSet<>();
        Set<String> seen = new HashSet<>(Set.of(table));
        for (Deque<String> due = new ArrayDeque<>(seen); !due.isEmpty(); ) {
            if (relations.get(due.pop()) instanceof Relation relation) {
                columns.addAll(relation.assigned.getOrDefault(event, Set.of()));
                relation.relatives.stream().filter(seen::add).forEach(due::add);
            }
        }
        return columns;
    }

    /** Returns the tables with a trigger that may write anything, in order. */
    List<String> tablesWithUnreadableTriggers() {
        return namesOf(
                table -> table.triggers.values().stream().flatMap(Set::stream).anyMatch(SqlSummary::isOpaque));
    }

    /** Returns the tables whose triggers cannot be listed, in order. */
    List<String> tablesWithHiddenTriggers() {
        return namesOf(table -> table.traits.contains(Trait.HIDES_TRIGGERS));
    }

    /** Returns the tables whose engine has no transactions, and the views that read one. */
    Set<String> relationsWithoutTransactions() {
        Set<String> names = new HashSet<>();
        for (boolean hasGrown = true; hasGrown; ) {
            hasGrown = names.addAll(namesOf(relation ->
                    relation.traits.contains(Trait.COMMITS_AT_ONCE) || !Collections.disjoint(relation.sources, names)));
        }
        return names;
    }

    private List<String> namesOf(Predicate<Relation> filter) {
        return relations.entrySet().stream()
                .filter(each -> filter.test(each.getValue()))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    WriteCatalog withCascades(Set<Cascade> rules) {
        return new WriteCatalog(relations, routines, implied, schemas, ownSchemas, rules, reads);
    }
}
