package io.concordcache.hibernate.mapping;

import io.concordcache.hibernate.compat.statement.MutationType;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Joins the mapping with the views of one schema, in both directions: a view follows its tables, and a write through it changes them. Immutable. */
public final class ViewGraph {
    private final CacheMapping mapping;
    private final ViewCandidates candidates;
    private final DependencyGraph graph;

    /** The views that each dependency comes from. */
    private final Map<Dependency, Set<String>> origins = new HashMap<>();

    /** The tables that a write through a view may change, by the {@linkplain #keyOf view}. */
    private final Map<String, Set<String>> written = new HashMap<>();

    /** The views of several tables, by {@linkplain #keyOf key}. */
    private final Set<String> joins = new HashSet<>();

    /**
     * Adds to the mapping what the catalog has shown.
     *
     * @param views by their {@linkplain SqlNames#qualified qualified names} in the mapping
     * @param hidden by role, the tables that its fragments read although the mapping does not show it
     */
    public ViewGraph(CacheMapping mapping, Map<String, View> views, Map<Role, Set<String>> hidden) {
        this.mapping = mapping;
        candidates = mapping.viewCandidates();
        Map<String, Set<String>> spaces = new HashMap<>();
        views.forEach((qualified, view) -> {
            String name = SqlNames.normalize(qualified);
            Readers readers = readersOf(qualified);
            view.tables().forEach(table -> addReaders(table, readers, name, spaces));
            if (view.hasSeveralTables()) {
                joins.add(keyOf(qualified));
            }
            Set<String> behind = new HashSet<>(view.tables());
            behind.remove(name);
            written.put(keyOf(qualified), behind);
        });
        hidden.forEach((role, tables) -> {
            Readers readers = new Readers(
                    mapping.cachedRoles().contains(role) ? Set.of(role) : Set.of(),
                    mapping.graph().spacesOf(role));
            tables.forEach(table -> addReaders(table, readers, "", spaces));
        });
        graph = spaces.isEmpty() ? mapping.graph() : mapping.graph().with(origins.keySet(), spaces);
    }

    /** @param view empty if a fragment reads the table */
    private void addReaders(String table, Readers readers, String view, Map<String, Set<String>> spaces) {
        spaces.computeIfAbsent(table, _ -> new HashSet<>()).addAll(readers.spaces());
        for (Role role : readers.roles()) {
            origins.computeIfAbsent(new Dependency(role, Dependency.Use.VIEW, table, null, null), _ -> new HashSet<>())
                    .add(view);
        }
    }

    /** A view may have the name of its table, in another schema. */
    private boolean isAmbiguous(String name) {
        MappedTable table = mapping.table(name);
        return table.isPhysical() && table.sqlName() == null;
    }

    private String keyOf(String sqlName) {
        String name = SqlNames.normalize(sqlName);
        return isAmbiguous(name) ? SqlNames.qualified(sqlName) : name;
    }

    private Readers readersOf(String qualified) {
        String name = SqlNames.normalize(qualified);
        Readers all = candidates.readersOf(name);
        return isAmbiguous(name)
                ? new Readers(
                        all.roles().stream()
                                .filter(role -> mapping.sourcesOf(role).contains(qualified))
                                .collect(Collectors.toSet()),
                        all.spaces().stream()
                                .filter(space -> !SqlNames.normalize(space).equals(name)
                                        || SqlNames.qualified(space).equals(qualified))
                                .collect(Collectors.toSet()))
                : all;
    }

    /** Returns the dependencies of the mapping and those through views. */
    public DependencyGraph graph() {
        return graph;
    }

    /** Returns the tables that a write to this name may change besides; none unless it is a view. */
    public Set<String> tablesBehind(String sqlName) {
        return written.isEmpty() ? Set.of() : written.getOrDefault(keyOf(sqlName), Set.of());
    }

    /**
     * Returns what a write through a view changes in the view's tables, and by their cascades. Which table, rows and columns it reaches is unknown.
     * The view's own readers are left to the write itself, which knows their keys, unless the view has several tables.
     */
    public Readers readersBehind(String sqlName, MutationType type, CascadeGraph cascades) {
        String view = SqlNames.normalize(sqlName);
        boolean isJoin = joins.contains(keyOf(sqlName));
        return Readers.union(tablesBehind(sqlName).stream()
                .map(table -> new TableChange(table, type, null))
                .flatMap(direct -> cascades.closureOf(direct).stream().map(change -> {
                    Stream<Dependency> affected = graph.dependenciesOn(change.table()).stream()
                            .filter(each -> each.isAffectedBy(change))
                            .filter(each -> isJoin || !change.equals(direct) || !comesOnlyFrom(view, each));
                    return new Readers(
                            affected.map(Dependency::role).collect(Collectors.toSet()),
                            graph.querySpacesOf(change.table()));
                })));
    }

    private boolean comesOnlyFrom(String view, Dependency dependency) {
        if (dependency.use() == Dependency.Use.VIEW) {
            return Set.of(view).equals(origins.get(dependency));
        }
        return dependency.isOnWholeTable()
                && (candidates.hasSynchronize(dependency.role()) || candidates.declaredTablesOf(view) != null)
                && graph.dependenciesOn(view).stream()
                        .anyMatch(each -> each.role().equals(dependency.role()));
    }
}
