package io.concordcache.hibernate.read;

import io.concordcache.hibernate.compat.ModelInternals;
import io.concordcache.hibernate.mapping.Role;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.cache.spi.entry.CacheEntry;
import org.hibernate.cache.spi.entry.CollectionCacheEntry;
import org.hibernate.engine.FetchStyle;
import org.hibernate.engine.FetchTiming;
import org.hibernate.engine.spi.LoadQueryInfluencers;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.metamodel.mapping.AttributeMapping;
import org.hibernate.metamodel.mapping.EmbeddableValuedModelPart;
import org.hibernate.metamodel.mapping.EntityValuedModelPart;
import org.hibernate.metamodel.mapping.ManagedMappingType;
import org.hibernate.metamodel.mapping.ModelPart;
import org.hibernate.metamodel.mapping.PluralAttributeMapping;
import org.hibernate.metamodel.spi.MappingMetamodelImplementor;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.sql.results.graph.FetchOptions;
import org.hibernate.type.CompositeType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/** Finds the associations in cached state that Hibernate loads one by one after a hit, but would join or batch after a miss. */
public final class References {
    private final Reference owner;
    private final Consumer<Reference> found;

    /** Null unless the owner's lazy collections count if they have subselect fetching. */
    private final @Nullable LoadQueryInfluencers subselects;

    private References(Reference owner, @Nullable LoadQueryInfluencers subselects, Consumer<Reference> found) {
        this.subselects = subselects;
        this.owner = owner;
        this.found = found;
    }

    /** Returns whether the values of a role can have such associations. */
    public static boolean existIn(Role role, MappingMetamodelImplementor model) {
        return switch (role.kind()) {
            case ENTITY -> {
                EntityPersister root = model.getEntityDescriptor(role.name());
                yield existIn(root.getIdentifierMapping())
                        || root.getSubclassEntityNames().stream()
                                .anyMatch(name -> existInAttributes(model.getEntityDescriptor(name)));
            }
            case COLLECTION -> {
                PluralAttributeMapping mapping =
                        model.getCollectionDescriptor(role.name()).getAttributeMapping();
                yield existIn(mapping.getElementDescriptor()) || existIn(mapping.getIndexDescriptor());
            }
            case NATURAL_ID -> false;
        };
    }

    private static boolean existIn(@Nullable ModelPart part) {
        return part instanceof EmbeddableValuedModelPart embedded
                ? existInAttributes(embedded.getEmbeddableTypeDescriptor())
                : isEager(part);
    }

    private static boolean existInAttributes(ManagedMappingType type) {
        return IntStream.range(0, type.getNumberOfAttributeMappings())
                .anyMatch(i -> existIn(type.getAttributeMapping(i)));
    }

    private static boolean isEager(@Nullable ModelPart part) {
        if (part instanceof AttributeMapping attribute
                && (ModelInternals.isToOne(part) || part instanceof PluralAttributeMapping)) {
            FetchOptions options = attribute.getMappedFetchOptions();
            return options.getTiming() == FetchTiming.IMMEDIATE && options.getStyle() != FetchStyle.SELECT;
        }
        return ModelInternals.isEntityInCollection(part);
    }

    private static boolean isEagerWithoutJoin(ModelPart part) {
        return part instanceof AttributeMapping attribute
                && attribute.getMappedFetchOptions().getTiming() == FetchTiming.IMMEDIATE
                && attribute.getMappedFetchOptions().getStyle() != FetchStyle.JOIN;
    }

    static boolean hasAssociation(Type type) {
        return type.isAssociationType()
                || (type.isComponentType()
                        && Arrays.stream(((CompositeType) type).getSubtypes()).anyMatch(References::hasAssociation));
    }

    /** Returns whether an entity has lazy collections that Hibernate loads together only if their owners came from one statement. */
    static boolean hasSubselects(SharedSessionContractImplementor session, @Nullable EntityPersister entity) {
        return entity != null && session.getLoadQueryInfluencers().hasSubselectLoadableCollections(entity);
    }

