package io.concordcache.hibernate.mapping;

import io.concordcache.hibernate.compat.reflect.ModelInternals;
import io.concordcache.hibernate.compat.statement.MutationType;
import io.concordcache.hibernate.sql.SqlWrite;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.boot.Metadata;
import org.hibernate.boot.model.naming.Identifier;
import org.hibernate.boot.model.relational.QualifiedTableName;
import org.hibernate.boot.model.relational.SqlStringGenerationContext;
import org.hibernate.cache.spi.access.CachedDomainDataAccess;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.mapping.Collection;
import org.hibernate.mapping.OneToMany;
import org.hibernate.mapping.PersistentClass;
import org.hibernate.mapping.RootClass;
import org.hibernate.mapping.Table;
import org.hibernate.metamodel.spi.MappingMetamodelImplementor;
import org.jspecify.annotations.Nullable;

/** All that the cache needs to know of a session factory's mapping. Does not retain Hibernate's boot model. Immutable. */
public final class CacheMapping {

    /** The name of the filter by which Hibernate implements {@code @TenantId}. */
    public static final String TENANT_FILTER = "_tenantId";

    private final Map<Role, String> signatures = new HashMap<>();
    private final Map<String, EntityColumns> entities = new HashMap<>();
    private final Map<String, Set<String>> collectionColumns = new HashMap<>();
    private final Set<String> fullyUpdated = new HashSet<>();
    private final Set<Role> perTenant = new HashSet<>();
    private final Map<Role, SqlInputs.Name> tablesOfTenants = new HashMap<>();
    private final Map<String, String> customLoaders = new HashMap<>();
    private final Set<String> joinColumnLists = new HashSet<>();
    private final Set<String> withSnapshots = new HashSet<>();
    private final Map<Role, KeyShape> keyShapes = new HashMap<>();
    private final Map<Role, RoleSources.Result> sources = new HashMap<>();
    private final Map<String, MappedTable> mappedTables;
    private final Map<String, PlainTable> plainTables;
    private final String querySignature;
    private final MappingLimitations limitations;
    private final DependencyGraph graph;
    private final ViewCandidates viewCandidates;
    private final List<QualifiedTableName> allTables;
    private final List<QualifiedTableName> tables;
    private final Set<Identifier> namespaces;

    /**
     * How a concrete entity class is written.
     *
     * @param afterInsert takes an array of the identifier and the state
     */
    public record EntityColumns(EntityLayout layout, WrittenStateCheck afterInsert, WrittenStateCheck afterUpdate) {}

