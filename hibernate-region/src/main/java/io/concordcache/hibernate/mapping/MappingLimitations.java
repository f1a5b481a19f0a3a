package io.concordcache.hibernate.mapping;

import io.concordcache.raft.marshal.ImmutableTypes;
import java.math.BigDecimal;
import java.sql.Blob;
import java.sql.Clob;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.ZonedDateTime;
import java.util.Calendar;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.hibernate.boot.Metadata;
import org.hibernate.boot.spi.SessionFactoryOptions;
import org.hibernate.dialect.Dialect;
import org.hibernate.engine.spi.FilterDefinition;
import org.hibernate.mapping.BasicValue;
import org.hibernate.mapping.Collection;
import org.hibernate.mapping.Column;
import org.hibernate.mapping.Component;
import org.hibernate.mapping.ManyToOne;
import org.hibernate.mapping.PersistentClass;
import org.hibernate.mapping.Property;
import org.hibernate.mapping.RootClass;
import org.hibernate.mapping.Subclass;
import org.hibernate.mapping.ToOne;
import org.hibernate.mapping.Value;
import org.hibernate.type.CustomType;

/** Finds the mappings that Hibernate gets wrong with any cache. Each causes a warning, and bypasses the cache if that helps. Immutable. */
public final class MappingLimitations {
    private static final Pattern IGNORES_CASE = Pattern.compile("(?i)ignorecase|citext|_ci\\b");
    private static final Pattern RESPECTS_CASE = Pattern.compile("(?i)_bin|_cs|binary");

    /** Their databases respect case unless the catalog says otherwise. Some of these classes are in an optional jar. */
    private static final Pattern CASE_SENSITIVE_DIALECTS =
            Pattern.compile("(PostgreSQL|H2|SQLite|Derby|Oracle|HANA)(Legacy)?Dialect");

    /** The types that have several values for one in the database. */
    private static final List<Class<?>> AMBIGUOUS =
            List.of(BigDecimal.class, Calendar.class, ZonedDateTime.class, OffsetDateTime.class, OffsetTime.class);

    private final Set<Role> cached;
    private final Set<Role> withTimes = new HashSet<>();
    private final Set<Role> withSharedMutableState = new HashSet<>();
    private final Set<Role> withMutableIds = new HashSet<>();
    private final Set<String> withReferencedSubclass = new HashSet<>();
    private final boolean ignoresCaseByDefault;
    private final Set<Role> ambiguousKeys = new HashSet<>();

    /** The declared collations of the strings in each role's key, by {@code table.column}. */
    private final Map<Role, Map<String, Collation>> textKeys = new HashMap<>();

    private final Set<String> textKeyTables = new HashSet<>();
    private final Set<String> warnings = new TreeSet<>();
    private final Set<String> queryWarnings = new TreeSet<>();
    private final Set<Role> withWarnings = new HashSet<>();

    /** A hit loads the targets of their references to unique keys one by one, and so may save nothing. */
    private final Set<Role> withSeparateLoads = new HashSet<>();

    private final Set<Role> bypassedRoles = new HashSet<>();
    private final Set<String> bypassedTables = new HashSet<>();

