package io.concordcache.hibernate.mapping;

import io.concordcache.hibernate.compat.conversion.ApplicationCode;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.boot.Metadata;
import org.hibernate.boot.model.relational.SqlStringGenerationContext;
import org.hibernate.mapping.Collection;
import org.hibernate.mapping.Component;
import org.hibernate.mapping.PersistentClass;
import org.hibernate.mapping.Property;
import org.hibernate.mapping.RootClass;
import org.hibernate.mapping.Selectable;
import org.hibernate.mapping.Table;
import org.hibernate.mapping.Value;
import org.hibernate.type.BasicType;
import org.hibernate.type.CustomType;
import org.hibernate.type.Type;
import org.hibernate.type.descriptor.converter.spi.JpaAttributeConverter;

/**
 * Describes how cached state is read from the database, as text that is the same in every JVM. This keeps two application versions that map a class differently
 * from reading each other's state. A change inside a converter or user type is not detected.
 */
final class MappingSignatures {
    private final Metadata metadata;
    private final SqlStringGenerationContext names;

    MappingSignatures(Metadata metadata, SqlStringGenerationContext names) {
        this.metadata = metadata;
        this.names = names;
    }

    /** Returns the signature of an entity and its subclasses, which share their keys. */
    String ofEntity(RootClass root) {
        return Stream.concat(Stream.<PersistentClass>of(root), root.getSubclasses().stream())
                .map(entity -> Arrays.asList(
                                entity.getEntityName(),
                                describe(entity.getTable()),
                                entity.getJoins().stream()
                                        .map(join -> describe(join.getTable()) + describe(join.getKey()))
                                        .sorted()
                                        .toList(),
                                entity.getDiscriminatorValue(),
                                entity.getDiscriminator() == null ? null : describe(entity.getDiscriminator()),
                                describe(entity.getKey()),
                                describe(entity.getProperties())
                                        + formOf(entity.getProperties().stream().map(Property::getValue)),
                                Bindings.restrictions(entity),
                                Bindings.loader(metadata, entity.getLoaderName()))
                        .toString())
                .sorted()
                .collect(Collectors.joining());
    }

    String ofNaturalId(RootClass root) {
        return describe(root.getTable())
                + describe(root.getIdentifier())
                + Bindings.restrictions(root)
                + describe(root.getProperties().stream()
                        .filter(Property::isNaturalIdentifier)
                        .toList())
                + formOf(Bindings.naturalId(root));
    }

    /** Keeps the entries that have columns apart from those of release 0.7.0, which have what the application's code made of them. */
    private static String formOf(Stream<Value> values) {
        return values.anyMatch(value -> ApplicationCode.runsIn(value.getType())) ? " as columns" : "";
    }

    String ofCollection(Collection collection) {
        return List.of(
                        collection.getCollectionType().getClass().getName(),
                        describe(collection.getCollectionTable()),
                        Bindings.values(collection).map(this::describe).toList(),
                        describeTarget(collection.getElement()),
                        Bindings.restrictions(collection),
                        Bindings.ordering(collection),
                        Bindings.loader(metadata, collection.getLoaderName()))
                + formOf(Bindings.values(collection).skip(1));
    }

    private String describe(Table table) {
        return table.getQualifiedName(names) + Objects.toString(table.getViewQuery(), "");
    }

    private String describe(List<Property> properties) {
        return properties.stream()
                .map(each -> each.getName() + " " + describe(each.getValue()))
                .toList()
                .toString();
    }

    private String describe(Value value) {
        if (value instanceof Component component) {
            return component.getComponentClassName() + describe(component.getProperties());
        }
        return describe(value.getType())
                + describeTarget(value)
                + value.getSelectables().stream().map(Selectable::getText).toList()
                + Bindings.expressions(Stream.of(value));
    }

    private String describeTarget(Value value) {
        PersistentClass target = Bindings.target(metadata, value);
        return target == null
                ? ""
                : target.getEntityName() + " " + describe(target.getIdentifier().getType())
                        + Bindings.restrictions(target);
    }

    private static String describe(Type type) {
        if (!(type instanceof BasicType<?> basic)) {
            return type.getClass().getName();
        }
        Class<?> javaClass = basic.getReturnedClass();
        return Arrays.asList(
                        basic.getJavaTypeDescriptor().getJavaType().getTypeName(),
                        basic.getJdbcType().getDefaultSqlTypeCode(),
                        basic.getValueConverter() instanceof JpaAttributeConverter<?, ?> converter
                                ? converter
                                        .getConverterJavaType()
                                        .getJavaTypeClass()
                                        .getName()
                                : null,
                        basic instanceof CustomType<?> custom ? custom.getName() : null,
                        javaClass.isEnum()
                                ? Stream.of(javaClass.getEnumConstants())
                                        .map(constant -> ((Enum<?>) constant).name())
                                        .toList()
                                : null)
                .toString();
    }
}
