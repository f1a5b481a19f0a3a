package io.concordcache.hibernate.mapping;

import io.concordcache.hibernate.compat.reflect.ModelInternals;
import io.concordcache.hibernate.sql.SqlSyntax;
import io.concordcache.hibernate.sql.SqlText;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.boot.Metadata;
import org.hibernate.boot.query.NamedNativeQueryDefinition;
import org.hibernate.mapping.BasicValue;
import org.hibernate.mapping.Collection;
import org.hibernate.mapping.Column;
import org.hibernate.mapping.Component;
import org.hibernate.mapping.DenormalizedTable;
import org.hibernate.mapping.DependantValue;
import org.hibernate.mapping.IndexedCollection;
import org.hibernate.mapping.Join;
import org.hibernate.mapping.JoinedSubclass;
import org.hibernate.mapping.OneToMany;
import org.hibernate.mapping.PersistentClass;
import org.hibernate.mapping.Property;
import org.hibernate.mapping.RootClass;
import org.hibernate.mapping.Selectable;
import org.hibernate.mapping.SoftDeletable;
import org.hibernate.mapping.SortableValue;
import org.hibernate.mapping.Table;
import org.hibernate.mapping.ToOne;
import org.hibernate.mapping.Value;
import org.hibernate.type.BasicType;
import org.hibernate.type.SpecialOneToOneType;
import org.jspecify.annotations.Nullable;

/** Reads tables, columns and SQL fragments from Hibernate's boot model. Names are {@linkplain SqlNames normalized}. */
final class Bindings {

    private Bindings() {}

    static Stream<RootClass> roots(Metadata metadata) {
        return metadata.getEntityBindings().stream()
                .filter(RootClass.class::isInstance)
                .map(RootClass.class::cast);
    }

    static String name(Table table) {
        // A collection's subselect has no name in hbm.xml.
        return SqlNames.normalize(Objects.requireNonNullElse(table.getName(), "(subselect)"));
    }

    /** Returns the tables of an entity with its superclasses and subclasses. */
    static Stream<Table> tables(PersistentClass entity) {
        return Stream.concat(
                        entity.getSubclassTableClosure().stream(),
                        entity.getSubclassJoinClosure().stream().map(Join::getTable))
                .distinct();
    }

    static Stream<Value> values(PersistentClass entity) {
        return Stream.concat(
                        Stream.of(entity.getIdentifier(), entity.getDiscriminator()),
                        entity.getSubclassPropertyClosure().stream()
                                .filter(property -> !property.isBackRef())
                                .map(Property::getValue))
                .filter(Objects::nonNull);
    }

    static Stream<Value> values(Collection collection) {
        return Stream.of(
                        collection.getKey(),
                        collection.isOneToMany() ? null : collection.getElement(),
                        collection instanceof IndexedCollection indexed ? indexed.getIndex() : null)
                .filter(Objects::nonNull);
    }

    /** Replaces an embeddable by its attributes. */
    static Stream<Value> leaves(Value value) {
        return value instanceof Component component
                ? component.getProperties().stream().flatMap(property -> leaves(property.getValue()))
                : Stream.of(value);
    }

    /** Returns the parts of a value's cached state, in which an entity is its identifier. */
    static Stream<BasicValue> basicValues(Metadata metadata, Value value) {
        return basicValues(metadata, value, new HashSet<>());
    }

    private static Stream<BasicValue> basicValues(Metadata metadata, Value value, Set<String> visited) {
        return leaves(value).flatMap(leaf -> {
            PersistentClass target = target(metadata, leaf);
            if (target != null && visited.add(target.getEntityName())) {
                return basicValues(metadata, target.getIdentifier(), visited);
            }
            return leaf instanceof BasicValue basic ? Stream.of(basic) : Stream.empty();
        });
    }

    /** Returns the names of the columns, and the words of the formulas. */
    static Set<String> columns(Stream<Value> values) {
        return values.flatMap(value -> value.getSelectables().stream())
                .flatMap(each -> each instanceof Column column
                        ? Stream.of(SqlNames.normalize(column.getName()))
                        : SqlNames.words(each.getText()).stream())
                .collect(Collectors.toCollection(HashSet::new));
    }

    /** Returns a key's columns in the order of its parts, or nothing if its values are not stored as they are bound. */
    static List<String> keyColumns(Value key) {
        List<Selectable> parts = key.getSelectables();
        boolean isOrdered = parts.size() == 1 || !(key instanceof SortableValue sortable) || sortable.isSorted();
        return isOrdered && parts.stream().allMatch(Bindings::isPlain)
                ? parts.stream().map(each -> name((Column) each)).toList()
                : List.of();
    }

    static String name(Column column) {
        return SqlNames.normalize(column.getName());
    }

    static boolean isPlain(Selectable selectable) {
        return selectable instanceof Column column && column.getCustomRead() == null && column.getCustomWrite() == null;
    }

    /** Returns the value that holds the identifier in each table of an entity's hierarchy. */
    static Map<Table, Value> keys(PersistentClass entity) {
        Map<Table, Value> keys = new LinkedHashMap<>();
        for (PersistentClass each : entity.getRootClass().getSubclassClosure()) {
            keys.putIfAbsent(each.getTable(), each instanceof JoinedSubclass ? each.getKey() : each.getIdentifier());
            each.getJoins().forEach(join -> keys.putIfAbsent(join.getTable(), join.getKey()));
        }
        return keys;
    }

