package io.concordcache.hibernate.database;

import io.concordcache.hibernate.mapping.InputReader;
import io.concordcache.hibernate.mapping.SqlInputs;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.sql.SqlSyntax;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Collects a {@link ReadCatalog}. Serves one reading. */
final class ReadCatalogBuilder {
    private final SqlSyntax syntax;
    private final Set<TableName> relations = new HashSet<>();
    private final Set<TableName> views = new HashSet<>();
    private final Map<TableName, SqlInputs> definitions = new HashMap<>();
    private final Map<TableName, SqlInputs> policies = new HashMap<>();
    private final Map<TableName, Set<SqlInputs.Name>> parents = new HashMap<>();
    private final Map<TableName, Set<SqlInputs.Name>> children = new HashMap<>();
    private final Map<String, Set<ReadCatalog.Function>> functions = new HashMap<>();
    private final List<String> path = new ArrayList<>();

    ReadCatalogBuilder(SqlSyntax syntax) {
        this.syntax = syntax;
    }

    void addToPath(String schema) {
        path.add(SqlNames.normalize(schema));
    }

    void addRelation(TableName relation) {
        relations.add(relation);
    }

    /** @param inputs are added to the view's earlier ones; null if its definition is hidden */
    void addView(TableName view, @Nullable SqlInputs inputs) {
        views.add(view);
        if (inputs != null) {
            definitions.merge(view, inputs, SqlInputs::plus);
        }
    }

    void addPolicy(TableName table, SqlInputs inputs) {
        policies.merge(table, inputs, SqlInputs::plus);
    }

    void addChild(TableName parent, TableName child) {
        parents.computeIfAbsent(child, _ -> new HashSet<>()).add(parent.reference());
        children.computeIfAbsent(parent, _ -> new HashSet<>()).add(child.reference());
    }

    /**
     * Adds a function or procedure.
     *
     * @param home as in {@link ReadCatalog.Function}
     * @param source null if it is hidden, or is not SQL; empty if the result depends only on the arguments
     */
    void addFunction(@Nullable String home, String name, @Nullable String source) {
        SqlInputs body = source == null ? null : InputReader.ofBody(source, syntax);
        if (source != null && body != null && syntax == SqlSyntax.MYSQL && source.indexOf('\'') >= 0) {
            // Its catalog may drop the escapes of quotes, so that code seems to be in a string.
            body = body.plus(InputReader.guess(source, syntax));
        }
        functions
                .computeIfAbsent(SqlNames.normalize(name), _ -> new HashSet<>())
                .add(new ReadCatalog.Function(
                        home == null ? null : SqlNames.normalize(home), body, Objects.toString(source, "")));
    }

    /** Returns the qualifiers, as they are written, of the relations and functions that the definitions so far name. */
    Set<String> namedSchemas() {
        return Stream.concat(
                        definitions.values().stream(),
                        functions.values().stream()
                                .flatMap(Set::stream)
                                .flatMap(each -> Stream.ofNullable(each.body())))
                .flatMap(inputs -> inputs.schemas().stream())
                .collect(Collectors.toSet());
    }

    ReadCatalog build() {
        return new ReadCatalog(
                relations.stream()
                        .map(name -> new ReadCatalog.Relation(
                                name,
                                views.contains(name),
                                definitions.get(name),
                                policies.get(name),
                                parents.getOrDefault(name, Set.of()),
                                children.getOrDefault(name, Set.of())))
                        .collect(Collectors.groupingBy(ReadCatalog.Relation::name, Collectors.toSet())),
                functions,
                path);
    }
}