    /**
     * Reports the references in the cached value of an entity or collection.
     *
     * @param isOneOfMany whether a miss would load the owner together with others of its type
     */
    static void scan(
            Reference owner,
            Object value,
            boolean isOneOfMany,
            SharedSessionContractImplementor session,
            Consumer<Reference> found) {
        References references = new References(owner, isOneOfMany ? session.getLoadQueryInfluencers() : null, found);
        SessionFactoryImplementor factory = session.getFactory();
        EntityPersister entity = owner.entity();
        if (entity != null) {
            CacheEntry entry = (CacheEntry) entity.getCacheEntryStructure().destructure(value, factory);
            if (entry.isReferenceEntry()) {
                return;
            }
            references.scanPart(entity.getIdentifierMapping(), owner.id(), FetchTree.EMPTY);
            references.scanAttributes(
                    factory.getMappingMetamodel().getEntityDescriptor(entry.getSubclass()),
                    entry.getDisassembledState(),
                    owner.fetches());
        } else {
            CollectionPersister collection = Objects.requireNonNull(owner.collection());
            CollectionCacheEntry entry =
                    (CollectionCacheEntry) collection.getCacheEntryStructure().destructure(value, factory);
            references.scanElements(collection, entry.getState());
        }
    }

    /** In a map or an id bag, each element follows its key. */
    private void scanElements(CollectionPersister collection, Object[] state) {
        PluralAttributeMapping mapping = collection.getAttributeMapping();
        boolean isMap =
                Map.class.isAssignableFrom(collection.getCollectionSemantics().getCollectionJavaType());
        int step = isMap || mapping.getIdentifierDescriptor() != null ? 2 : 1;
        for (int i = step - 1; i < state.length; i += step) {
            if (isMap) {
                scanPart(mapping.getIndexDescriptor(), state[i - 1], owner.fetches());
            }
            scanPart(mapping.getElementDescriptor(), state[i], owner.fetches());
        }
    }

    private void scanAttributes(ManagedMappingType type, Object[] state, FetchTree fetches) {
        for (int i = 0; i < Math.min(state.length, type.getNumberOfAttributeMappings()); i++) {
            scanPart(type.getAttributeMapping(i), state[i], fetches);
        }
    }

    private void scanPart(ModelPart part, @Nullable Object state, FetchTree fetches) {
        if (LazyPropertyInitializer.UNFETCHED_PROPERTY.equals(state)) {
            if (fetches.below(part).isRequired()) {
                found.accept(new Reference(owner.entity(), owner.collection(), null, FetchTree.EMPTY, owner.path()));
            }
            return;
        }
        if (ModelInternals.isBasic(part)) {
            return;
        }
        if (state instanceof Object[] parts && part instanceof EmbeddableValuedModelPart embedded) {
            scanAttributes(embedded.getEmbeddableTypeDescriptor(), parts, fetches.below(part));
        } else if (fetches.contains(part)
                || ((isEager(part) || isSubselect(part)) && !owner.isReachedBy(part))) { // a join follows no cycle
            boolean isSeparate = !fetches.contains(part) && isEagerWithoutJoin(part);
            report(new Reference.Step(part, isSeparate, owner.path()), state, fetches.below(part));
        }
    }

    private boolean isSubselect(ModelPart part) {
        return subselects != null
                && part instanceof PluralAttributeMapping plural
                && subselects.effectiveSubselectFetchEnabled(plural.getCollectionDescriptor());
    }

    private void report(Reference.Step path, @Nullable Object state, FetchTree fetches) {
        ModelPart part = path.association();
        if (ModelInternals.isOneToOne(part) && part instanceof EntityValuedModelPart toOne) {
            // Has no state: the target shares the owner's id, or is found by its foreign key.
            Object id = ModelInternals.refersToPrimaryKey(part) ? owner.id() : null;
            found.accept(new Reference(toOne.getEntityMappingType().getEntityPersister(), null, id, fetches, path));
        } else if (state != null && part instanceof EntityValuedModelPart target) {
            found.accept(new Reference(target.getEntityMappingType().getEntityPersister(), null, state, fetches, path));
        } else if (state != null && part instanceof PluralAttributeMapping plural) {
            found.accept(new Reference(null, plural.getCollectionDescriptor(), state, fetches, path));
        }
    }
}
