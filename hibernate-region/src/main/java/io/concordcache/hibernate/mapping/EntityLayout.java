package io.concordcache.hibernate.mapping;

import io.concordcache.hibernate.compat.reflect.ModelInternals;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.hibernate.boot.Metadata;
import org.hibernate.mapping.BasicValue;
import org.hibernate.mapping.Column;
import org.hibernate.mapping.ManyToOne;
import org.hibernate.mapping.PersistentClass;
import org.hibernate.mapping.Property;
import org.hibernate.mapping.Value;
import org.hibernate.type.BasicType;
import org.hibernate.type.CustomType;
import org.hibernate.type.descriptor.converter.spi.JpaAttributeConverter;

/**
 * Where a concrete entity class stores its state. Names are {@linkplain SqlNames normalized}.
 *
 * @param attributes by table and column
 * @param backReferences likewise the owners of collections with a mandatory join column, which only the state of an insert has
 * @param keys the identifier's columns, by table
 * @param mapped the columns in all tables
 * @param writesAnyColumn whether an update may change other columns than those it has parameters for
 */
public record EntityLayout(
        Map<String, Map<String, Attribute>> attributes,
        Map<String, Map<String, Attribute>> backReferences,
        Map<String, List<String>> keys,
        Set<String> mapped,
        boolean writesAnyColumn,
        boolean isSoftDeletable) {
    /**
     * An attribute that has columns.
     *
     * @param index in the entity's state
     * @param isInserted whether an insert stores the attribute's value
     * @param isLossy whether writing a loaded value back may change the column
     * @param mayHideTarget whether null may stand for a reference to a hidden or absent row
     */
    public record Attribute(int index, boolean isInserted, boolean isUpdated, boolean isLossy, boolean mayHideTarget) {}

    @SuppressWarnings("ReferenceEquality") // identity is meant
    static EntityLayout of(Metadata metadata, PersistentClass entity) {
        Map<String, Map<String, Attribute>> attributes = new HashMap<>();
        Map<String, Map<String, Attribute>> backReferences = new HashMap<>();
        List<Property> properties = entity.getPropertyClosure();
        for (int i = 0; i < properties.size(); i++) {
            Property property = properties.get(i);
            Value value = property.getValue();
            if ((property.isSynthetic() && !property.isBackRef()) || value == entity.getIdentifierMapper()) {
                continue;
            }
            for (Value leaf : Bindings.leaves(value).toList()) {
                Attribute attribute = new Attribute(
                        i,
                        property.isInsertable()
                                && leaf.hasAnyInsertableColumns()
                                && property.getValueGeneratorCreator() == null,
                        ModelInternals.isUpdatable(property) && leaf.hasAnyUpdatableColumns(),
                        isLossy(leaf) || followsMutableKey(metadata, leaf),
                        mayHideTarget(metadata, leaf));
                leaf.getSelectables().stream()
                        .filter(Column.class::isInstance)
                        .forEach(column -> (property.isBackRef() ? backReferences : attributes)
                                .computeIfAbsent(
                                        Bindings.name(Bindings.tableOf(entity, leaf)), table -> new HashMap<>())
                                .merge(
                                        Bindings.name((Column) column),
                                        attribute,
                                        (first, second) -> first.isUpdated || (first.isInserted && !second.isUpdated)
                                                ? first
                                                : second));
            }
        }
        Map<String, List<String>> keys = new HashMap<>();
        Bindings.keys(entity).forEach((table, key) -> keys.put(Bindings.name(table), Bindings.keyColumns(key)));
        boolean hasCustomUpdate = Stream.iterate(entity, Objects::nonNull, PersistentClass::getSuperclass)
                        .anyMatch(each -> each.getCustomSQLUpdate() != null)
                || entity.getJoinClosure().stream().anyMatch(join -> join.getCustomSQLUpdate() != null);
        return new EntityLayout(
                attributes,
                backReferences,
                keys,
                Bindings.columns(Bindings.values(entity)),
                hasCustomUpdate || ModelInternals.endOfValidityColumn(entity.getRootClass()) != null,
                Bindings.isSoftDeletable(entity));
    }

    private static boolean isLossy(Value value) {
        return value instanceof BasicValue
                && (value.getType() instanceof CustomType
                        || (value.getType() instanceof BasicType<?> basic
                                && basic.getValueConverter() instanceof JpaAttributeConverter<?, ?> converter
                                && !converter
                                        .getConverterJavaType()
                                        .getJavaTypeClass()
                                        .getName()
                                        .startsWith("org.hibernate.")));
    }

    /** The state holds the target itself, whose unique key may have changed since. */
    private static boolean followsMutableKey(Metadata metadata, Value value) {
        Value referenced = value instanceof ManyToOne key && !key.isReferenceToPrimaryKey()
                ? Bindings.referenced(metadata, value)
                : null;
        return referenced != null && referenced.hasAnyUpdatableColumns();
    }

    private static boolean mayHideTarget(Metadata metadata, Value value) {
        PersistentClass target = Bindings.target(metadata, value);
        return target != null
                && value instanceof ManyToOne key
                && (key.getNotFoundAction() != null
                        || !Bindings.restrictions(target).isEmpty());
    }

    public Map<String, Attribute> attributesIn(String table) {
        return attributes.getOrDefault(table, Map.of());
    }
}
