package io.concordcache.hibernate.verify;

import io.concordcache.hibernate.compat.conversion.ApplicationCode;
import io.concordcache.hibernate.compat.conversion.Conversion;
import io.concordcache.hibernate.compat.reflect.ModelInternals;
import java.sql.Blob;
import java.sql.Clob;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.metamodel.mapping.AttributeMapping;
import org.hibernate.metamodel.mapping.BasicValuedModelPart;
import org.hibernate.metamodel.mapping.EmbeddableMappingType;
import org.hibernate.metamodel.mapping.EmbeddableValuedModelPart;
import org.hibernate.metamodel.mapping.ModelPart;
import org.hibernate.metamodel.mapping.SelectableMapping;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.BasicType;
import org.hibernate.type.CompositeType;
import org.hibernate.type.EntityType;
import org.hibernate.type.Type;

/**
 * Derives the {@link StoredPart} of an attribute or an element from its mapping.
 *
 * @param mayHideTarget whether a null may stand for a reference to a row that exists
 */
record StoredParts(SessionFactoryImplementor factory, boolean mayHideTarget) {
    static final StoredPart IGNORED = new StoredPart.Ignored(false);
    private static final StoredPart OPAQUE = new StoredPart.Ignored(true);

    StoredPart of(ModelPart part, Type type) {
        if (type.isCollectionType()
                || (part instanceof AttributeMapping attribute
                        && !attribute.getAttributeMetadata().isUpdatable())) {
            return IGNORED;
        }
        if (type.isAnyType()) {
            return OPAQUE;
        }
        if (part instanceof EmbeddableValuedModelPart embedded && type instanceof CompositeType composite) {
            return ofEmbeddable(embedded.getEmbeddableTypeDescriptor(), composite);
        }
        List<SelectableMapping> columns = new ArrayList<>();
        part.forEachSelectable((_, column) -> columns.add(column));
        if (columns.stream().noneMatch(StoredParts::isComparable)) {
            return IGNORED;
        }
        if (!columns.stream().allMatch(column -> isComparable(column) && isSelectedPlainly(column))) {
            return OPAQUE;
        }
        if (type instanceof EntityType reference && !reference.isOneToOne()) {
            EntityPersister target = reference.getAssociatedEntityPersister(factory);
            if (!reference.isReferenceToPrimaryKey()) {
                String unique = reference.getRHSUniqueKeyPropertyName();
                return unique != null && target.findAttributeMapping(unique) instanceof BasicValuedModelPart
                        ? new StoredPart.UniqueReference(target, unique, columns.getFirst(), mayHideTarget)
                        : OPAQUE;
            }
            List<Type> keyTypes = target.getIdentifierType() instanceof CompositeType id
                    ? List.of(id.getSubtypes())
                    : List.of(target.getIdentifierType());
            return keyTypes.size() == columns.size() && keyTypes.stream().allMatch(BasicType.class::isInstance)
                    ? new StoredPart.Reference(target, keyTypes, columns, mayHideTarget)
                    : OPAQUE;
        }
        return type instanceof BasicType && part instanceof BasicValuedModelPart
                ? valueOf(type, columns.getFirst())
                : IGNORED;
    }

    private static StoredPart valueOf(Type type, SelectableMapping column) {
        StoredPart.Value value = new StoredPart.Value(type, column);
        return ApplicationCode.runsIn(type) ? new StoredPart.Converted(Conversion.of(type, ""), value) : value;
    }

    private StoredPart ofEmbeddable(EmbeddableMappingType embeddable, CompositeType type) {
        SelectableMapping aggregate = embeddable.getAggregateMapping();
        if (aggregate != null) {
            if (!isSelectedPlainly(aggregate)) {
                return OPAQUE;
            }
            if (!isComparable(aggregate)) {
                return IGNORED;
            }
            return hasOnlyValues(type) ? valueOf(type, aggregate) : OPAQUE;
        }
        if (embeddable.isPolymorphic() || type.getSubtypes().length != embeddable.getNumberOfAttributeMappings()) {
            return OPAQUE;
        }
        List<StoredPart> parts = new ArrayList<>();
        for (int i = 0; i < type.getSubtypes().length; i++) {
            parts.add(of(embeddable.getAttributeMapping(i), type.getSubtypes()[i]));
        }
        if (!ModelInternals.isUserType(type)) {
            return new StoredPart.Embedded(parts);
        }
        if (Conversion.of(type, "") instanceof Conversion.Composite composite) {
            if (composite.parts().size() < parts.size()) {
                return OPAQUE;
            }
            for (int i = 0; i < parts.size(); i++) {
                if (parts.get(i) instanceof StoredPart.Value value) {
                    parts.set(i, new StoredPart.Converted(composite.parts().get(i), value));
                }
            }
            return new StoredPart.Embedded(parts);
        }
        return parts.stream().allMatch(StoredPart.Value.class::isInstance)
                ? new StoredPart.Composite(
                        type, parts.stream().flatMap(StoredPart::columns).toList())
                : OPAQUE;
    }

    static boolean hasOnlyValues(Type type) {
        return type instanceof CompositeType composite
                ? !type.isAnyType() && Stream.of(composite.getSubtypes()).allMatch(StoredParts::hasOnlyValues)
                : !type.isAssociationType();
    }

    private static boolean isComparable(SelectableMapping column) {
        Class<?> type = column.getJdbcMapping().getJdbcJavaType().getJavaTypeClass();
        String read = column.getCustomReadExpression();
        return column.isUpdateable()
                && !column.isFormula()
                && !Blob.class.isAssignableFrom(type)
                && !Clob.class.isAssignableFrom(type)
                && (read == null || !SqlTraits.isVolatile(read));
    }

    private static boolean isSelectedPlainly(SelectableMapping column) {
        return ModelInternals.isSelectedPlainly(column.getJdbcMapping().getJdbcType());
    }
}
