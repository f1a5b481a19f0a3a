package io.concordcache.hibernate.verify;

import io.concordcache.hibernate.compat.reflect.ModelInternals;
import io.concordcache.hibernate.mapping.EntityLayout;
import java.sql.Blob;
import java.sql.Clob;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.JDBCException;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.engine.OptimisticLockStyle;
import org.hibernate.metamodel.mapping.AttributeMapping;
import org.hibernate.metamodel.mapping.EmbeddableMappingType;
import org.hibernate.metamodel.mapping.EmbeddableValuedModelPart;
import org.hibernate.metamodel.mapping.SelectableMapping;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.BasicType;
import org.hibernate.type.CompositeType;
import org.hibernate.type.EntityType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/** The columns that an update of a concrete entity class may write back, and their comparison with its state. Immutable. */
final class StoredEntity {
    /** The compared columns of one table, and the names of its key columns in the order of the identifier's. */
    record Table(String name, List<String> key, List<SelectableMapping> columns) {}

    private static final StoredPart IGNORED = new StoredPart.Ignored();

    private final EntityPersister entity;
    private final List<StoredPart> attributes;
    private final List<Table> tables;

    StoredEntity(EntityPersister entity, EntityLayout layout) {
        this.entity = entity;
        attributes = IntStream.range(0, entity.getPropertyTypes().length)
                .mapToObj(i -> isComparedByUpdates(i)
                                || (entity.getPropertyLaziness()[i]
                                        && !entity.getPropertyTypes()[i].isAssociationType())
                        ? IGNORED
                        : partOf(entity.getAttributeMapping(i), entity.getPropertyTypes()[i], mayHideTarget(layout, i)))
                .toList();
        tables = tablesOf(
                entity, attributes.stream().flatMap(StoredPart::columns).toList());
    }

    /** Returns whether the update has the old value in its condition, if it writes the attribute. */
    private boolean isComparedByUpdates(int attribute) {
        OptimisticLockStyle style = entity.optimisticLockStyle();
        return (style == OptimisticLockStyle.ALL || style == OptimisticLockStyle.DIRTY)
                && entity.getPropertyVersionability()[attribute];
    }

    private static boolean mayHideTarget(EntityLayout layout, int attribute) {
        return layout.attributes().values().stream()
                .flatMap(columns -> columns.values().stream())
                .anyMatch(each -> each.index() == attribute && each.mayHideTarget());
    }

    private StoredPart partOf(AttributeMapping attribute, Type type, boolean mayHideTarget) {
        if (type.isCollectionType()
                || type.isAnyType()
                || !attribute.getAttributeMetadata().isUpdatable()) {
            return IGNORED;
        }
        if (attribute instanceof EmbeddableValuedModelPart embedded && type instanceof CompositeType composite) {
            return partOf(embedded.getEmbeddableTypeDescriptor(), composite, mayHideTarget);
        }
        List<SelectableMapping> columns = new ArrayList<>();
        attribute.forEachSelectable((_, column) -> columns.add(column));
        if (columns.isEmpty() || !columns.stream().allMatch(StoredEntity::isComparable)) {
            return IGNORED;
        }
        if (type instanceof EntityType reference
                && !reference.isOneToOne()
                && ModelInternals.refersToPrimaryKey(attribute)) {
            EntityPersister target = reference.getAssociatedEntityPersister(entity.getFactory());
            List<Type> keyTypes = target.getIdentifierType() instanceof CompositeType id
                    ? List.of(id.getSubtypes())
                    : List.of(target.getIdentifierType());
            return keyTypes.size() == columns.size() && keyTypes.stream().allMatch(BasicType.class::isInstance)
                    ? new StoredPart.Reference(target, keyTypes, columns, mayHideTarget)
                    : IGNORED;
        }
        return type instanceof BasicType && ModelInternals.isBasic(attribute)
                ? new StoredPart.Value(type, columns.getFirst())
                : IGNORED;
    }

