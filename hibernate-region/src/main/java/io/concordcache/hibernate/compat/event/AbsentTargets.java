package io.concordcache.hibernate.compat.event;

import io.concordcache.hibernate.compat.query.FetchPlans;
import io.concordcache.hibernate.compat.reflect.ModelInternals;
import java.util.Map;
import java.util.function.Predicate;
import org.hibernate.Hibernate;
import org.hibernate.engine.FetchTiming;
import org.hibernate.engine.spi.EntityHolder;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.spi.EventSource;
import org.hibernate.metamodel.internal.StandardEmbeddableInstantiator;
import org.hibernate.metamodel.mapping.AttributeMapping;
import org.hibernate.metamodel.mapping.EmbeddableMappingType;
import org.hibernate.metamodel.mapping.EntityValuedModelPart;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.proxy.HibernateProxy;
import org.hibernate.proxy.LazyInitializer;
import org.hibernate.sql.exec.spi.ExecutionContext;
import org.jspecify.annotations.Nullable;

/**
 * Sets the eager references to missing rows to null, as they are without a cache. With batch fetching, Hibernate gives a cacheable entity a proxy before
 * it knows whether the target exists.
 */
public final class AbsentTargets {
    private final Predicate<LazyInitializer> isAbsent;

    AbsentTargets(Predicate<LazyInitializer> isAbsent) {
        this.isAbsent = isAbsent;
    }

    /** Repairs the entities that a statement has loaded into a stateless session, which has no load events. */
    public static void repairAfter(ExecutionContext execution) {
        SharedSessionContractImplementor session = execution.getSession();
        PersistenceContext loaded = session.getPersistenceContextInternal();
        if (session instanceof EventSource
                || !loaded.isLoadFinished()
                || execution.getQueryOptions().getAppliedGraph() != null
                || !(loaded.getEntityHoldersByKey() instanceof Map<?, EntityHolder> holders)) {
            return;
        }
        AbsentTargets targets = new AbsentTargets(proxy -> !isInSession(proxy, session));
        for (EntityHolder holder : holders.values()) {
            EntityPersister persister = holder.getDescriptor();
            if (holder.getEntity() instanceof Object entity
                    && persister.getCacheAccessStrategy() != null
                    && !FetchPlans.affect(session, persister)) {
                targets.repair(persister, entity, null);
            }
        }
    }

    private static boolean isInSession(LazyInitializer proxy, SharedSessionContractImplementor session) {
        EntityPersister target = session.getFactory().getMappingMetamodel().getEntityDescriptor(proxy.getEntityName());
        return session.getPersistenceContextInternal()
                        .getEntity(session.generateEntityKey(proxy.getInternalIdentifier(), target))
                != null;
    }

    void repair(EntityPersister persister, Object entity, @Nullable Object @Nullable [] loadedState) {
        for (int i = 0; i < persister.getNumberOfAttributeMappings(); i++) {
            AttributeMapping attribute = persister.getAttributeMapping(i);
            if ((isBatched(attribute) || attribute.isEmbeddedAttributeMapping())
                    && Hibernate.isPropertyInitialized(entity, attribute.getAttributeName())) {
                if (repair(attribute, persister.getValue(entity, i))) {
                    persister.setValue(entity, i, null);
                }
                if (loadedState != null && repair(attribute, loadedState[i])) {
                    loadedState[i] = null;
                }
            }
        }
    }

    /** Repairs the inside of a value, and returns whether the value itself must be null. */
    private boolean repair(AttributeMapping attribute, @Nullable Object value) {
        if (attribute.getMappedType() instanceof EmbeddableMappingType embeddable
                && isBatched(embeddable)
                && embeddable.getJavaType().getJavaTypeClass().isInstance(value)) {
            for (int i = 0; i < embeddable.getNumberOfAttributeMappings(); i++) {
                if (repair(embeddable.getAttributeMapping(i), embeddable.getValue(value, i))) {
                    embeddable.setValue(value, i, null);
                }
            }
        }
        return isBatched(attribute)
                && HibernateProxy.extractLazyInitializer(value) instanceof LazyInitializer proxy
                && proxy.isUninitialized()
                && isAbsent.test(proxy);
    }

    private static boolean isBatched(AttributeMapping attribute) {
        return ModelInternals.readsMissingTargetAsNull(attribute)
                && attribute.getMappedFetchOptions().getTiming() == FetchTiming.IMMEDIATE
                && attribute instanceof EntityValuedModelPart reference
                && reference.getEntityMappingType().getEntityPersister().isBatchLoadable();
    }

    /** Other embeddables get a proxy without a cache too. */
    private static boolean isBatched(EmbeddableMappingType embeddable) {
        return !embeddable.isPolymorphic()
                && embeddable.getRepresentationStrategy().getInstantiator() instanceof StandardEmbeddableInstantiator;
    }
}
