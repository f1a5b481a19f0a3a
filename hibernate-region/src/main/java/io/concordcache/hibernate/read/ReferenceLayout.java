package io.concordcache.hibernate.read;

import io.concordcache.hibernate.compat.reflect.ModelInternals;
import io.concordcache.hibernate.mapping.Role;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.engine.FetchStyle;
import org.hibernate.engine.FetchTiming;
import org.hibernate.metamodel.mapping.AttributeMapping;
import org.hibernate.metamodel.mapping.DiscriminatedAssociationModelPart;
import org.hibernate.metamodel.mapping.EmbeddableValuedModelPart;
import org.hibernate.metamodel.mapping.EntityValuedModelPart;
import org.hibernate.metamodel.mapping.ManagedMappingType;
import org.hibernate.metamodel.mapping.ModelPart;
import org.hibernate.metamodel.mapping.PluralAttributeMapping;
import org.hibernate.metamodel.spi.MappingMetamodelImplementor;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.sql.results.graph.FetchOptions;
import org.jspecify.annotations.Nullable;

/** Where the cached values of one role have associations, and how Hibernate fetches them. Immutable. */
public final class ReferenceLayout {
    /** An attribute, an identifier, or the element or key of a collection. */
    static final class Part {
        final ModelPart mapping;

        /** Whether a miss would join or batch it. */
        final boolean isEager;

        final boolean isEagerWithoutJoin;

        /** Whether Hibernate loads it with its owner in any way. */
        final boolean isImmediate;

        final @Nullable EntityPersister entity;
        final @Nullable CollectionPersister collection;

        /** Empty unless the part is an embeddable. */
        final List<Part> attributes;

        private Part(ModelPart mapping) {
            this.mapping = mapping;
            FetchOptions options =
                    mapping instanceof AttributeMapping attribute ? attribute.getMappedFetchOptions() : null;
            FetchStyle style =
                    options != null && options.getTiming() == FetchTiming.IMMEDIATE ? options.getStyle() : null;
            entity = mapping instanceof EntityValuedModelPart target
                    ? target.getEntityMappingType().getEntityPersister()
                    : null;
            collection = mapping instanceof PluralAttributeMapping plural ? plural.getCollectionDescriptor() : null;
            attributes = mapping instanceof EmbeddableValuedModelPart embedded
                    ? partsOf(embedded.getEmbeddableTypeDescriptor())
                    : List.of();
            isEager = (ModelInternals.isToOne(mapping) || collection != null)
                    ? style != null && style != FetchStyle.SELECT
                    : ModelInternals.isEntityInCollection(mapping);
            isEagerWithoutJoin = style != null && style != FetchStyle.JOIN;
            isImmediate = isEager
                    || (style != null
                            && (entity != null
                                    || collection != null
                                    || mapping instanceof DiscriminatedAssociationModelPart));
        }

        private boolean hasImmediate() {
            return isImmediate
                    || (ModelInternals.isToOne(mapping) && !ModelInternals.refersToPrimaryKey(mapping))
                    || attributes.stream().anyMatch(Part::hasImmediate);
        }

        private boolean hasEager() {
            return isEager || attributes.stream().anyMatch(Part::hasEager);
        }
    }

    /** An entity's identifier, or the parts that repeat in a collection's state: in a map or an id bag, each element follows its key. */
    private final List<Part> parts = new ArrayList<>();

    private final Map<String, List<Part>> attributesBySubclass = new HashMap<>();
    private final boolean hasEager;
    private final boolean hasImmediate;

    public ReferenceLayout(Role role, MappingMetamodelImplementor model) {
        if (role.kind() == Role.Kind.ENTITY) {
            EntityPersister root = model.getEntityDescriptor(role.name());
            parts.add(new Part(root.getIdentifierMapping()));
            for (String name : root.getSubclassEntityNames()) {
                attributesBySubclass.put(name, partsOf(model.getEntityDescriptor(name)));
            }
        } else if (role.kind() == Role.Kind.COLLECTION) {
            CollectionPersister collection = model.getCollectionDescriptor(role.name());
            PluralAttributeMapping mapping = collection.getAttributeMapping();
            if (Map.class.isAssignableFrom(collection.getCollectionSemantics().getCollectionJavaType())) {
                parts.add(new Part(mapping.getIndexDescriptor()));
            } else if (mapping.getIdentifierDescriptor() != null) {
                parts.add(new Part(mapping.getIdentifierDescriptor()));
            }
            parts.add(new Part(mapping.getElementDescriptor()));
        }
        List<Part> all = Stream.concat(
                        parts.stream(), attributesBySubclass.values().stream().flatMap(List::stream))
                .toList();
        hasEager = all.stream().anyMatch(Part::hasEager);
        hasImmediate = all.stream().anyMatch(Part::hasImmediate);
    }

    private static List<Part> partsOf(ManagedMappingType type) {
        return IntStream.range(0, type.getNumberOfAttributeMappings())
                .mapToObj(i -> new Part(type.getAttributeMapping(i)))
                .toList();
    }

    /** Returns whether a hit can make Hibernate load other entities or collections. */
    public boolean hasImmediate() {
        return hasImmediate;
    }

    /** Returns whether a miss would join or batch any of those. */
    boolean hasEager() {
        return hasEager;
    }

    Part identifier() {
        return parts.get(0);
    }

    List<Part> attributesOf(String subclass) {
        return attributesBySubclass.getOrDefault(subclass, List.of());
    }

    /** @param position in a collection's state */
    Part elementAt(int position) {
        return parts.get(position % parts.size());
    }
}
