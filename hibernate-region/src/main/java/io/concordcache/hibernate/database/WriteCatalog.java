package io.concordcache.hibernate.database;

import io.concordcache.hibernate.mapping.Cascade;
import io.concordcache.hibernate.sql.SqlSummary;
import io.concordcache.hibernate.sql.SqlWrite;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What the database does in answer to a write or a call, for all relations and routines, mapped or not. Names are {@linkplain SqlNames normalized}, and
 * objects of one name are merged.
 *
 * @param routines the bodies of all with each name
 * @param schemas those that have been read
 * @param ownSchemas those that may have cached data. An audit trail often has tables of the same names in another
 * @param cascades those that lead to a table with a trigger
 * @param reads what the views and functions read, from the same reading
 */
public record WriteCatalog(
        Map<String, Relation> relations,
        Map<String, Set<SqlSummary>> routines,
        Set<String> schemas,
        Set<String> ownSchemas,
        Set<Cascade> cascades,
        ReadCatalog reads) {
    /** How a relation differs from an ordinary table. */
    public enum Trait {
        /** The catalog may omit its triggers, or the tables of this view. */
        INCOMPLETE,
        /** Its engine has no transactions. */
        COMMITS_AT_ONCE
    }

    /**
     * A table or view.
     *
     * @param triggers includes rules, and defaults that call a function
     * @param sources the relations that a view reads
     * @param relatives the parents, children and partitions of a table
     */
    public record Relation(
            Map<SqlWrite.Type, Set<SqlSummary>> triggers,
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

    /** Returns the tables with a trigger that may write anything, in order. */
    List<String> tablesWithUnreadableTriggers() {
        return relations.entrySet().stream()
                .filter(table -> table.getValue().triggers().values().stream()
                        .flatMap(Set::stream)
                        .anyMatch(SqlSummary::isOpaque))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    WriteCatalog withCascades(Set<Cascade> rules) {
        return new WriteCatalog(relations, routines, schemas, ownSchemas, rules, reads);
    }
}