    static List<String> keyColumns(PersistentClass entity, Table table) {
        Value key = keys(entity).get(table);
        return key == null ? List.of() : keyColumns(key);
    }

    /** Returns the table in which a concrete entity stores a value. */
    static Table tableOf(PersistentClass entity, Value value) {
        return entity.getTable() instanceof DenormalizedTable ? entity.getTable() : value.getTable();
    }

    /** Returns the value that a foreign key refers to, or null for any other value. */
    static @Nullable Value referenced(Metadata metadata, Value key) {
        PersistentClass target = target(metadata, key);
        if (target != null && key instanceof ToOne reference) {
            return reference.isReferenceToPrimaryKey() || reference.getReferencedPropertyName() == null
                    ? target.getIdentifier()
                    : target.getRecursiveProperty(reference.getReferencedPropertyName())
                            .getValue();
        }
        return key instanceof DependantValue dependant ? dependant.getWrappedValue() : null;
    }

    /** Returns the types of a value's columns. Those of other than basic values, embeddables and foreign keys are missing. */
    static List<BasicType<?>> columnTypes(Metadata metadata, Value value) {
        List<BasicType<?>> types = new ArrayList<>();
        leaves(value).filter(leaf -> !leaf.getSelectables().isEmpty()).forEach(leaf -> {
            Value referenced = referenced(metadata, leaf);
            if (referenced != null) {
                types.addAll(columnTypes(metadata, referenced));
            } else if (leaf.getType() instanceof BasicType<?> basic) {
                types.add(basic);
            }
        });
        return types;
    }

    static Stream<Value> naturalId(PersistentClass root) {
        return root.getProperties().stream()
                .filter(Property::isNaturalIdentifier)
                .map(Property::getValue);
    }

    static SqlText read(Metadata metadata, String fragment) {
        return SqlText.ofMapping(fragment, SqlSyntax.of(metadata.getDatabase().getDialect()));
    }

    /** Returns the formulas and read expressions. */
    static String expressions(Stream<Value> values) {
        return join(values.flatMap(value -> value.getSelectables().stream())
                .map(each -> each instanceof Column column ? column.getCustomRead() : each.getText()));
    }

    /** Returns the SQL that hides rows of an entity; empty if there is none. */
    static String restrictions(PersistentClass entity) {
        return join(Stream.of(
                entity.getWhere(),
                softDeleteColumn(entity.getRootClass()),
                ModelInternals.endOfValidityColumn(entity.getRootClass())));
    }

    static String restrictions(Collection collection) {
        return join(Stream.of(collection.getWhere(), collection.getManyToManyWhere(), softDeleteColumn(collection)));
    }

    static boolean isSoftDeletable(PersistentClass entity) {
        return softDeleteColumn(entity.getRootClass()) != null;
    }

    static String linkRestrictions(Collection collection) {
        return join(Stream.of(collection.getWhere(), softDeleteColumn(collection)));
    }

    static String ordering(Collection collection) {
        return join(Stream.of(collection.getOrderBy(), collection.getManyToManyOrdering()));
    }

    /** Returns the attributes of the elements that a collection's ordering names. */
    static Stream<Value> orderedBy(Metadata metadata, Collection collection) {
        PersistentClass element = target(metadata, collection.getElement());
        Set<String> words = SqlNames.words(ordering(collection));
        return element == null
                ? Stream.empty()
                : element.getSubclassPropertyClosure().stream()
                        .filter(property -> words.contains(SqlNames.normalize(property.getName())))
                        .map(Property::getValue);
    }

    /** Returns the queries that stand in for an entity's tables. */
    static String subselects(PersistentClass entity) {
        return join(tables(entity).flatMap(table -> Stream.of(table.getSubselect(), table.getViewQuery())));
    }

    /** Returns the SQL of a custom loader; empty if there is none. */
    static String loader(Metadata metadata, @Nullable String name) {
        NamedNativeQueryDefinition<?> query = name == null ? null : metadata.getNamedNativeQueryMapping(name);
        return query == null ? "" : query.getSqlQueryString();
    }

    @SuppressWarnings("removal") // Hibernate 6.6 has no alternative
    private static @Nullable String softDeleteColumn(SoftDeletable owner) {
        Column column = owner.getSoftDeleteColumn();
        return column == null ? null : column.getName();
    }

    /** Returns true for a one-to-one with a formula, whose target Hibernate caches. */
    static boolean isOneToOneWithState(Value value) {
        return value.getType() instanceof SpecialOneToOneType;
    }

    /** Returns the entity that a value refers to, or null if it is no association. */
    static @Nullable PersistentClass target(Metadata metadata, Value value) {
        if (value instanceof OneToMany elements) {
            return elements.getAssociatedClass();
        }
        return value instanceof ToOne reference ? metadata.getEntityBinding(reference.getReferencedEntityName()) : null;
    }

    private static String join(Stream<@Nullable String> fragments) {
        return fragments
                .filter(Objects::nonNull)
                .collect(Collectors.joining(" "))
                .strip();
    }
}
