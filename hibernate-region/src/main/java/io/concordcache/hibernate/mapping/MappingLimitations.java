package io.concordcache.hibernate.mapping;

import java.math.BigDecimal;
import java.sql.Blob;
import java.sql.Clob;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.hibernate.boot.Metadata;
import org.hibernate.boot.spi.SessionFactoryOptions;
import org.hibernate.dialect.Dialect;
import org.hibernate.dialect.MySQLDialect;
import org.hibernate.dialect.SQLServerDialect;
import org.hibernate.engine.spi.FilterDefinition;
import org.hibernate.mapping.BasicValue;
import org.hibernate.mapping.Collection;
import org.hibernate.mapping.Column;
import org.hibernate.mapping.Component;
import org.hibernate.mapping.ManyToOne;
import org.hibernate.mapping.OneToOne;
import org.hibernate.mapping.PersistentClass;
import org.hibernate.mapping.Property;
import org.hibernate.mapping.RootClass;
import org.hibernate.mapping.ToOne;
import org.hibernate.mapping.Value;

/** Finds the mappings that Hibernate gets wrong with any cache. Each causes a warning, and bypasses the cache if that helps. Immutable. */
public final class MappingLimitations {
    private static final Pattern IGNORES_CASE = Pattern.compile("(?i)ignorecase|citext|_ci\\b");
    private static final Pattern RESPECTS_CASE = Pattern.compile("(?i)_bin|_cs|binary");

    private final Set<Role> cached;
    private final boolean ignoresCaseByDefault;
    private final Set<Role> ambiguousKeys = new HashSet<>();
    private final Set<String> warnings = new TreeSet<>();
    private final Set<Role> bypassedRoles = new HashSet<>();
    private final Set<String> bypassedTables = new HashSet<>();

    MappingLimitations(Metadata metadata, SessionFactoryOptions options, Set<Role> cached) {
        this.cached = cached;
        Dialect dialect = metadata.getDatabase().getDialect();
        ignoresCaseByDefault = dialect instanceof MySQLDialect || dialect instanceof SQLServerDialect;
        metadata.getCollectionBindings()
                .forEach(each -> checkKey(
                        new Role(Role.Kind.COLLECTION, each.getRole()),
                        Stream.of(each.getOwner().getIdentifier())));
        warnings.addAll(VolatileSqlCheck.warnings(metadata, cached));
        metadata.getCollectionBindings().stream().filter(Collection::isArray).forEach(this::checkArray);
        Bindings.roots(metadata).forEach(root -> {
            boolean isCached = cached.contains(new Role(Role.Kind.ENTITY, root.getEntityName()));
            checkKey(new Role(Role.Kind.ENTITY, root.getEntityName()), Stream.of(root.getIdentifier()));
            checkKey(
                    new Role(Role.Kind.NATURAL_ID, root.getEntityName()),
                    root.getProperties().stream()
                            .filter(Property::isNaturalIdentifier)
                            .map(Property::getValue));
            for (Property property : root.getSubclassPropertyClosure()) {
                String name = root.getEntityName() + "." + property.getName();
                if (options.isQueryCacheEnabled()) {
                    checkQueryResults(name, property.getValue(), root, metadata);
                }
                if (isCached) {
                    Bindings.leaves(property.getValue())
                            .forEach(value -> checkAttribute(name, value, metadata, options));
                }
            }
        });
    }

    /** Hibernate loses an array that it reads from the cache, and deletes its rows at the next flush. */
    private void checkArray(Collection array) {
        List<Role> roles = List.of(
                new Role(Role.Kind.COLLECTION, array.getRole()),
                new Role(Role.Kind.ENTITY, array.getOwner().getRootClass().getEntityName()));
        if (!Collections.disjoint(cached, roles)) {
            bypassedRoles.addAll(roles);
            warnings.add(
                    array.getRole()
                            + " is an array, which Hibernate cannot read from a cache, so it and its owner are read from the database. Use a List");
        }
    }