    MappingLimitations(Metadata metadata, SessionFactoryOptions options, Set<Role> cached) {
        this.cached = cached;
        Dialect dialect = metadata.getDatabase().getDialect();
        ignoresCaseByDefault = Stream.<Class<?>>iterate(dialect.getClass(), Objects::nonNull, Class::getSuperclass)
                .noneMatch(type ->
                        CASE_SENSITIVE_DIALECTS.matcher(type.getSimpleName()).matches());
        metadata.getCollectionBindings()
                .forEach(each -> checkKey(
                        metadata,
                        new Role(Role.Kind.COLLECTION, each.getRole()),
                        Stream.of(each.getOwner().getIdentifier())));
        metadata.getCollectionBindings().forEach(each -> {
            Role role = new Role(Role.Kind.COLLECTION, each.getRole());
            checkTimes(metadata, role, Bindings.values(each));
            checkSharing(metadata, role, Stream.concat(Stream.of(each.getElement()), Bindings.values(each)));
        });
        metadata.getCollectionBindings().stream().filter(Collection::isArray).forEach(this::checkArray);
        Bindings.roots(metadata).forEach(root -> {
            Role role = new Role(Role.Kind.ENTITY, root.getEntityName());
            boolean isCached = cached.contains(role);
            Role naturalId = new Role(Role.Kind.NATURAL_ID, root.getEntityName());
            checkTimes(metadata, role, Bindings.values(root));
            checkTimes(metadata, naturalId, Bindings.naturalId(root));
            checkSharing(metadata, role, Bindings.values(root));
            Class<?> idClass = root.getIdentifier().getType().getReturnedClass(); // null for the composite id of a map
            if (idClass == null || !ImmutableTypes.contains(idClass)) {
                withMutableIds.add(role);
                withSharedMutableState.add(naturalId); // its entry is the id itself
            }
            checkKey(metadata, role, Stream.of(root.getIdentifier()));
            checkKey(metadata, naturalId, Bindings.naturalId(root));
            for (Property property : root.getSubclassPropertyClosure()) {
                String name = root.getEntityName() + "." + property.getName();
                Bindings.leaves(property.getValue()).forEach(value -> checkSubclassReference(value, metadata));
                if (options.isQueryCacheEnabled()) {
                    checkQueryResults(name, property.getValue(), root, metadata);
                }
                if (isCached) {
                    String problem = HitPathCheck.problemOf(property, root, metadata);
                    if (problem != null && bypassedRoles.add(role)) {
                        warnings.add("The entity of " + name + " is read from the database, because " + problem);
                    }
                    Bindings.leaves(property.getValue())
                            .forEach(value -> checkAttribute(role, name, value, metadata, options));
                }
            }
        });
    }