    private StoredPart partOf(EmbeddableMappingType embeddable, CompositeType type, boolean mayHideTarget) {
        SelectableMapping aggregate = embeddable.getAggregateMapping();
        if (aggregate != null) {
            return isComparable(aggregate) && hasOnlyValues(type) ? new StoredPart.Value(type, aggregate) : IGNORED;
        }
        List<StoredPart> parts = new ArrayList<>();
        for (int i = 0; i < type.getSubtypes().length; i++) { // the types may end with a discriminator
            parts.add(
                    i < embeddable.getNumberOfAttributeMappings()
                            ? partOf(embeddable.getAttributeMapping(i), type.getSubtypes()[i], mayHideTarget)
                            : IGNORED);
        }
        if (!ModelInternals.isUserType(type)) {
            return embeddable.isPolymorphic() ? IGNORED : new StoredPart.Embedded(parts);
        }
        return parts.stream().allMatch(StoredPart.Value.class::isInstance)
                ? new StoredPart.Composite(
                        type, parts.stream().flatMap(StoredPart::columns).toList())
                : IGNORED;
    }

    private static boolean hasOnlyValues(Type type) {
        return type instanceof CompositeType composite
                ? !type.isAnyType() && Stream.of(composite.getSubtypes()).allMatch(StoredEntity::hasOnlyValues)
                : !type.isAssociationType();
    }

    private static boolean isComparable(SelectableMapping column) {
        Class<?> type = column.getJdbcMapping().getJdbcJavaType().getJavaTypeClass();
        String read = column.getCustomReadExpression();
        return column.isUpdateable()
                && !column.isFormula()
                && !Blob.class.isAssignableFrom(type)
                && !Clob.class.isAssignableFrom(type)
                && (read == null || !SqlTraits.isVolatile(read))
                && ModelInternals.isSelectedPlainly(column.getJdbcMapping().getJdbcType());
    }

    private static List<Table> tablesOf(EntityPersister entity, List<SelectableMapping> columns) {
        Map<String, List<String>> keys = new HashMap<>();
        entity.visitConstraintOrderedTables((table, key) -> {
            List<String> names = new ArrayList<>();
            key.get().accept((_, column) -> names.add(column.getSelectionExpression()));
            keys.put(table, names);
        });
        // With a table for each class, an inherited attribute names another table than the entity's.
        String own = entity.getMappedTableDetails().getTableName();
        Map<String, List<SelectableMapping>> byTable = new LinkedHashMap<>();
        for (SelectableMapping column : columns) {
            String table = column.getContainingTableExpression();
            byTable.computeIfAbsent(keys.containsKey(table) ? table : own, _ -> new ArrayList<>())
                    .add(column);
        }
        List<Table> tables = new ArrayList<>();
        byTable.forEach((table, some) -> tables.add(new Table(table, keys.getOrDefault(table, List.of()), some)));
        int keySize = entity.getIdentifierMapping().getJdbcTypeCount();
        return tables.stream().allMatch(each -> each.key.size() == keySize) ? List.copyOf(tables) : List.of();
    }

    EntityPersister persister() {
        return entity;
    }

    /** Returns no table if there is nothing to compare. */
    List<Table> tables() {
        return tables;
    }

    boolean compares(int attribute) {
        return !(attributes.get(attribute) instanceof StoredPart.Ignored);
    }

    /** Returns the names of the attributes whose disassembled state certainly differs from the row. */
    List<String> differences(@Nullable Object[] state, StoredPart.Row row) {
        return IntStream.range(0, attributes.size())
                .filter(i -> !LazyPropertyInitializer.UNFETCHED_PROPERTY.equals(state[i])
                        && differs(attributes.get(i), state[i], row))
                .mapToObj(i -> entity.getPropertyNames()[i])
                .toList();
    }

    private static boolean differs(StoredPart part, @Nullable Object state, StoredPart.Row row) {
        try {
            return part.compare(state, row) == Match.DIFFERENT;
        } catch (JDBCException e) {
            throw e;
        } catch (RuntimeException _) { // of the application's types
            return false;
        }
    }
}
