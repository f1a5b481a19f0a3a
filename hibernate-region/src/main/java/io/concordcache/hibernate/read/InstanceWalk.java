package io.concordcache.hibernate.read;

import io.concordcache.hibernate.compat.reflect.ModelInternals;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.hibernate.Hibernate;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.PersistentAttributeInterceptable;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.metamodel.mapping.AttributeMapping;
import org.hibernate.metamodel.mapping.EmbeddableMappingType;
import org.hibernate.metamodel.mapping.EmbeddableValuedModelPart;
import org.hibernate.metamodel.mapping.EntityValuedModelPart;
import org.hibernate.metamodel.mapping.ModelPart;
import org.hibernate.metamodel.mapping.PluralAttributeMapping;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/** Follows a fetch plan through a session's instances. Used once, on the session's thread. */
final class InstanceWalk {
    private enum OnLazy {
        STOP,
        INITIALIZE
    }

    private final PersistenceContext entities;
    private final OnLazy onLazy;
    private final Map<FetchTree, Set<Object>> visited = new HashMap<>();

    private InstanceWalk(SharedSessionContractImplementor session, OnLazy onLazy) {
        this.entities = session.getPersistenceContextInternal();
        this.onLazy = onLazy;
    }

    static boolean isInitialized(SharedSessionContractImplementor session, Object entity, FetchTree plan) {
        return new InstanceWalk(session, OnLazy.STOP).visitEntity(entity, plan);
    }

    static void initialize(SharedSessionContractImplementor session, Object entity, FetchTree plan) {
        var _ = new InstanceWalk(session, OnLazy.INITIALIZE).visitEntity(entity, plan);
    }

    /** Returns false if the walk has stopped, as do the methods below. */
    private boolean visit(ModelPart part, @Nullable Object value, FetchTree plan) {
        if (value == null || !plan.isRequired()) {
            return true;
        }
        if (part instanceof EmbeddableValuedModelPart embedded) {
            EmbeddableMappingType type = embedded.getEmbeddableTypeDescriptor();
            Object[] values = type.getValues(value);
            return IntStream.range(0, type.getNumberOfAttributeMappings())
                    .allMatch(i ->
                            visit(type.getAttributeMapping(i), values[i], plan.below(type.getAttributeMapping(i))));
        }
        if (part instanceof PluralAttributeMapping plural) {
            return reach(value) && visitElements(plural, value, plan);
        }
        return !(part instanceof EntityValuedModelPart) || visitEntity(value, plan);
    }

    private boolean visitElements(PluralAttributeMapping plural, Object collection, FetchTree plan) {
        if (collection instanceof Map<?, ?> map) {
            return visitEach(plural.getIndexDescriptor(), map.keySet(), plan)
                    && visitEach(plural.getElementDescriptor(), map.values(), plan);
        }
        Object elements = collection instanceof Object[] array ? Arrays.asList(array) : collection;
        return !(elements instanceof Iterable<?> all) || visitEach(plural.getElementDescriptor(), all, plan);
    }

    private boolean visitEach(ModelPart part, Iterable<?> values, FetchTree ofCollection) {
        FetchTree plan = ofCollection.isPlan() ? ofCollection.below(part) : FetchTree.REQUIRED;
        for (Object each : values) {
            if (!visit(part, each, plan)) {
                return false;
            }
        }
        return true;
    }

    private boolean visitEntity(Object reference, FetchTree plan) {
        if (!reach(reference)) {
            return false;
        }
        Object entity = Hibernate.unproxy(reference);
        EntityEntry entry = plan.isPlan() ? entities.getEntry(entity) : null;
        if (entry == null
                || !visited.computeIfAbsent(plan, first -> Collections.newSetFromMap(new IdentityHashMap<>()))
                        .add(entity)) {
            return true;
        }
        EntityPersister type = entry.getPersister();
        return IntStream.range(0, type.getNumberOfAttributeMappings())
                .mapToObj(type::getAttributeMapping)
                .allMatch(each -> visitAttribute(entity, each, plan.below(each)));
    }

    private boolean visitAttribute(Object entity, AttributeMapping attribute, FetchTree plan) {
        if (!plan.isRequired() || attribute.isVirtual()) {
            return true;
        }
        String name = attribute.getAttributeName();
        if (entity instanceof PersistentAttributeInterceptable enhanced
                && !Hibernate.isPropertyInitialized(entity, name)) {
            if (onLazy == OnLazy.STOP) {
                return false;
            }
            enhanced.$$_hibernate_getInterceptor().readObject(entity, name, null);
        }
        return ModelInternals.isBasic(attribute) || visit(attribute, attribute.getValue(entity), plan);
    }

    private boolean reach(Object association) {
        if (onLazy == OnLazy.STOP) {
            return Hibernate.isInitialized(association);
        }
        Hibernate.initialize(association);
        return true;
    }
}
