package io.concordcache.hibernate.compat.reflect;

import java.util.Arrays;
import java.util.Map;
import java.util.stream.Stream;
import org.hibernate.generator.Generator;
import org.hibernate.generator.internal.TenantIdGeneration;
import org.hibernate.mapping.Column;
import org.hibernate.mapping.ForeignKey;
import org.hibernate.mapping.Property;
import org.hibernate.mapping.RootClass;
import org.hibernate.mapping.Table;
import org.hibernate.metamodel.mapping.EntityAssociationMapping;
import org.hibernate.metamodel.mapping.ForeignKeyDescriptor;
import org.hibernate.metamodel.mapping.ModelPart;
import org.hibernate.metamodel.mapping.SelectableMapping;
import org.hibernate.metamodel.mapping.internal.BasicAttributeMapping;
import org.hibernate.metamodel.mapping.internal.EntityCollectionPart;
import org.hibernate.metamodel.mapping.internal.ToOneAttributeMapping;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.BasicType;
import org.hibernate.type.CompositeType;
import org.hibernate.type.UserComponentType;
import org.hibernate.type.descriptor.jdbc.JdbcType;
import org.jspecify.annotations.Nullable;

/** Answers questions about the mapping for which Hibernate has no stable SPI. */
public final class ModelInternals {
    private ModelInternals() {}

    public static boolean deletesOrphans(Property property) {
        return (Boolean) Coupling.DELETES_ORPHANS.get(Coupling.CASCADE_STYLE.get(property));
    }

    public static boolean isUpdatable(Property property) {
        return (Boolean) Coupling.PROPERTY_IS_UPDATABLE.get(property);
    }

    public static Stream<ForeignKey> foreignKeys(Table table) {
        Object keys = Coupling.FOREIGN_KEYS.get(table);
        java.util.Collection<?> all = keys instanceof Map<?, ?> map ? map.values() : (java.util.Collection<?>) keys;
        return all.stream().map(ForeignKey.class::cast);
    }

    /** Returns the index of the attribute with {@code @TenantId}, or -1. */
    public static int tenantAttribute(EntityPersister entity) {
        return Stream.of(generators(entity))
                .map(TenantIdGeneration.class::isInstance)
                .toList()
                .indexOf(true);
    }

    private static Object[] generators(EntityPersister entity) {
        return (Object[]) Coupling.GENERATORS.get(
                Coupling.GENERATORS.isMemberOf(entity) ? entity : Coupling.ENTITY_METAMODEL.get(entity));
    }

    public static boolean isGeneratedOnlyByInserts(EntityPersister entity, String attribute) {
        int index = Arrays.asList(entity.getPropertyNames()).indexOf(attribute);
        return index >= 0 && generators(entity)[index] instanceof Generator generator && !generator.generatesOnUpdate();
    }

    public static boolean isBasic(ModelPart part) {
        return part instanceof BasicAttributeMapping;
    }

    public static boolean isUserType(CompositeType type) {
        return type instanceof UserComponentType;
    }

    /** Returns false if Hibernate may wrap a column of this type in a function when it selects it. */
    public static boolean isSelectedPlainly(JdbcType type) {
        return Stream.of(type.getClass().getMethods())
                .filter(method -> method.getName().equals("wrapTopLevelSelectionExpression"))
                .allMatch(method -> method.getDeclaringClass() == JdbcType.class);
    }

    /** Returns the SQL that reads a column of a table with an alias. The placeholder for that differs between versions. */
    public static String readExpression(SelectableMapping column, String alias) {
        String custom = column.getCustomReadExpression();
        return custom == null
                ? alias + "." + column.getSelectionExpression()
                : custom.replace("$PlaceHolder$", alias).replace("{@}", alias);
    }

    public static boolean isToOne(@Nullable ModelPart part) {
        return part instanceof ToOneAttributeMapping;
    }

    /** Returns whether the part is an entity that is a collection's element or key. */
    public static boolean isEntityInCollection(@Nullable ModelPart part) {
        return part instanceof EntityCollectionPart;
    }

    /** Returns whether the part is a one-to-one association without a column of its own. */
    public static boolean isOneToOne(ModelPart part) {
        return part instanceof ToOneAttributeMapping toOne
                && toOne.getCardinality() == ToOneAttributeMapping.Cardinality.ONE_TO_ONE;
    }

    /** Returns whether the association's own columns name its target, and its mapping does not say that the target may be missing. */
    public static boolean assumesForeignKey(EntityAssociationMapping part) {
        boolean mayBeMissing = switch (part) {
            case ToOneAttributeMapping toOne ->
                toOne.hasNotFoundAction() || (isOneToOne(toOne) && toOne.isInternalLoadNullable());
            case EntityCollectionPart element -> element.getNotFoundAction() != null;
            default -> false;
        };
        return !mayBeMissing && part.getSideNature() == ForeignKeyDescriptor.Nature.KEY;
    }

    /** Returns false if a load fails instead, as for a reference that is not optional or is mapped with {@code NO_CONSTRAINT}. */
    public static boolean readsMissingTargetAsNull(ModelPart part) {
        return part instanceof ToOneAttributeMapping toOne && toOne.isInternalLoadNullable();
    }

    public static boolean isOptional(ModelPart part) {
        return part instanceof ToOneAttributeMapping toOne && toOne.isNullable();
    }

    public static boolean isPrimitive(ModelPart part) {
        return part instanceof BasicAttributeMapping attribute
                && attribute.getPropertyAccess() != null
                && attribute
                        .getPropertyAccess()
                        .getGetter()
                        .getReturnTypeClass()
                        .isPrimitive();
    }

    public static boolean refersToPrimaryKey(ModelPart part) {
        return part instanceof ToOneAttributeMapping toOne && toOne.getReferencedPropertyName() == null;
    }

    @SuppressWarnings("removal") // Hibernate 6.6 has no alternative
    public static boolean isKeyedByOwnerId(CollectionPersister collection) {
        return collection.getCollectionType().useLHSPrimaryKey();
    }

    /** Returns whether the entity's state may depend on the time at which a session reads. */
    public static boolean mayHaveHistory(EntityPersister entity) {
        return entity.isInherited()
                || Coupling.AUXILIARY_MAPPING.getOrNull(entity) != null
                || Stream.of(entity.getPropertyTypes())
                        .anyMatch(type -> !(type instanceof BasicType) && !type.isCollectionType());
    }

    /** Returns the column that hides the removed rows of a {@code @Temporal} entity, or null. */
    public static @Nullable String endOfValidityColumn(RootClass entity) {
        return Coupling.AUXILIARY_COLUMN.exists()
                        && Coupling.AUXILIARY_COLUMN.getOrNull(entity, "rowEnd") instanceof Column column
                ? column.getName()
                : null;
    }
}
