package io.concordcache.hibernate.read;

import io.concordcache.hibernate.compat.reflect.ModelInternals;
import io.concordcache.hibernate.database.UnconstrainedReferences;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.cache.spi.entry.CacheEntry;
import org.hibernate.cache.spi.entry.CollectionCacheEntry;
import org.hibernate.engine.spi.LoadQueryInfluencers;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.CompositeType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/** Finds the associations in cached state that Hibernate loads one by one after a hit, but would join or batch after a miss, or whose target may be missing. */
final class References {
    private final Reference owner;
    private final Consumer<Reference> found;
    private final UnconstrainedReferences unconstrained;

    /** Null unless the owner's lazy collections count if they have subselect fetching. */
    private final @Nullable LoadQueryInfluencers subselects;

    private boolean hasCutCycle;

    private References(
            Reference owner,
            @Nullable LoadQueryInfluencers subselects,
            UnconstrainedReferences unconstrained,
            Consumer<Reference> found) {
        this.unconstrained = unconstrained;
        this.subselects = subselects;
        this.owner = owner;
        this.found = found;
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
     * @return false if an association was left out because it has led to the owner
     */
    static boolean scan(
            CachedRole role,
            Reference owner,
            Object value,
            boolean isOneOfMany,
            SharedSessionContractImplementor session,
            Consumer<Reference> found) {
        ReferenceLayout layout = role.references();
        References references = new References(
                owner,
                isOneOfMany ? session.getLoadQueryInfluencers() : null,
                role.region().context().database().roles().unconstrained(),
                found);
        SessionFactoryImplementor factory = session.getFactory();
        EntityPersister entity = owner.entity();
        if (entity != null) {
            CacheEntry entry = (CacheEntry) entity.getCacheEntryStructure().destructure(value, factory);
            if (entry.isReferenceEntry()) {
                return true;
            }
            references.scanPart(layout.identifier(), owner.id(), FetchTree.EMPTY);
            references.scanAttributes(
                    layout.attributesOf(entry.getSubclass()), entry.getDisassembledState(), owner.fetches());
        } else {
            CollectionPersister collection = Objects.requireNonNull(owner.collection());
            CollectionCacheEntry entry =
                    (CollectionCacheEntry) collection.getCacheEntryStructure().destructure(value, factory);
            Object[] state = entry.getState();
            for (int i = 0; i < state.length; i++) {
                references.scanPart(layout.elementAt(i), state[i], owner.fetches());
            }
        }
        return !references.hasCutCycle;
    }

    private void scanAttributes(List<ReferenceLayout.Part> attributes, Object[] state, FetchTree fetches) {
        for (int i = 0; i < Math.min(state.length, attributes.size()); i++) {
            scanPart(attributes.get(i), state[i], fetches);
        }
    }

    private void scanPart(ReferenceLayout.Part part, @Nullable Object state, FetchTree fetches) {
        FetchTree below = fetches.below(part.mapping);
        if (LazyPropertyInitializer.UNFETCHED_PROPERTY.equals(state)) {
            if (below.isRequired()) {
                found.accept(new Reference(owner.entity(), owner.collection(), null, FetchTree.EMPTY, owner.path()));
            }
        } else if (!part.attributes.isEmpty() && state instanceof Object[] values) {
            scanAttributes(part.attributes, values, below);
        } else if (fetches.contains(part.mapping)) {
            report(part, new Reference.Step(part.mapping, false, owner.path()), state, below);
        } else if (part.isImmediate && unconstrained.contains(part.mapping)) {
            report(part, new Reference.Step(part.mapping, false, owner.path()), state, below);
        } else if (part.isEager || isSubselect(part)) {
            if (owner.isReachedBy(part.mapping)) {
                hasCutCycle = true; // as a join would
            } else {
                report(part, new Reference.Step(part.mapping, part.isEagerWithoutJoin, owner.path()), state, below);
            }
        }
    }

    private boolean isSubselect(ReferenceLayout.Part part) {
        return subselects != null
                && part.collection != null
                && subselects.effectiveSubselectFetchEnabled(part.collection);
    }

    private void report(ReferenceLayout.Part part, Reference.Step path, @Nullable Object state, FetchTree fetches) {
        if (ModelInternals.isOneToOne(part.mapping)) {
            // Has no state: the target shares the owner's id, or is found by its foreign key.
            Object id = ModelInternals.refersToPrimaryKey(part.mapping) ? owner.id() : null;
            found.accept(new Reference(part.entity, null, id, fetches, path));
        } else if (state != null && (part.entity != null || part.collection != null)) {
            found.accept(new Reference(part.entity, part.collection, state, fetches, path));
        }
    }
}
