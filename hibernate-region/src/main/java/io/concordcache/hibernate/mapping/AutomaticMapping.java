package io.concordcache.hibernate.mapping;

import io.concordcache.hibernate.compat.reflect.CacheAnnotations;
import jakarta.persistence.SharedCacheMode;
import java.sql.Blob;
import java.sql.Clob;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.boot.Metadata;
import org.hibernate.boot.spi.MetadataImplementor;
import org.hibernate.boot.spi.SessionFactoryOptions;
import org.hibernate.cache.spi.access.AccessType;
import org.hibernate.mapping.Collection;
import org.hibernate.mapping.PersistentClass;
import org.hibernate.mapping.RootClass;
import org.hibernate.mapping.Value;

/**
 * What automatic caching adds to the annotations of a mapping. See docs/adr/0069-automatic-caching.md.
 *
 * @param roles those that are cached although the mapping does not ask for it
 * @param queryTables the normalized names of the tables that a query without a hint may read from the cache
 * @param excludedTables the normalized names of the tables that these roles must not read
 */
public record AutomaticMapping(Set<Role> roles, Set<String> queryTables, Set<String> excludedTables) {
    /** Adds nothing. */
    public static final AutomaticMapping NONE = new AutomaticMapping(Set.of(), Set.of(), Set.of());

    private static final String READ_WRITE = AccessType.READ_WRITE.getExternalName();

    /**
     * Marks as cached each role that the mapping says nothing about, unless it reads an excluded table or has a limitation. Must be called before the
     * regions are built.
     *
     * @param excludedTables normalized names. The tables of the entities and collections that refuse caching are added
     */
    public static AutomaticMapping apply(
            Metadata metadata,
            SessionFactoryOptions options,
            CacheAnnotations annotations,
            List<String> excludedTables) {
        if (!options.isSecondLevelCacheEnabled()
                || (metadata instanceof MetadataImplementor built
                        && built.getMetadataBuildingOptions().getSharedCacheMode() == SharedCacheMode.NONE)) {
            return NONE;
        }
        CacheAnnotations.removeDefaultHints(metadata);
        Set<String> excluded = new HashSet<>(excludedTables);
        Bindings.roots(metadata)
                .filter(root -> root.getSubclassClosure().stream().anyMatch(annotations::refusesCaching))
                .flatMap(AutomaticMapping::tablesOf)
                .forEach(excluded::add);
        Set<Role> roles = new HashSet<>();
        Bindings.roots(metadata).flatMap(AutomaticMapping::uncachedRoles).forEach(roles::add);
        for (Collection each : metadata.getCollectionBindings()) {
            if (each.getCacheConcurrencyStrategy() != null) {
                continue;
            }
            if (!annotations.refusesCaching(each)) {
                if (HitPathCheck.problemOf(each, metadata) == null
                        && tablesOf(each.getOwner()).noneMatch(excluded::contains)) {
                    roles.add(new Role(Role.Kind.COLLECTION, each.getRole()));
                }
            } else if (!each.isOneToMany()) {
                excluded.add(Bindings.name(each.getCollectionTable()));
            }
        }
        DependencyAnalyzer.analyze(metadata).stream()
                .filter(dependency -> excluded.contains(dependency.table()))
                .forEach(dependency -> roles.remove(dependency.role()));
        MappingLimitations limitations = new MappingLimitations(metadata, options, Set.copyOf(roles));
        roles.removeIf(limitations::hasDrawback);

        Bindings.roots(metadata).forEach(root -> markEntity(metadata, root, roles));
        metadata.getCollectionBindings().forEach(each -> markCollection(metadata, each, roles));

        Set<String> excludedForRoles = Set.copyOf(excluded);
        excluded.addAll(tablesWithLobs(metadata));
        return new AutomaticMapping(
                Set.copyOf(roles),
                metadata.collectTableMappings().stream()
                        .map(Bindings::name)
                        .filter(table -> !excluded.contains(table) && !limitations.isBypassedSpace(table))
                        .collect(Collectors.toUnmodifiableSet()),
                excludedForRoles);
    }

    /** Returns whether a role would have been left out if the mapping had shown that it reads these tables. */
    public boolean excludes(Role role, Set<String> tables) {
        return !tables.isEmpty() && roles.contains(role) && !Collections.disjoint(tables, excludedTables);
    }

    private static Stream<String> tablesOf(PersistentClass entity) {
        return Bindings.tables(entity).map(Bindings::name);
    }

    private static Stream<Role> uncachedRoles(RootClass root) {
        Stream.Builder<Role> roles = Stream.builder();
        if (!isCached(root)) {
            roles.add(new Role(Role.Kind.ENTITY, root.getEntityName()));
        }
        if (root.hasNaturalId() && root.getNaturalIdCacheRegionName() == null) {
            roles.add(new Role(Role.Kind.NATURAL_ID, root.getEntityName()));
        }
        return roles.build();
    }

    private static boolean isCached(PersistentClass entity) {
        return entity.getRootClass().getSubclassClosure().stream().anyMatch(PersistentClass::isCached);
    }

    /** Replaces the default access type, which could forbid updates. */
    private static void markEntity(Metadata metadata, RootClass root, Set<Role> roles) {
        Role entity = new Role(Role.Kind.ENTITY, root.getEntityName());
        if (HitPathCheck.failsToDisassemble(metadata, Bindings.values(root))) {
            roles.remove(entity);
        } else if (roles.contains(entity)) {
            root.setCacheConcurrencyStrategy(READ_WRITE);
            root.setLazyPropertiesCacheable(false); // a hit would initialize them
            root.getSubclassClosure().forEach(each -> each.setCached(true));
        }
        Role naturalId = new Role(Role.Kind.NATURAL_ID, root.getEntityName());
        if (!isCached(root)) {
            roles.remove(naturalId);
        } else if (roles.contains(naturalId)) {
            root.setNaturalIdCacheRegionName(naturalId.label());
        }
    }

    /** A cached collection has only the ids of its entities, so without them a hit would save no SQL. */
    private static void markCollection(Metadata metadata, Collection collection, Set<Role> roles) {
        Role role = new Role(Role.Kind.COLLECTION, collection.getRole());
        PersistentClass elements = Bindings.target(metadata, collection.getElement());
        if (elements != null && !isCached(elements)) {
            roles.remove(role);
        } else if (roles.contains(role)) {
            collection.setCacheConcurrencyStrategy(READ_WRITE);
        }
    }

    private static List<String> tablesWithLobs(Metadata metadata) {
        return Stream.concat(
                        Bindings.roots(metadata)
                                .filter(root -> hasLob(metadata, Bindings.values(root)))
                                .flatMap(AutomaticMapping::tablesOf),
                        metadata.getCollectionBindings().stream()
                                .filter(each -> hasLob(metadata, Bindings.values(each)))
                                .map(each -> Bindings.name(each.getCollectionTable())))
                .toList();
    }

    /** A query result holds the values of the columns, before any converter, and a LOB locator ends with its transaction. */
    private static boolean hasLob(Metadata metadata, Stream<Value> values) {
        return values.flatMap(value -> Bindings.basicValues(metadata, value))
                .map(value -> value.resolve().getRelationalJavaType().getJavaTypeClass())
                .anyMatch(type -> Blob.class.isAssignableFrom(type) || Clob.class.isAssignableFrom(type));
    }
}
