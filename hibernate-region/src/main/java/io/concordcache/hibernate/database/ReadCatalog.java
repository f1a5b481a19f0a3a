package io.concordcache.hibernate.database;

import io.concordcache.hibernate.mapping.SqlInputs;
import io.concordcache.hibernate.mapping.SqlInputs.Name;
import io.concordcache.hibernate.mapping.SqlNames;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What the database reads for each relation and function, mapped or not. Immutable.
 *
 * @param relations by {@linkplain SqlNames normalized} name
 * @param functions all with each normalized name, and those of each {@linkplain SqlInputs.Call#implied implied call}
 * @param path the normalized schemas in which the pool's connections look for an unqualified name, in order
 */
public record ReadCatalog(
        Map<String, Set<Relation>> relations, Map<String, Set<Function>> functions, List<String> path) {
    /**
     * A table, view or synonym.
     *
     * @param stored its name as the database stores it
     * @param definition what it reads; null for a table, a materialized view, and a view whose definition is hidden
     * @param policies what its row-level security reads; null if it has none
     */
    record Relation(
            TableName stored,
            boolean isView,
            @Nullable SqlInputs definition,
            @Nullable SqlInputs policies,
            Set<Name> parents,
            Set<Name> children) {
        String schema() {
            return SqlNames.normalize(stored.qualifier());
        }

        String name() {
            return SqlNames.normalize(stored.name());
        }
    }

    /**
     * A function or procedure.
     *
     * @param home the schema in which its unqualified names may be found besides the path; null for any
     * @param body null if its source is hidden, or is not SQL
     * @param source empty in that case
     */
    record Function(@Nullable String home, @Nullable SqlInputs body, String source) {}

    /** Returns the readable sources of the routines with each name, joined by semicolons. */
    public Map<String, String> sources() {
        Map<String, String> sources = new HashMap<>();
        functions.forEach((name, all) ->
                all.forEach(each -> sources.merge(name, each.source(), (one, other) -> one + "\n;" + other)));
        return sources;
    }

    /**
     * Returns the relations that a name may mean. An unqualified name means the first on the path, or one in the home schema. If there is none, it may mean any.
     *
     * @param home null if the name may be in any schema
     */
    List<Relation> find(Name name, @Nullable String home) {
        Set<Relation> all = relations.getOrDefault(name.name(), Set.of());
        if (!name.schema().isEmpty()) {
            String schema = SqlNames.normalize(name.schema());
            // SQLite has no schemas, but qualifiers.
            return all.stream()
                    .filter(each ->
                            each.schema().equals(schema) || each.schema().isEmpty())
                    .toList();
        }
        String first = path.stream()
                .filter(schema -> all.stream().anyMatch(each -> each.schema().equals(schema)))
                .findFirst()
                .orElse(null);
        return all.stream()
                .filter(each -> first == null
                        || home == null
                        || each.schema().equals(first)
                        || each.schema().equals(home))
                .toList();
    }
}
