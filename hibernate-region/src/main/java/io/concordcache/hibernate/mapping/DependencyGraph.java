package io.concordcache.hibernate.mapping;

import io.concordcache.hibernate.compat.reflect.ModelInternals;
import io.concordcache.hibernate.compat.statement.MutationType;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.annotations.OnDeleteAction;
import org.hibernate.boot.Metadata;
import org.hibernate.boot.model.relational.SqlStringGenerationContext;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.mapping.ForeignKey;
import org.hibernate.mapping.PrimaryKey;
import org.hibernate.mapping.Table;

/** Finds the cached roles and query spaces that a change of a table affects. Immutable. */
public final class DependencyGraph {
    private final Map<String, List<Dependency>> dependencies;
    private final Map<String, Set<String>> querySpaces;
    private final List<Cascade> mappedCascades;
    private final OwnSpaces ownSpaces;

    /** The query spaces by which Hibernate knows each table and each role. */
    private record OwnSpaces(Map<String, Set<String>> ofTables, Map<Role, Set<String>> ofRoles) {}

    /** @param querySpaces by table, the names under which cached queries may have read it; has every known table */
    private DependencyGraph(
            List<Dependency> dependencies,
            Map<String, Set<String>> querySpaces,
            List<Cascade> mappedCascades,
            OwnSpaces ownSpaces) {
        this.ownSpaces = ownSpaces;
        this.dependencies = dependencies.stream().distinct().collect(Collectors.groupingBy(Dependency::table));
        this.querySpaces = querySpaces;
        this.mappedCascades = mappedCascades;
    }

    static DependencyGraph of(
            Metadata metadata,
            SessionFactoryImplementor factory,
            List<Dependency> all,
            Set<Role> cached,
            List<String> furtherSpaces) {
        SqlStringGenerationContext names = factory.getSqlStringGenerationContext();
        Map<String, Set<String>> own = new TreeMap<>();
        Stream.of(
                        furtherSpaces.stream(),
                        metadata.collectTableMappings().stream()
                                .filter(Table::isPhysicalTable)
                                .map(table -> table.getQualifiedName(names)),
                        metadata.getEntityBindings().stream()
                                .flatMap(entity -> entity.getSynchronizedTables().stream()))
                .flatMap(Function.identity())
                .forEach(space -> own.computeIfAbsent(SqlNames.normalize(space), table -> new TreeSet<>())
                        .add(space));
        metadata.getEntityBindings().stream()
                .filter(entity -> entity.getTable().getSubselect() != null)
                .forEach(entity -> Stream.of(factory.getMappingMetamodel()
                                .getEntityDescriptor(entity.getEntityName())
                                .getQuerySpaces())
                        .map(String::valueOf)
                        .filter(space -> space.startsWith("("))
                        .forEach(own.computeIfAbsent(Bindings.name(entity.getTable()), first -> new TreeSet<>())::add));
        Map<String, Set<String>> spaces = new TreeMap<>();
        own.forEach((table, ofTable) -> spaces.put(table, new TreeSet<>(ofTable)));

        // Hibernate does not count the tables of a subquery among the spaces of a query, so a change marks the role's
        // own.
        Map<Role, Set<String>> ofRoles = all.stream()
                .filter(each -> each.isPerEntry() || each.use() == Dependency.Use.ELEMENTS)
                .collect(Collectors.groupingBy(
                        Dependency::role,
                        Collectors.flatMapping(
                                each -> own.getOrDefault(each.table(), Set.of()).stream(), Collectors.toSet())));
        for (Dependency each : all) {
            Set<String> ofTable = spaces.computeIfAbsent(each.table(), table -> new TreeSet<>());
            if (each.use() == Dependency.Use.SUBQUERY) {
                ofTable.addAll(ofRoles.getOrDefault(each.role(), Set.of()));
            }
        }
        return new DependencyGraph(
                all.stream().filter(each -> cached.contains(each.role())).toList(),
                spaces,
                mappedCascades(metadata),
                new OwnSpaces(own, ofRoles));
    }

    /** Returns a graph with further dependencies, and further query spaces by table. */
    DependencyGraph with(Set<Dependency> more, Map<String, Set<String>> moreSpaces) {
        Map<String, Set<String>> spaces = new TreeMap<>();
        Stream.of(querySpaces, moreSpaces)
                .forEach(part -> part.forEach((table, ofTable) ->
                        spaces.computeIfAbsent(table, first -> new TreeSet<>()).addAll(ofTable)));
        return new DependencyGraph(
                Stream.concat(dependencies.values().stream().flatMap(List::stream), more.stream())
                        .toList(),
                spaces,
                mappedCascades,
                ownSpaces);
    }

    /** Returns the spaces of the queries that select a role. */
    Set<String> spacesOf(Role role) {
        return ownSpaces.ofRoles.getOrDefault(role, Set.of());
    }

    /** Returns the spaces of the queries that read a table because of this dependency. */
    Set<String> spacesReading(Dependency dependency) {
        return dependency.use() == Dependency.Use.SUBQUERY
                ? spacesOf(dependency.role())
                : ownSpaces.ofTables.getOrDefault(dependency.table(), Set.of());
    }

    private static List<Cascade> mappedCascades(Metadata metadata) {
        return metadata.collectTableMappings().stream()
                .flatMap(ModelInternals::foreignKeys)
                .filter(key -> key.getReferencedTable() != null
                        && key.getOnDeleteAction() != null
                        && key.getOnDeleteAction() != OnDeleteAction.NO_ACTION
                        && key.getOnDeleteAction() != OnDeleteAction.RESTRICT)
                .map(key -> new Cascade(
                        new TableChange(Bindings.name(key.getReferencedTable()), MutationType.DELETE, null),
                        new TableChange(
                                Bindings.name(key.getTable()),
                                key.getOnDeleteAction() == OnDeleteAction.CASCADE
                                        ? MutationType.DELETE
                                        : MutationType.UPDATE,
                                null),
                        link(key)))
                .toList();
    }

    private static Map<String, String> link(ForeignKey key) {
        PrimaryKey referenced = key.getReferencedTable().getPrimaryKey();
        return key.isReferenceToPrimaryKey()
                        && referenced != null
                        && referenced.getColumnSpan() == 1
                        && key.getOnDeleteAction() != OnDeleteAction.SET_DEFAULT
                ? Map.of(Bindings.name(key.getColumn(0)), Bindings.name(referenced.getColumn(0)))
                : Map.of();
    }

    public Set<String> tables() {
        return querySpaces.keySet();
    }

    public List<Dependency> dependenciesOn(String table) {
        return dependencies.getOrDefault(table, List.of());
    }

    public Set<String> querySpacesOf(String table) {
        return querySpaces.getOrDefault(table, Set.of());
    }

    /** Returns the query spaces of which each shows every write to a table; none if writers ignore the table. */
    public Set<String> spacesShowing(String table) {
        return ownSpaces.ofTables.getOrDefault(table, querySpacesOf(table));
    }

    /** Returns the rules that the database reported, and the mapping's between other tables. */
    public CascadeGraph cascades(List<Cascade> reported) {
        Function<Cascade, List<Object>> ends = rule ->
                List.of(rule.cause(), rule.effect().table(), rule.effect().type());
        Set<List<Object>> known = reported.stream().map(ends).collect(Collectors.toSet());
        return new CascadeGraph(Stream.concat(
                reported.stream(), mappedCascades.stream().filter(rule -> !known.contains(ends.apply(rule)))));
    }
}
