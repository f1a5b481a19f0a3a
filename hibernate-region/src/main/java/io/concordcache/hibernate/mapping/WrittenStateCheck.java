package io.concordcache.hibernate.mapping;

import io.concordcache.hibernate.compat.ModelInternals;
import io.concordcache.hibernate.compat.MutationType;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.boot.Metadata;
import org.hibernate.mapping.BasicValue;
import org.hibernate.mapping.Component;
import org.hibernate.mapping.OneToOne;
import org.hibernate.mapping.PersistentClass;
import org.hibernate.mapping.Property;
import org.hibernate.mapping.Table;
import org.hibernate.mapping.Value;
import org.hibernate.type.BasicType;
import org.hibernate.type.CustomType;
import org.hibernate.type.descriptor.converter.spi.JpaAttributeConverter;
import org.jspecify.annotations.Nullable;

/** Decides whether a load would return exactly the state that a session wrote. Only then may the writer cache it. */
public interface WrittenStateCheck {
    /**
     * Tests the state of an entity or attribute.
     *
     * @param state as Hibernate disassembles it
     * @param columns the types of the columns, by normalized {@code table.column}
     */
    boolean isExact(@Nullable Object state, Map<String, ColumnType> columns);

    /** Returns the check for an entity after an insert or an update. */
    static WrittenStateCheck of(Metadata metadata, PersistentClass entity, MutationType type) {
        boolean hasCustomSql = Stream.iterate(entity, Objects::nonNull, PersistentClass::getSuperclass)
                .anyMatch(each -> each.getCustomSQLInsert() != null
                        || each.getCustomSQLUpdate() != null
                        || each.getLoaderName() != null);
        boolean mayHideATarget = Bindings.values(entity)
                .flatMap(Bindings::leaves)
                .anyMatch(value -> {
                    PersistentClass target = Bindings.target(metadata, value);
                    return target != null && !Bindings.restrictions(target).isEmpty();
                });
        return hasCustomSql
                        || mayHideATarget
                        || !Objects.toString(entity.getWhere(), "").isBlank()
                ? (state, columns) -> false
                : ofAll(entity.getPropertyClosure(), entity, type);
    }

    private static WrittenStateCheck ofAll(List<Property> properties, PersistentClass entity, MutationType type) {
        List<WrittenStateCheck> checks =
                properties.stream().map(each -> of(each, entity, type)).toList();
        return (state, columns) -> (state == null ? new Object[checks.size()] : state) instanceof Object[] values
                && values.length == checks.size()
                && IntStream.range(0, values.length).allMatch(i -> checks.get(i).isExact(values[i], columns));
    }

    private static WrittenStateCheck of(Property property, PersistentClass entity, MutationType type) {
        Value value = property.getValue();
        if (property.isBackRef()
                || value instanceof OneToOne
                || value.getSelectables().isEmpty()) {
            return (state, columns) -> true;
        }
        if (value instanceof Component component) {
            WrittenStateCheck attributes = ofAll(component.getProperties(), entity, type);
            // An embeddable without any value is loaded as null.
            return (state, columns) -> attributes.isExact(state, columns)
                    && !(state instanceof Object[] values && Stream.of(values).allMatch(Objects::isNull));
        }
        boolean isConverted = value.getType() instanceof CustomType
                || (value.getType() instanceof BasicType<?> basic
                        && basic.getValueConverter() instanceof JpaAttributeConverter);
        if (isConverted
                || value.hasFormula()
                || !isWritten(property, type)
                || value.getColumns().stream()
                        .anyMatch(each -> each.getCustomRead() != null || each.getCustomWrite() != null)) {
            return (state, columns) -> false;
        }
        boolean writesNulls = !entity.useDynamicInsert();
        boolean isBasic = value instanceof BasicValue;
        Table table = value.getTable().isAbstractUnionTable() ? entity.getTable() : value.getTable();
        String name = Bindings.name(table) + "."
                + SqlNames.normalize(value.getColumns().get(0).getName());
        return (state, columns) -> state == null
                ? writesNulls
                : !isBasic || columns.getOrDefault(name, ColumnType.UNKNOWN).preserves(state);
    }

    /** Hibernate maintains generated values itself, and rejects changes of an immutable natural id. */
    private static boolean isWritten(Property property, MutationType type) {
        if (property.getColumns().get(0).getGeneratedAs() != null) {
            return type == MutationType.INSERT; // Hibernate does not read it again if nothing else changed
        }
        boolean isGenerated = property.getValueGeneratorCreator() != null;
        return type == MutationType.INSERT
                ? property.isInsertable() || isGenerated
                : ModelInternals.isUpdatable(property)
                        || property.isNaturalIdentifier()
                        || (isGenerated && property.isInsertable());
    }
}
