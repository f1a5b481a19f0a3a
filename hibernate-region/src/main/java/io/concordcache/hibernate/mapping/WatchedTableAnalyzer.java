package io.concordcache.hibernate.mapping;

import io.concordcache.hibernate.compat.reflect.ModelInternals;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.boot.Metadata;
import org.hibernate.boot.model.naming.Identifier;
import org.hibernate.boot.model.relational.QualifiedTableName;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.mapping.Collection;
import org.hibernate.mapping.Component;
import org.hibernate.mapping.DenormalizedTable;
import org.hibernate.mapping.JoinedSubclass;
import org.hibernate.mapping.PersistentClass;
import org.hibernate.mapping.Property;
import org.hibernate.mapping.RootClass;
import org.hibernate.mapping.Table;
import org.hibernate.mapping.Value;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/** Derives the {@link WatchedTable}s from a mapping. */
public final class WatchedTableAnalyzer {
    private final Metadata metadata;
    private final SessionFactoryImplementor factory;
    private final CacheMapping mapping;
    private final Map<Table, Set<WatchedTable.Key>> keys = new HashMap<>();
    private final Map<Table, Set<String>> identityColumns = new HashMap<>();

    public WatchedTableAnalyzer(Metadata metadata, SessionFactoryImplementor factory, CacheMapping mapping) {
        this.metadata = metadata;
        this.factory = factory;
        this.mapping = mapping;
        metadata.getEntityBindings().forEach(this::addEntity);
        metadata.getCollectionBindings().forEach(this::addCollection);
    }

    /**
     * Returns the tables that some entities and their collections are read from, ordered by name. Omits those of which nothing is cached.
     *
     * @param roots the names of root entities
     * @param further names of tables, as in SQL
     * @param excludedFromQueries normalized names
     */
    public List<WatchedTable> tablesOf(Set<String> roots, List<String> further, List<String> excludedFromQueries) {
        Set<String> names = DependencyAnalyzer.analyze(metadata).stream()
                .filter(each -> roots.contains(rootOf(each.role())))
                .map(Dependency::table)
                .filter(table -> !mapping.graph().dependenciesOn(table).isEmpty()
                        || (factory.getSessionFactoryOptions().isQueryCacheEnabled()
                                && !excludedFromQueries.contains(table)))
                .collect(Collectors.toCollection(HashSet::new));
        further.forEach(table -> names.add(SqlNames.normalize(table)));

        Set<String> mapped = new HashSet<>();
        List<WatchedTable> tables = new ArrayList<>();
        for (Table table : metadata.collectTableMappings()) {
            mapped.add(Bindings.name(table));
            if (names.contains(Bindings.name(table)) && table.isPhysicalTable()) {
                tables.add(ofMapped(table, further));
            }
        }
        Stream.of(
                        further.stream(),
                        metadata.getEntityBindings().stream().flatMap(each -> each.getSynchronizedTables().stream()),
                        metadata.getCollectionBindings().stream()
                                .flatMap(each -> each.getSynchronizedTables().stream()))
                .flatMap(declared -> declared)
                .distinct()
                .filter(table ->
                        names.contains(SqlNames.normalize(table)) && !mapped.contains(SqlNames.normalize(table)))
                .forEach(table -> tables.add(ofUnmapped(table, further)));
        tables.sort(Comparator.comparing(table -> table.identifier().render()));
        return List.copyOf(tables);
    }

    /** Returns all tables that the mapping defines. */
    public List<WatchedTable> mappedTables() {
        return metadata.collectTableMappings().stream()
                .filter(Table::isPhysicalTable)
                .map(table -> ofMapped(table, List.of()))
                .toList();
    }

    private String rootOf(Role role) {
        return role.kind() == Role.Kind.COLLECTION
                ? metadata.getCollectionBinding(role.name())
                        .getOwner()
                        .getRootClass()
                        .getEntityName()
                : role.name();
    }

    private WatchedTable ofMapped(Table table, List<String> further) {
        String name = Bindings.name(table);
        return new WatchedTable(
                name,
                qualified(table.getQualifiedTableName()),
                spaces(name, further),
                identityColumns.getOrDefault(table, Set.of()),
                List.copyOf(keys.getOrDefault(table, Set.of())),
                table.isView()
                        || metadata.getEntityBindings().stream()
                                .anyMatch(each -> table.equals(each.getTable())
                                        && !each.getSynchronizedTables().isEmpty()));
    }

