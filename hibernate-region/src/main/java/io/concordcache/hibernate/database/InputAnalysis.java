package io.concordcache.hibernate.database;

import io.concordcache.hibernate.mapping.CacheMapping;
import io.concordcache.hibernate.mapping.Dependency;
import io.concordcache.hibernate.mapping.DependencyGraph;
import io.concordcache.hibernate.mapping.InputReader;
import io.concordcache.hibernate.mapping.Role;
import io.concordcache.hibernate.mapping.RoleSources;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.mapping.ViewGraph;
import io.concordcache.hibernate.sql.SqlSyntax;
import io.concordcache.hibernate.sql.TextCache;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.sql.exec.spi.JdbcOperationQuery;
import org.jspecify.annotations.Nullable;

/**
 * Decides for one schema which roles and queries may be cached, and on which tables they depend. That requires that every input of their SQL is known,
 * and that the writers of each table invalidate it (ADR 62). Thread-safe.
 */
public final class InputAnalysis {
    /**
     * What a role or a query reads.
     *
     * @param unknown describes an input that prevents caching; null if there is none
     * @param lacksNames whether it names a relation that a newer catalog may have
     * @param sources the {@linkplain SqlNames#qualified qualified names} of the relations that it reads with the session's rights
     * @param spaces for each table of a query, the query spaces of which it needs one
     */
    public record Inputs(@Nullable String unknown, boolean lacksNames, Set<String> sources, List<Set<String>> spaces) {
        /** Adds to the spaces that Hibernate knows those that it lacks. */
        public Set<String> spacesBesides(Set<String> known) {
            Set<String> all = known;
            for (int i = 0; i < spaces.size(); i++) {
                if (Collections.disjoint(all, spaces.get(i))) {
                    all = new LinkedHashSet<>(all);
                    all.add(spaces.get(i).iterator().next());
                }
            }
            return all;
        }
    }

    private final InputWalk.Database database;
    private final WriteCatalog writes;
    private final SqlSyntax syntax;
    private final ViewGraph views;
    private final Map<Role, Inputs> roles = new HashMap<>();
    private final Map<Role, Set<String>> indirectTables;
    private final TextCache<Inputs> queries = new TextCache<>(_ -> 2);

    InputAnalysis(CacheMapping mapping, DatabaseSchema schema, SessionFactoryImplementor factory) {
        writes = Objects.requireNonNull(schema.writes());
        database = new InputWalk.Database(
                writes.reads(), mapping, schema.unknownTables(), CacheMapping.hasTenants(factory));
        syntax = SqlSyntax.of(factory.getJdbcServices().getDialect());
        Map<Role, Set<String>> hidden = new HashMap<>();
        mapping.sources().forEach((role, sources) -> {
            InputWalk walk = new InputWalk(sources.all(), database);
            Set<String> tables = hiddenTablesOf(sources);
            tables.addAll(walk.ofPolicies());
            hidden.put(role, tables);
            Set<String> names = new HashSet<>(walk.sources());
            names.addAll(sources.declared());
            roles.put(role, new Inputs(walk.unknown(), walk.lacksNames(), names, List.of()));
        });
        views = new ViewGraph(mapping, schema.views(), hidden);
        DependencyGraph graph = views.graph();
        indirectTables = graph.tables().stream()
                .flatMap(table -> graph.dependenciesOn(table).stream())
                .filter(each -> each.use() == Dependency.Use.VIEW)
                .collect(Collectors.groupingBy(
                        Dependency::role, Collectors.mapping(Dependency::table, Collectors.toSet())));
    }

    /** Returns a new set of the tables that the fragments of a role read although the mapping does not show it. */
    private Set<String> hiddenTablesOf(RoleSources.Result sources) {
        InputWalk walk = new InputWalk(sources.fragments(), database);
        Set<String> tables = new HashSet<>(walk.indirect());
        walk.relatives().forEach(table -> tables.add(table.name()));
        walk.relations().stream()
                .map(ReadCatalog.Relation::name)
                .filter(name -> !database.mapping().table(name).isPhysical())
                .forEach(tables::add);
        return tables;
    }

    /** Returns the mapping's dependencies, and those that this analysis has found. */
    ViewGraph views() {
        return views;
    }

    /** The role must be cached. */
    public Inputs of(Role role) {
        return Objects.requireNonNull(roles.get(role));
    }

    /** Returns the normalized names of the tables that a role reads through views and functions. */
    public Set<String> indirectTablesOf(Role role) {
        return indirectTables.getOrDefault(role, Set.of());
    }

    /** Returns the query spaces whose changes outdate a query's result. */
    public Set<String> spacesOf(JdbcOperationQuery query) {
        return ofQuery(query.getSqlString())
                .spacesBesides(Objects.requireNonNullElse(query.getAffectedTableNames(), Set.of()));
    }

    /** Parses a text only when it is new. */
    public Inputs ofQuery(String sql) {
        Inputs inputs = queries.get(sql);
        if (inputs == null) {
            inputs = analyze(sql);
            queries.put(sql, inputs);
        }
        return inputs;
    }

    private Inputs analyze(String sql) {
        InputWalk walk = new InputWalk(InputReader.ofQuery(sql, syntax), database);
        DependencyGraph graph = views.graph();
        Set<String> unwatched = new TreeSet<>();
        walk.relations().stream()
                .filter(table -> !table.isView() && writes.isForeign(table.schema()))
                .forEach(table -> unwatched.add(table.schema() + "." + table.name()));
        List<Set<String>> spaces = new ArrayList<>();
        for (String table : walk.tables()) {
            Set<String> ofTable = graph.spacesShowing(table);
            if (ofTable.isEmpty()) {
                unwatched.add(table);
            } else {
                spaces.add(ofTable);
            }
        }
        walk.relatives().stream()
                .map(table -> graph.spacesShowing(table.name()))
                .filter(ofTable -> !ofTable.isEmpty())
                .distinct()
                .forEach(spaces::add);
        String unknown = walk.unknown() != null || unwatched.isEmpty()
                ? walk.unknown()
                : "the table " + unwatched.iterator().next() + ", which the mapping does not read";
        return new Inputs(unknown, walk.lacksNames(), walk.sources(), spaces);
    }
}