    private void checkSubclassReference(Value value, Metadata metadata) {
        if (value instanceof ToOne reference
                && !reference.isReferenceToPrimaryKey()
                && Bindings.target(metadata, reference) instanceof Subclass target) {
            withReferencedSubclass.add(target.getRootClass().getEntityName());
        }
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
            queryWarnings.add("Hibernate cannot read " + name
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

    private void checkTimes(Metadata metadata, Role role, Stream<Value> values) {
        if (!cached.contains(role)) {
            return;
        }
        values.flatMap(value -> Bindings.basicValues(metadata, value)).forEach(value -> {
            if (value.resolve().getJdbcType().isTemporal() || value.getType() instanceof CustomType) {
                withTimes.add(role);
            }
        });
    }

    private void checkSharing(Metadata metadata, Role role, Stream<Value> values) {
        if (cached.contains(role) && values.anyMatch(value -> SharedStateCheck.mayBeShared(metadata, value))) {
            withSharedMutableState.add(role);
        }
    }

    private void checkKey(Metadata metadata, Role role, Stream<Value> parts) {
        if (!cached.contains(role)) {
            return;
        }
        parts.flatMap(part -> Bindings.basicValues(metadata, part)).forEach(part -> {
            if (AMBIGUOUS.stream().anyMatch(type -> hasType(part, type))) {
                ambiguousKeys.add(role);
            } else if (hasType(part, String.class)) {
                String table = Bindings.name(part.getTable());
                String column = part.getSelectables().get(0) instanceof Column plain ? Bindings.name(plain) : "";
                textKeyTables.add(table);
                textKeys.computeIfAbsent(role, first -> new HashMap<>())
                        .put(table + "." + column, ignoresCase(part) ? Collation.LOOSE : Collation.EXACT);
            }
        });
    }

    private boolean ignoresCase(Value value) {
        String type = value.getSelectables().get(0) instanceof Column column
                ? column.getSqlType() + " " + column.getCollation()
                : "";
        return ignoresCaseByDefault
                ? !RESPECTS_CASE.matcher(type).find()
                : IGNORES_CASE.matcher(type).find();
    }

    private void checkAttribute(Role role, String name, Value value, Metadata metadata, SessionFactoryOptions options) {
        if (hasType(value, Clob.class) || hasType(value, Blob.class)) {
            warn(
                    role,
                    name
                            + " is a LOB locator, which Hibernate cannot cache, so its entity is read from the database unless it is fetched lazily. Use String or byte[]");
        }
        if (value instanceof ManyToOne key
                && key.isLazy()
                && !key.isReferenceToPrimaryKey()
                && key.getNotFoundAction() == null) {
            withSeparateLoads.add(role);
        }
        PersistentClass target = Bindings.target(metadata, value);
        if (target == null
                || Math.max(options.getDefaultBatchFetchSize(), target.getBatchSize()) <= 1
                || !(value instanceof ToOne reference)
                || reference.isLazy()) {
            return;
        }
        if (reference instanceof ManyToOne key
                && key.getNotFoundAction() == null
                && !Bindings.restrictions(target).isEmpty()) {
            warn(
                    role,
                    name
                            + " may refer to a hidden row. With batch fetching, Hibernate then gives a cached entity a broken proxy. Add @NotFound, disable batch fetching, or do not cache the entity");
        } else if (target.hasSubclasses() && target.isLazy() && !target.isConcreteProxy()) {
            warn(
                    role,
                    name
                            + " is eager, but with batch fetching Hibernate gives a cached entity a proxy, which is no instance of the target's subclass. Use @ConcreteProxy or Hibernate.unproxy");
        } else if (target.isLazy()) {
            warn(
                    role,
                    "With batch fetching, Hibernate may make the eager references of cached entities proxies. Use their getters, not their fields");
        }
    }

    private void warn(Role role, String message) {
        withWarnings.add(role);
        warnings.add(message);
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

    /** Returns the same for the query cache. */
    public List<String> queryWarnings() {
        return List.copyOf(queryWarnings);
    }

    /** Returns whether a cached role is read from the database, or its hits can differ from its loads or save nothing. */
    boolean hasDrawback(Role role) {
        return withWarnings.contains(role) || withSeparateLoads.contains(role) || isBypassed(role);
    }

    /** Returns whether the mapping alone suggests that any number of keys may denote one row. */
    public boolean hasAmbiguousKeys(Role role) {
        return keyEquality(role, Map.of()).collation() == Collation.LOOSE;
    }

    /** Returns how a role's keys compare, given the types that the database has reported by {@code table.column}. */
    public KeyEquality keyEquality(Role role, Map<String, ColumnType> columns) {
        return ambiguousKeys.contains(role)
                ? KeyEquality.LOOSE
                : textKeys.getOrDefault(role, Map.of()).entrySet().stream()
                        .map(part -> KeyEquality.of(
                                columns.getOrDefault(part.getKey(), ColumnType.UNKNOWN), part.getValue()))
                        .reduce(KeyEquality.EXACT, KeyEquality::or);
    }

    boolean hasTextKeyIn(String table) {
        return textKeyTables.contains(table);
    }

    /** Returns whether an association finds a subclass of this root entity by a unique key, as an inverse one-to-one does. */
    public boolean hasSubclassReferencedByUniqueKey(String root) {
        return withReferencedSubclass.contains(root);
    }

    /** Returns whether the role's state may depend on the JDBC time zone. */
    public boolean hasTimes(Role role) {
        return withTimes.contains(role);
    }

    /** Returns whether Hibernate may hand a mutable part of an entry to the application without copying it. */
    public boolean hasSharedMutableState(Role role) {
        return !withSharedMutableState.isEmpty() && withSharedMutableState.contains(role);
    }

    /** Returns whether the application can edit the key or the state that Hibernate keeps from a flush until the commit. */
    public boolean hasEditableWrites(Role role) {
        return hasSharedMutableState(role) || withMutableIds.contains(role);
    }

    boolean isBypassed(Role role) {
        return bypassedRoles.contains(role);
    }

    public boolean isBypassedSpace(Object space) {
        return !bypassedTables.isEmpty() && bypassedTables.contains(SqlNames.normalize(String.valueOf(space)));
    }
}
