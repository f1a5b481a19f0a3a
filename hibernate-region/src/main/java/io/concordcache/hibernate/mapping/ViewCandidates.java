package io.concordcache.hibernate.mapping;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.boot.Metadata;
import org.hibernate.cache.spi.access.AccessType;
import org.hibernate.dialect.MySQLDialect;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.mapping.Collection;
import org.hibernate.mapping.PersistentClass;
import org.hibernate.mapping.RootClass;
import org.hibernate.mapping.Table;
import org.jspecify.annotations.Nullable;

/**
 * What the mapping says about each name that it reads from, of which only the database knows whether it is a view. Names are
 * {@linkplain SqlNames normalized}. Immutable.
 */
public final class ViewCandidates {
    private static final Pattern SYSTEM_TABLE = Pattern.compile("(?:information_schema|pg_catalog)\\..*");

    /** Includes the sequence tables, which MariaDB has in each database. */
    private static final Pattern MYSQL_SYSTEM_TABLE = Pattern.compile(
            "(?:information_schema|performance_schema|mysql|sys)\\..*|(?:.*\\.)?seq_\\d+_to_\\d+(?:_step_\\d+)?");

    private final Map<String, Readers> readers = new HashMap<>();

    /** The part of {@link #readers} that has no {@code @Synchronize}. */
    private final Map<String, Readers> undeclaredReaders = new HashMap<>();

    private final Map<String, Set<String>> declared = new HashMap<>();
    private final Map<String, Set<String>> declaredByRoles = new HashMap<>();
    private final Set<String> mapped = new HashSet<>();
    private final Set<String> writable = new HashSet<>();

    ViewCandidates(
            Metadata metadata,
            SessionFactoryImplementor factory,
            List<Dependency> dependencies,
            DependencyGraph graph,
            Set<Role> cached) {
        metadata.collectTableMappings().forEach(table -> mapped.add(Bindings.name(table)));
        Set<String> undeclared = new HashSet<>();
        for (RootClass root : Bindings.roots(metadata).toList()) {
            List<String> tables = Bindings.tables(root).map(Bindings::name).toList();
            Stream<String> named =
                    root.getSubclassClosure().stream().flatMap(each -> each.getSynchronizedTables().stream());
            if (!declare(root.getEntityName(), tables, named)) {
                undeclared.addAll(tables);
            }
            if (root.isMutable()
                    && !AccessType.READ_ONLY.getExternalName().equals(root.getCacheConcurrencyStrategy())) {
                writable.addAll(tables);
            }
        }
        for (Collection each : metadata.getCollectionBindings()) {
            List<String> tables = each.isOneToMany() ? List.of() : List.of(Bindings.name(each.getCollectionTable()));
            if (!declare(each.getRole(), tables, each.getSynchronizedTables().stream()) && !each.isInverse()) {
                undeclared.addAll(tables);
            }
            if (each.isMutable() && !each.isInverse()) {
                writable.addAll(tables);
            }
        }
        declared.keySet().removeAll(undeclared);

        for (Dependency each : dependencies) {
            addReader(each.table(), each.role(), cached, graph.spacesReading(each));
        }
        metadata.getCollectionBindings().forEach(each -> addLinks(metadata, each, cached));
        Pattern system =
                factory.getJdbcServices().getDialect() instanceof MySQLDialect ? MYSQL_SYSTEM_TABLE : SYSTEM_TABLE;
        metadata.collectTableMappings().stream()
                .filter(Table::isPhysicalTable)
                .map(table -> SqlNames.qualified(table.getQualifiedTableName().render()))
                .collect(Collectors.groupingBy(SqlNames::normalize))
                .forEach((name, namesakes) -> {
                    if (namesakes.stream().allMatch(system.asMatchPredicate())) {
                        undeclaredReaders.remove(name);
                    }
                });
    }

    /** Lets the {@code @Synchronize} of a role also stand for the unmapped names in its fragments. */
    void declareFragments(Role role, SqlInputs fragments) {
        Set<String> named = declaredByRoles.get(role.name());
        if (named != null) {
            fragments.relations().stream()
                    .map(SqlInputs.Name::name)
                    .filter(name -> !mapped.contains(name))
                    .forEach(name ->
                            declared.computeIfAbsent(name, _ -> new HashSet<>()).addAll(named));
        }
    }

    /** Returns whether the entity or collection has {@code @Synchronize}. */
    private boolean declare(String role, List<String> ownTables, Stream<String> synchronizedTables) {
        Set<String> named = synchronizedTables.map(SqlNames::normalize).collect(Collectors.toSet());
        if (!named.isEmpty()) {
            declaredByRoles.put(role, named);
            ownTables.forEach(table ->
                    declared.computeIfAbsent(table, first -> new HashSet<>()).addAll(named));
        }
        return !named.isEmpty();
    }

    private void addReader(String table, Role role, Set<Role> cached, Set<String> spaces) {
        boolean isDeclared = hasSynchronize(role) || declared.containsKey(table);
        for (Map<String, Readers> all : isDeclared ? List.of(readers) : List.of(readers, undeclaredReaders)) {
            Readers ofTable = all.computeIfAbsent(table, _ -> new Readers(new HashSet<>(), new HashSet<>()));
            ofTable.spaces().addAll(spaces);
            if (cached.contains(role)) {
                ofTable.roles().add(role);
            }
        }
    }

    /** A foreign key keeps the elements of a many-to-many collection in a table, but not in a view. */
    private void addLinks(Metadata metadata, Collection collection, Set<Role> cached) {
        Role role = new Role(Role.Kind.COLLECTION, collection.getRole());
        PersistentClass element = Bindings.target(metadata, collection.getElement());
        if (element != null && !collection.isOneToMany()) {
            Bindings.tables(element).forEach(table -> addReader(Bindings.name(table), role, cached, Set.of()));
        }
    }

    /** Returns what follows the tables of a view with this name. */
    Readers readersOf(String name) {
        return readers.getOrDefault(name, Readers.NONE);
    }

    /** Returns the readers of some names, each of which may turn out to be a view. That excludes all that follow a {@code @Synchronize}. */
    public Readers readersOf(Stream<String> names) {
        return Readers.union(names.map(name -> undeclaredReaders.getOrDefault(name, Readers.NONE)));
    }

    /** Returns the tables that {@code @Synchronize} names, or null unless all entities and collections on this name have it. */
    public @Nullable Set<String> declaredTablesOf(String name) {
        return declared.get(name);
    }

    boolean hasSynchronize(Role role) {
        return declaredByRoles.containsKey(role.name());
    }

    /** Returns whether an entity or collection that can be updated is mapped to this name, which is rare for a view. */
    public boolean isWritable(String name) {
        return writable.contains(name);
    }
}