    /**
     * Must be called after the session factory has built its persisters.
     *
     * @param furtherSpaces the tables that the settings name for native queries
     */
    public CacheMapping(Metadata metadata, SessionFactoryImplementor factory, List<String> furtherSpaces) {
        SqlStringGenerationContext names = factory.getSqlStringGenerationContext();
        MappingSignatures describer = new MappingSignatures(metadata, names);
        Predicate<PersistentClass> isPerTenant = perTenantRule(metadata, factory);
        Bindings.roots(metadata).forEach(root -> {
            if (root.getLoaderName() != null) {
                customLoaders.put(root.getEntityName(), Bindings.loader(metadata, root.getLoaderName()));
            }
            add(new Role(Role.Kind.ENTITY, root.getEntityName()), describer.ofEntity(root), root, isPerTenant, factory);
            add(
                    new Role(Role.Kind.NATURAL_ID, root.getEntityName()),
                    describer.ofNaturalId(root),
                    root,
                    isPerTenant,
                    factory);
        });
        for (Collection each : metadata.getCollectionBindings()) {
            add(
                    new Role(Role.Kind.COLLECTION, each.getRole()),
                    describer.ofCollection(each),
                    each.getOwner(),
                    isPerTenant,
                    factory);
            if (each.getLoaderName() != null) {
                customLoaders.put(each.getRole(), Bindings.loader(metadata, each.getLoaderName()));
            }
            if (each.isOneToMany()) {
                collectionColumns.put(each.getRole(), Bindings.columns(Bindings.values(each)));
            }
            if (isJoinColumnList(each)) {
                joinColumnLists.add(each.getRole());
            }
        }
        metadata.getEntityBindings().forEach(each -> entities.put(each.getEntityName(), columns(metadata, each)));
        metadata.getEntityBindings().stream()
                .filter(WrittenStateCheck::updatesAllColumns)
                .forEach(each -> fullyUpdated.add(each.getEntityName()));
        querySignature = UUID.nameUUIDFromBytes(signatures.values().stream()
                        .sorted()
                        .collect(Collectors.joining())
                        .getBytes(StandardCharsets.UTF_8))
                .toString();
        boolean cachesQueries = factory.getSessionFactoryOptions().isQueryCacheEnabled();
        signatures.keySet().stream()
                .filter(role -> cachesQueries || access(factory, role) != null)
                .forEach(role -> sources.put(role, RoleSources.of(role, metadata, names)));
        signatures.keySet().removeIf(role -> access(factory, role) == null);
        limitations = new MappingLimitations(metadata, factory.getSessionFactoryOptions(), signatures.keySet());
        List<Dependency> dependencies = DependencyAnalyzer.analyze(metadata);
        graph = DependencyGraph.of(metadata, factory, dependencies, signatures.keySet(), furtherSpaces);
        viewCandidates = new ViewCandidates(metadata, factory, dependencies, graph, signatures.keySet());
        sources.forEach((role, ofRole) -> viewCandidates.declareFragments(role, ofRole.fragments()));
        mappedTables = MappedTable.allOf(metadata, names, factory);
        plainTables = cachesQueries ? PlainTable.allOf(metadata) : Map.of();
        signatures
                .keySet()
                .forEach(role -> Optional.ofNullable(keyShape(metadata, role, factory))
                        .ifPresent(shape -> keyShapes.put(role, shape)));
        Bindings.roots(metadata).filter(this::needsSnapshots).forEach(root -> withSnapshots.add(root.getEntityName()));
        Set<String> read = cachedRoles().stream()
                .flatMap(role -> sourcesOf(role).stream())
                .map(SqlNames::normalize)
                .collect(Collectors.toSet());
        allTables = metadata.collectTableMappings().stream()
                .filter(Table::isPhysicalTable)
                .map(table -> new QualifiedTableName(
                        names.catalogWithDefault(table.getCatalogIdentifier()),
                        names.schemaWithDefault(table.getSchemaIdentifier()),
                        table.getNameIdentifier()))
                .toList();
        tables = allTables.stream()
                .filter(table -> {
                    String name = SqlNames.normalize(table.getTableName().getText());
                    return cachesQueries || read.contains(name) || needsColumns(name);
                })
                .toList();
        namespaces = metadata.collectTableMappings().stream()
                .flatMap(table -> Stream.of(
                        names.catalogWithDefault(table.getCatalogIdentifier()),
                        names.schemaWithDefault(table.getSchemaIdentifier())))
                .filter(Objects::nonNull)
                .collect(Collectors.toSet());
    }

    private static @Nullable KeyShape keyShape(Metadata metadata, Role role, SessionFactoryImplementor factory) {
        return switch (role.kind()) {
            case ENTITY ->
                KeyShape.of(metadata, metadata.getEntityBinding(role.name()).getIdentifier(), factory);
            case COLLECTION ->
                KeyShape.of(metadata, metadata.getCollectionBinding(role.name()).getKey(), factory);
            case NATURAL_ID ->
                KeyShape.ofNaturalId(
                        metadata, metadata.getEntityBinding(role.name()).getRootClass());
        };
    }

    /** Returns null if the keys of a cached role cannot be built from columns. */
    public @Nullable KeyShape keyShape(Role role) {
        return keyShapes.get(role);
    }

