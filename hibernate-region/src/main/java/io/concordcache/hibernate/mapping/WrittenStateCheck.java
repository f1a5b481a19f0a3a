package io.concordcache.hibernate.mapping;

import io.concordcache.hibernate.compat.reflect.DialectInternals;
import io.concordcache.hibernate.compat.reflect.ModelInternals;
import io.concordcache.hibernate.compat.statement.MutationType;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.hibernate.boot.Metadata;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.dialect.Dialect;
import org.hibernate.dialect.PostgreSQLDialect;
import org.hibernate.mapping.BasicValue;
import org.hibernate.mapping.Collection;
import org.hibernate.mapping.Component;
import org.hibernate.mapping.JoinedSubclass;
import org.hibernate.mapping.OneToOne;
import org.hibernate.mapping.PersistentClass;
import org.hibernate.mapping.Property;
import org.hibernate.mapping.Table;
import org.hibernate.mapping.ToOne;
import org.hibernate.mapping.Value;
import org.hibernate.type.BasicType;
import org.hibernate.type.CustomType;
import org.hibernate.type.descriptor.converter.spi.JpaAttributeConverter;
import org.hibernate.type.descriptor.jdbc.AggregateJdbcType;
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
        if (hasCustomSql
                || mayHideATarget
                || !Objects.toString(entity.getWhere(), "").isBlank()
                || mayChangeItsClass(entity)
                || (type == MutationType.UPDATE && writesOnlyChanges(entity))) {
            return (state, columns) -> false;
        }
        WrittenStateCheck attributes = ofAll(entity.getPropertyClosure(), entity, type);
        return type == MutationType.INSERT
                ? allOf(List.of(ofIdentifier(entity.getIdentifier(), entity), attributes))
                : attributes;
    }

    static boolean updatesAllColumns(PersistentClass entity) {
        return !writesOnlyChanges(entity)
                && entity.getPropertyClosure().stream().allMatch(WrittenStateCheck::isAlwaysUpdated);
    }

    private static boolean isAlwaysUpdated(Property property) {
        return property.isSynthetic()
                || property.getValue().getSelectables().isEmpty()
                || (ModelInternals.isUpdatable(property)
                        && (!(property.getValue() instanceof Component component)
                                || component.getProperties().stream().allMatch(WrittenStateCheck::isAlwaysUpdated)));
    }

    /**
     * Hibernate skips the tables in which nothing has changed. Another transaction may have changed what it skips, because SQL need not increment a version.
     */
    private static boolean writesOnlyChanges(PersistentClass entity) {
        return entity.useDynamicUpdate() || entity instanceof JoinedSubclass || entity.getJoinClosureSpan() > 0;
    }

    /** Returns whether other columns, or the application, decide on the discriminator. */
    private static boolean mayChangeItsClass(PersistentClass entity) {
        return entity.getDiscriminator() != null
                && (entity.getDiscriminator().hasFormula() || !entity.isDiscriminatorInsertable());
    }

    private static WrittenStateCheck ofIdentifier(Value id, PersistentClass entity) {
        if (id instanceof Component component && component.getTypeName() == null) {
            return allOf(component.getProperties().stream()
                    .map(each -> ofIdentifier(each.getValue(), entity))
                    .toList());
        }
        if (!(id instanceof BasicValue) || id.hasFormula()) {
            return (state, columns) -> true;
        }
        String name = columnName(id, entity);
        return (state, columns) -> state == null
                || !ColumnType.mayRound(state)
                || columns.getOrDefault(name, ColumnType.UNKNOWN).preserves(state);
    }

    private static WrittenStateCheck ofAll(List<Property> properties, PersistentClass entity, MutationType type) {
        return allOf(properties.stream().map(each -> of(each, entity, type)).toList());
    }

    private static WrittenStateCheck allOf(List<WrittenStateCheck> checks) {
        return (state, columns) -> {
            if (!((state == null ? new Object[checks.size()] : state) instanceof Object[] values)
                    || values.length != checks.size()) {
                return false;
            }
            for (int i = 0; i < values.length; i++) {
                if (!checks.get(i).isExact(values[i], columns)) {
                    return false;
                }
            }
            return true;
        };
    }

    private static WrittenStateCheck of(Property property, PersistentClass entity, MutationType type) {
        Value value = property.getValue();
        if (value instanceof Component component && !property.isBackRef()) {
            WrittenStateCheck attributes = ofAll(component.getProperties(), entity, type);
            boolean hasCollection = Bindings.leaves(component).anyMatch(Collection.class::isInstance);
            // An embeddable without any value is loaded as null, and one with a collection never is.
            return (state, columns) -> attributes.isExact(state, columns)
                    && (state instanceof Object[] values
                            ? !Stream.of(values).allMatch(Objects::isNull)
                            : !hasCollection);
        }
        if (value instanceof OneToOne) {
            boolean hasState = Bindings.isOneToOneWithState(value);
            return (state, columns) -> !hasState;
        }
        if (property.isBackRef() || value.getSelectables().isEmpty()) {
            return (state, columns) -> true;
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
        String name = columnName(value, entity);
        boolean writesNulls = !entity.useDynamicInsert();
        WrittenStateCheck present = value instanceof BasicValue basic ? ofBasic(basic, entity) : ofReference(value);
        return (state, columns) -> state == null
                ? writesNulls
                        && !columns.getOrDefault(name, ColumnType.UNKNOWN)
                                .traits()
                                .contains(ColumnType.Trait.REPLACES_NULL)
                : LazyPropertyInitializer.UNFETCHED_PROPERTY.equals(state) || present.isExact(state, columns);
    }

    /** The state has the target's identifier, but the row may have a unique key of it, which can be null. */
    private static WrittenStateCheck ofReference(Value value) {
        boolean mayWriteNull =
                value instanceof ToOne reference && !reference.isReferenceToPrimaryKey() && value.isNullable();
        return (state, columns) -> !mayWriteNull;
    }

    private static WrittenStateCheck ofBasic(BasicValue value, PersistentClass entity) {
        BasicType<?> type = (BasicType<?>) value.getType();
        boolean isBuiltIn = Stream.of(type.getJavaTypeDescriptor(), type.getJdbcType())
                .allMatch(each -> each.getClass().getName().startsWith("org.hibernate."));
        if (!isBuiltIn || type.getJdbcType() instanceof AggregateJdbcType) {
            return (state, columns) -> false;
        }
        Class<?> declared = type.getReturnedClass();
        Dialect dialect = value.getMetadata().getDatabase().getDialect();
        boolean keepsEmpty = dialect instanceof PostgreSQLDialect && !DialectInternals.storesEmptyStringAsNull(dialect);
        String name = columnName(value, entity);
        return (state, columns) -> state != null
                && declared.isInstance(state)
                && (keepsEmpty || !ColumnType.isEmpty(state))
                && columns.getOrDefault(name, ColumnType.UNKNOWN).preserves(state);
    }

    private static String columnName(Value value, PersistentClass entity) {
        Table table = value.getTable().isAbstractUnionTable() ? entity.getTable() : value.getTable();
        return Bindings.name(table) + "."
                + SqlNames.normalize(value.getColumns().get(0).getName());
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