    /** Hibernate omits the discriminator of an embeddable, and the foreign key of a fetch join, from a cached result. */
    private void checkQueryResults(String name, Value value, RootClass owner, Metadata metadata) {
        boolean mayDangle = Bindings.leaves(value)
                .anyMatch(each -> each instanceof ManyToOne key
                        && (key.getNotFoundAction() != null || (key.isNullable() && hasLoadFilter(key, metadata))));
        if (mayDangle || isPolymorphic(value)) {
            Bindings.tables(owner).map(Bindings::name).forEach(bypassedTables::add);
            warnings.add("Hibernate cannot read " + name
                    + " from the query cache, so queries on its table go to the database. To cache them, "
                    + (mayDangle
                            ? "make its column NOT NULL, without @NotFound"
                            : "map the polymorphic embeddable as an entity"));
        }
    }

    /** Includes the filter of {@code @TenantId}. The type that names an entity's filters differs between Hibernate versions, so any counts. */
    private static boolean hasLoadFilter(ManyToOne reference, Metadata metadata) {
        PersistentClass target = Bindings.target(metadata, reference);
        return target != null
                && !target.getFilters().isEmpty()
                && metadata.getFilterDefinitions().values().stream().anyMatch(FilterDefinition::isAppliedToLoadByKey);
    }

    private void checkKey(Role role, Stream<Value> parts) {
        if (cached.contains(role)
                && parts.flatMap(Bindings::leaves)
                        .anyMatch(part -> hasType(part, BigDecimal.class)
                                || (hasType(part, String.class) && ignoresCase(part)))) {
            ambiguousKeys.add(role);
            warnings.add(
                    "The " + (role.kind() == Role.Kind.NATURAL_ID ? "natural id" : "identifier") + " of " + role.name()
                            + " may have values that differ in Java but not in the database, by case or scale,"
                            + " so each change clears its region. To avoid that, use an integer or UUID, or declare a case-sensitive collation with @Collate");
        }
    }

    private boolean ignoresCase(Value value) {
        String type = value.getSelectables().get(0) instanceof Column column
                ? column.getSqlType() + " " + column.getCollation()
                : "";
        return ignoresCaseByDefault
                ? !RESPECTS_CASE.matcher(type).find()
                : IGNORES_CASE.matcher(type).find();
    }

    private void checkAttribute(String name, Value value, Metadata metadata, SessionFactoryOptions options) {
        if (hasType(value, Clob.class) || hasType(value, Blob.class)) {
            warnings.add(
                    name
                            + " is a LOB locator, which Hibernate refuses to cache. Use String or byte[], or do not cache the entity");
        }
        PersistentClass target = Bindings.target(metadata, value);
        if (target != null
                && (options.getDefaultBatchFetchSize() > 1 || target.getBatchSize() > 1)
                && mayLackItsTarget(value, target)) {
            warnings.add(
                    name
                            + " may refer to a hidden or absent row. With batch fetching, Hibernate then gives a cached entity a broken proxy instead of null. Disable batch fetching, or do not cache the entity");
        }
    }

    private static boolean mayLackItsTarget(Value value, PersistentClass target) {
        if (value instanceof OneToOne inverse && !inverse.isConstrained()) {
            return inverse.getMappedByProperty() == null
                    || target.getPropertyClosure().stream()
                            .anyMatch(each -> each.getName().equals(inverse.getMappedByProperty())
                                    && target.getIdentifier().getSelectables().containsAll(each.getSelectables()));
        }
        return value instanceof ToOne reference
                && !reference.isLazy()
                && !Bindings.restrictions(target).isEmpty();
    }

    private static boolean hasType(Value value, Class<?> type) {
        return value instanceof BasicValue
                && type.isAssignableFrom(value.getType().getReturnedClass());
    }

    private static boolean isPolymorphic(Value value) {
        return value instanceof Component component
                && (component.isPolymorphic()
                        || component.getProperties().stream().anyMatch(each -> isPolymorphic(each.getValue())));
    }

    /** Returns messages that name the attribute and the remedy. */
    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    /** Returns whether several keys may denote one row. */
    public boolean hasAmbiguousKeys(Role role) {
        return ambiguousKeys.contains(role);
    }

    boolean isBypassed(Role role) {
        return bypassedRoles.contains(role);
    }

    public boolean isBypassedSpace(Object space) {
        return !bypassedTables.isEmpty() && bypassedTables.contains(SqlNames.normalize(String.valueOf(space)));
    }
}