    private static boolean isJoinColumnList(Collection collection) {
        return collection.getElement() instanceof OneToMany elements
                && collection.getMappedByProperty() == null
                && !collection.isMap()
                && collection.getLoaderName() == null
                && KeyColumn.of(collection.getKey()) != null
                && KeyColumn.of(elements.getAssociatedClass().getIdentifier()) != null;
    }

    /** Returns whether a one-to-many collection without {@code mappedBy} caches just the JDBC values of its elements' identifiers, under that of its key. */
    public boolean isJoinColumnList(String collectionRole) {
        return joinColumnLists.contains(collectionRole);
    }

    private boolean needsSnapshots(RootClass root) {
        boolean mayLoseNaturalId = signatures.containsKey(new Role(Role.Kind.NATURAL_ID, root.getEntityName()));
        return mayLoseNaturalId
                || plainTables.containsKey(Bindings.name(root.getTable()))
                || Bindings.isSoftDeletable(root)
                || Bindings.tables(root)
                        .flatMap(table -> graph.dependenciesOn(Bindings.name(table)).stream())
                        .anyMatch(each ->
                                !each.isPerEntry() || !each.role().name().equals(root.getEntityName()));
    }

    /** Returns whether an entity's row is read by query results or other entries than its own, or can be soft-deleted. */
    public boolean needsSnapshots(String rootEntityName) {
        return withSnapshots.contains(rootEntityName);
    }

    public Set<Role> cachedRoles() {
        return Collections.unmodifiableSet(signatures.keySet());
    }

    /** Returns a table without columns if none is mapped under this normalized name. */
    public MappedTable table(String name) {
        return Objects.requireNonNullElseGet(mappedTables.get(name), () -> new MappedTable(name));
    }

    /** Returns null if the table is not plain, or the query cache is off. */
    public @Nullable PlainTable plainTable(String name) {
        return plainTables.get(name);
    }

    /** Returns the {@linkplain MappedTable#foreignWrites foreign writes} of all tables. */
    public Set<SqlWrite> foreignWrites() {
        return mappedTables.values().stream()
                .flatMap(table -> table.foreignWrites().stream())
                .collect(Collectors.toSet());
    }

    private void add(
            Role role,
            String signature,
            PersistentClass owner,
            Predicate<PersistentClass> isPerTenant,
            SessionFactoryImplementor factory) {
        signatures.put(role, role.kind() + signature);
        if (isPerTenant.test(owner)) {
            perTenant.add(role);
            if (hasSchemaPerTenant(factory) && owner.getRootTable().isPhysicalTable()) {
                tablesOfTenants.put(
                        role,
                        SqlInputs.Name.of(
                                owner.getRootTable().getQualifiedTableName().render()));
            }
        }
    }

    private static boolean hasSchemaPerTenant(SessionFactoryImplementor factory) {
        return factory.getSessionFactoryOptions().isMultiTenancyEnabled()
                && !factory.getDefinedFilterNames().contains(TENANT_FILTER);
    }

    /** With a schema per tenant, shared tables are those that name their schema while others do not. */
    private static Predicate<PersistentClass> perTenantRule(Metadata metadata, SessionFactoryImplementor factory) {
        Predicate<PersistentClass> isQualified = entity -> entity.getRootTable().getSchema() != null
                || entity.getRootTable().getCatalog() != null;
        if (hasSchemaPerTenant(factory)) {
            return Bindings.roots(metadata).allMatch(isQualified) ? entity -> true : isQualified.negate();
        }
        return entity -> ModelInternals.tenantAttribute(
                        factory.getMappingMetamodel().getEntityDescriptor(entity.getEntityName()))
                >= 0;
    }

    private static EntityColumns columns(Metadata metadata, PersistentClass entity) {
        return new EntityColumns(
                EntityLayout.of(metadata, entity),
                WrittenStateCheck.of(metadata, entity, MutationType.INSERT),
                WrittenStateCheck.of(metadata, entity, MutationType.UPDATE));
    }

