package io.concordcache.hibernate.read;

import io.concordcache.hibernate.compat.reflect.ModelInternals;
import io.concordcache.hibernate.database.UnconstrainedReferences;
import io.concordcache.hibernate.mapping.Role;
import io.concordcache.hibernate.read.ReferenceLayout.Part;
import io.concordcache.hibernate.transaction.TransactionSync;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.hibernate.cache.spi.entry.CacheEntry;
import org.hibernate.cache.spi.entry.CollectionCacheEntry;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.spi.EventSource;
import org.hibernate.metamodel.mapping.BasicValuedModelPart;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/**
 * Finds state that may lack a reference because its target is missing. Hibernate reads such a reference as null, or omits the element that has it. The
 * state must not be cached, because an insert of the target does not invalidate it.
 */
public final class HiddenReferences {
    private final CachedRole role;
    private final UnconstrainedReferences unconstrained;

    /** Whether a null of this reference may have come from a missing row. */
    private final Predicate<Part> isUncertain;

    private HiddenReferences(CachedRole role, Predicate<Part> isUncertain) {
        this.role = role;
        this.isUncertain = isUncertain;
        unconstrained = role.region().context().database().roles().unconstrained();
    }

    /** Returns a check for the state that the session's current statement has read. */
    public static HiddenReferences inLoad(CachedRole role, SharedSessionContractImplementor session) {
        return new HiddenReferences(role, part -> mayHaveFoundNoTarget(session, part));
    }

    /** Returns a check for the state of an instance, which any statement may have read. */
    public static HiddenReferences inInstance(CachedRole role) {
        return new HiddenReferences(role, _ -> true);
    }

    /** A statement without the join reads the column itself. Only a stateful session announces the load that follows, and only for a primary key. */
    private static boolean mayHaveFoundNoTarget(SharedSessionContractImplementor session, Part part) {
        return TransactionSync.of(session)
                        .reads()
                        .mayHaveMissed(Objects.requireNonNull(part.entity).getRootEntityName())
                || !ModelInternals.refersToPrimaryKey(part.mapping)
                || (part.isImmediate && !(session instanceof EventSource));
    }

    /** Returns whether the value of an entity or a collection may lack a reference or an element. */
    public boolean mayExist(Role name, Object value) {
        if (unconstrained.isEmpty() || name.kind() == Role.Kind.NATURAL_ID) {
            return false;
        }
        SessionFactoryImplementor factory = role.region().context().sessionFactory();
        if (name.kind() == Role.Kind.COLLECTION) {
            CollectionPersister collection = factory.getMappingMetamodel().getCollectionDescriptor(name.name());
            return unconstrained.affect(collection)
                    && anyInElements(((CollectionCacheEntry)
                                    collection.getCacheEntryStructure().destructure(value, factory))
                            .getState());
        }
        EntityPersister entity = factory.getMappingMetamodel().getEntityDescriptor(name.name());
        return unconstrained.affect(entity)
                && entity.getCacheEntryStructure().destructure(value, factory) instanceof CacheEntry entry
                && anyIn(
                        role.references().attributesOf(entry.getSubclass()),
                        entry.isReferenceEntry() ? null : entry.getDisassembledState());
    }

    private boolean anyInElements(@Nullable Object[] state) {
        ReferenceLayout layout = role.references();
        for (int i = 0; i < state.length; i++) {
            if (isIn(layout.elementAt(i), state[i])) {
                return true;
            }
        }
        return mayOmitElements(layout.elementAt(0)) || mayOmitElements(layout.elementAt(1));
    }

    /** An inner join omits the row, and Hibernate omits an embeddable that has only nulls. */
    private boolean mayOmitElements(Part part) {
        return isInnerJoin(part) || (isIn(part, null) && !hasValue(part));
    }

    private boolean isInnerJoin(Part part) {
        return (unconstrained.contains(part.mapping)
                        && (ModelInternals.isEntityInCollection(part.mapping)
                                || !ModelInternals.isOptional(part.mapping)))
                || part.attributes.stream().anyMatch(this::isInnerJoin);
    }

    private static boolean hasValue(Part part) {
        return (part.mapping instanceof BasicValuedModelPart column
                        && (!column.isNullable() || ModelInternals.isPrimitive(column)))
                || part.attributes.stream().anyMatch(HiddenReferences::hasValue);
    }

    /** @param state null for an embeddable that is null */
    private boolean anyIn(List<Part> attributes, @Nullable Object @Nullable [] state) {
        for (int i = 0; i < attributes.size(); i++) {
            if (isIn(attributes.get(i), state == null || i >= state.length ? null : state[i])) {
                return true;
            }
        }
        return false;
    }

    private boolean isIn(Part part, @Nullable Object state) {
        if (!part.attributes.isEmpty()) {
            return (state == null || state instanceof Object[]) && anyIn(part.attributes, (Object[]) state);
        }
        return state == null
                && unconstrained.contains(part.mapping)
                && ModelInternals.readsMissingTargetAsNull(part.mapping)
                && isUncertain.test(part);
    }
}