    private WatchedTable ofUnmapped(String table, List<String> further) {
        String name = SqlNames.normalize(table);
        int dot = table.lastIndexOf('.');
        QualifiedTableName identifier = new QualifiedTableName(
                null,
                dot < 0 ? null : Identifier.toIdentifier(table.substring(0, dot)),
                Identifier.toIdentifier(table.substring(dot + 1)));
        return new WatchedTable(name, qualified(identifier), spaces(name, further), Set.of(), List.of(), false);
    }

    private QualifiedTableName qualified(QualifiedTableName table) {
        return new QualifiedTableName(
                null,
                factory.getSqlStringGenerationContext().schemaWithDefault(table.getSchemaName()),
                table.getTableName());
    }

    private Set<String> spaces(String table, List<String> further) {
        Set<String> spaces = new TreeSet<>(mapping.graph().querySpacesOf(table));
        further.stream().filter(each -> SqlNames.normalize(each).equals(table)).forEach(spaces::add);
        return spaces;
    }

    private void addEntity(PersistentClass entity) {
        RootClass root = entity.getRootClass();
        Role role = new Role(Role.Kind.ENTITY, root.getEntityName());
        Value tenant = tenantOf(root);
        if (entity instanceof JoinedSubclass) {
            addRow(role, entity.getTable(), entity.getKey(), null);
        } else if (entity.getSuperclass() == null || entity.getTable() instanceof DenormalizedTable) {
            addRow(role, entity.getTable(), root.getIdentifier(), tenant);
            addIdentity(entity.getTable(), root.getDiscriminator());
        }
        entity.getJoins().forEach(join -> addRow(role, join.getTable(), join.getKey(), null));
    }

    private @Nullable Value tenantOf(RootClass entity) {
        EntityPersister persister = factory.getMappingMetamodel().getEntityDescriptor(entity.getEntityName());
        int index = ModelInternals.tenantAttribute(persister);
        return index < 0
                ? null
                : entity.getProperty(persister.getPropertyNames()[index]).getValue();
    }

    private void addRow(Role role, Table table, Value key, @Nullable Value tenant) {
        addIdentity(table, key);
        addIdentity(table, tenant);
        addKey(role, table, key, tenant);
    }

    private void addIdentity(Table table, @Nullable Value value) {
        identityColumns
                .computeIfAbsent(table, first -> new TreeSet<>())
                .addAll(Bindings.columns(Stream.ofNullable(value)));
    }

    private void addCollection(Collection collection) {
        if (collection.getReferencedPropertyName() != null
                || KeyColumn.of(collection.getOwner().getIdentifier()) == null) {
            return;
        }
        Role role = new Role(Role.Kind.COLLECTION, collection.getRole());
        addKey(role, collection.getCollectionTable(), collection.getKey(), null);
        PersistentClass element = Bindings.target(metadata, collection.getElement());
        if (element != null && collection.isOneToMany() && element.getTable().equals(collection.getCollectionTable())) {
            Bindings.tables(element)
                    .filter(DenormalizedTable.class::isInstance)
                    .forEach(table -> addKey(role, table, collection.getKey(), null));
        }
    }

    private void addKey(Role role, Table table, Value key, @Nullable Value tenant) {
        KeyColumn tenantColumn = tenant == null ? null : KeyColumn.of(tenant);
        if (CacheMapping.access(factory, role) == null
                || mapping.limitations().hasAmbiguousKeys(role)
                || (tenantColumn == null && CacheMapping.hasTenants(factory))) {
            return;
        }
        List<Value> parts = key instanceof Component component && component.getTypeName() == null
                ? component.getProperties().stream().map(Property::getValue).toList()
                : List.of(key);
        List<KeyColumn> columns = parts.stream()
                .flatMap(part -> Stream.ofNullable(KeyColumn.of(part)))
                .toList();
        if (columns.size() == parts.size()) {
            keys.computeIfAbsent(table, first -> new LinkedHashSet<>())
                    .add(new WatchedTable.Key(role, columns, key instanceof Component, tenantColumn));
        }
    }
}