    /** Returns whether the session factory is configured for tenants. */
    public static boolean hasTenants(SessionFactoryImplementor factory) {
        return factory.getSessionFactoryOptions().isMultiTenancyEnabled()
                || factory.getCurrentTenantIdentifierResolver() != null
                || factory.getDefinedFilterNames().contains(TENANT_FILTER);
    }

    /** Returns the access strategy of a role, or null if the role is not cached. */
    public static @Nullable CachedDomainDataAccess access(SessionFactoryImplementor factory, Role role) {
        MappingMetamodelImplementor model = factory.getMappingMetamodel();
        return switch (role.kind()) {
            case ENTITY -> model.getEntityDescriptor(role.name()).getCacheAccessStrategy();
            case NATURAL_ID -> model.getEntityDescriptor(role.name()).getNaturalIdCacheAccessStrategy();
            case COLLECTION -> model.getCollectionDescriptor(role.name()).getCacheAccessStrategy();
        };
    }

    /** Returns the {@linkplain MappingSignatures signature} of a cached role, or null if its values must not be served. */
    public @Nullable String signature(Role role) {
        return limitations.isBypassed(role) ? null : signatures.get(role);
    }

    /** Returns the signature of the whole mapping, any part of which may shape a query's result. */
    public String querySignature() {
        return querySignature;
    }

    /** Returns whether the mapping gives each row of the role to one tenant. Other rows are cached once for each tenant that reads them. */
    public boolean isPerTenant(Role role) {
        return perTenant.contains(role);
    }

    /** Returns the root table of each role that counts as one tenant's only because each tenant has its own schema or database. */
    public Map<Role, SqlInputs.Name> tablesOfTenants() {
        return Collections.unmodifiableMap(tablesOfTenants);
    }

    /** Returns the SQL of the role's custom loader, or null if Hibernate generates it. */
    public @Nullable String loaderSql(Role role) {
        return customLoaders.get(role.name());
    }

    /** Returns whether each update of a concrete entity class writes its whole state. */
    public boolean updatesAllColumns(String entityName) {
        return fullyUpdated.contains(entityName);
    }

    public EntityColumns entity(String entityName) {
        return Objects.requireNonNull(entities.get(entityName), entityName);
    }

    /** Returns the columns that a collection writes in the table of its elements, or null if it has a table of its own. */
    public @Nullable Set<String> joinColumns(String collectionRole) {
        return collectionColumns.get(collectionRole);
    }

    public MappingLimitations limitations() {
        return limitations;
    }

    /** Returns the dependencies that the mapping shows. {@link ViewGraph} adds those through views. */
    public DependencyGraph graph() {
        return graph;
    }

    public ViewCandidates viewCandidates() {
        return viewCandidates;
    }

    /** Returns the catalogs and schemas that the mapping names. */
    public Set<Identifier> namespaces() {
        return namespaces;
    }

    /** Returns all mapped tables, each of which may be a view through which Hibernate writes cached rows. */
    public List<QualifiedTableName> allTables() {
        return allTables;
    }

    /** Returns the tables whose content may be cached. */
    public List<QualifiedTableName> tables() {
        return tables;
    }

    /** Returns whether a table has state or keys of a cached role, or may have guards. */
    public boolean needsColumns(String table) {
        return !graph.dependenciesOn(table).isEmpty()
                || limitations.hasTextKeyIn(table)
                || plainTables.containsKey(table);
    }

    /** Returns the {@linkplain SqlNames#qualified qualified names} of the tables and views that a load of a cached role may read, mapped or not. */
    public Set<String> sourcesOf(Role role) {
        RoleSources.Result ofRole = sources.get(role);
        return ofRole == null ? Set.of() : ofRole.names();
    }

    /** Returns what the mapping names for each role that is cached, or that a cached query may select. */
    public Map<Role, RoleSources.Result> sources() {
        return Collections.unmodifiableMap(sources);
    }
}
