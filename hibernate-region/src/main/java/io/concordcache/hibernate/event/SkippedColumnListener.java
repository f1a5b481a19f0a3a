package io.concordcache.hibernate.event;

import io.concordcache.hibernate.compat.reflect.SessionInternals;
import io.concordcache.hibernate.transaction.TransactionSync;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.event.spi.EventSource;
import org.hibernate.event.spi.PreUpdateEvent;
import org.hibernate.event.spi.PreUpdateEventListener;
import org.hibernate.metamodel.mapping.AttributeMapping;
import org.hibernate.metamodel.mapping.EmbeddableValuedModelPart;
import org.hibernate.metamodel.mapping.ManagedMappingType;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.ComponentType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/** Notices that the application has changed an attribute that is not updatable, so that the session's state differs from the row. Thread-safe. */
public final class SkippedColumnListener implements PreUpdateEventListener {
    @Override
    public boolean onPreUpdate(PreUpdateEvent event) {
        EntityPersister entity = event.getPersister();
        Object[] before = event.getOldState();
        if (entity.canWriteToCache()
                && SessionInternals.sessionOf(event) instanceof EventSource session
                && (before == null || skipsAChange(entity, entity.getPropertyTypes(), before, event.getState()))) {
            TransactionSync.of(session).origin().distrustInstances(entity.getRootEntityName());
        }
        return false;
    }

    @SuppressWarnings("ReferenceEquality") // identity is meant
    private static boolean skipsAChange(
            ManagedMappingType owner, Type[] types, @Nullable Object[] before, Object[] after) {
        for (int i = 0; i < owner.getNumberOfAttributeMappings(); i++) { // the types may end with a discriminator
            if (types[i].isAssociationType()
                    || LazyPropertyInitializer.UNFETCHED_PROPERTY.equals(before[i])
                    || LazyPropertyInitializer.UNFETCHED_PROPERTY.equals(after[i])
                    || after[i] == before[i]) {
                continue;
            }
            AttributeMapping attribute = owner.getAttributeMapping(i);
            if (!attribute.getAttributeMetadata().isUpdatable()) {
                if (before[i] == null || after[i] == null || !types[i].isSame(before[i], after[i])) {
                    return true;
                }
            } else if (attribute instanceof EmbeddableValuedModelPart embedded
                    && types[i] instanceof ComponentType parts
                    && skipsAChange(
                            embedded.getEmbeddableTypeDescriptor(),
                            parts.getSubtypes(),
                            parts.getPropertyValues(before[i]),
                            parts.getPropertyValues(after[i]))) {
                return true;
            }
        }
        return false;
    }
}
