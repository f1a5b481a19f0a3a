package io.concordcache.hibernate.compat.event;

import io.concordcache.hibernate.compat.reflect.Coupling;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.Status;
import org.hibernate.event.spi.EventSource;
import org.hibernate.event.spi.LoadEvent;
import org.hibernate.event.spi.LoadEventListener;
import org.hibernate.event.spi.PostLoadEvent;
import org.hibernate.event.spi.PostLoadEventListener;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.proxy.HibernateProxy;
import org.hibernate.proxy.LazyInitializer;
import org.hibernate.type.ComponentType;
import org.hibernate.type.Type;

/** Gives a cached entity what Hibernate gives only to one that is loaded without a cache. Thread-safe. */
public final class HitRepairListener implements LoadEventListener, PostLoadEventListener {
    /** The proxies whose rows Hibernate has looked for in vain. */
    private final Set<LazyInitializer> absent =
            Collections.newSetFromMap(Collections.synchronizedMap(new WeakHashMap<>()));

    /** Spares most applications the search for such proxies. */
    private volatile boolean hasSeenAbsent;

    /** Must follow the listener that loads. */
    @Override
    public void onLoad(LoadEvent event, LoadEventListener.LoadType type) {
        if (type == INTERNAL_LOAD_NULLABLE && event.getResult() == null) {
            EventSource session = event.getSession();
            EntityPersister target =
                    session.getFactory().getMappingMetamodel().getEntityDescriptor(event.getEntityClassName());
            LazyInitializer proxy = HibernateProxy.extractLazyInitializer(session.getPersistenceContextInternal()
                    .getProxy(session.generateEntityKey(event.getEntityId(), target)));
            if (proxy != null) {
                absent.add(proxy);
                hasSeenAbsent = true;
            }
        }
    }

    @Override
    public void onPostLoad(PostLoadEvent event) {
        EntityPersister persister = event.getPersister();
        if (persister == null || persister.getCacheAccessStrategy() == null) {
            return;
        }
        EventSource session = event.getSession();
        PersistenceContext entities = session.getPersistenceContextInternal();
        if (persister.isMutable() && !entities.isDefaultReadOnly() && !hasSeenAbsent) {
            return;
        }
        Object entity = event.getEntity();
        EntityEntry entry = entities.getEntry(entity);
        if (entry == null) {
            return;
        }
        if (!persister.isMutable() && entry.getStatus() == Status.MANAGED) {
            entities.setEntryStatus(entry, Status.READ_ONLY);
        }
        if (entities.isDefaultReadOnly()
                && entry.getStatus() == Status.READ_ONLY
                && persister.hasCollections()
                && Coupling.COLLECTION_READ_ONLY.exists()) {
            makeCollectionsReadOnly(persister.getPropertyTypes(), persister.getValues(entity), entities);
        }
        if (hasSeenAbsent) {
            new AbsentTargets(absent::contains).repair(persister, entity, entry.getLoadedState());
        }
    }

    private static void makeCollectionsReadOnly(Type[] types, Object[] values, PersistenceContext entities) {
        for (int i = 0; i < types.length; i++) {
            if (values[i] instanceof PersistentCollection<?> collection
                    && entities.getCollectionEntry(collection) != null) {
                var _ = Coupling.COLLECTION_READ_ONLY.getOrNull(
                        entities.getCollectionEntry(collection), true, collection);
            } else if (types[i] instanceof ComponentType embeddable
                    && embeddable.getReturnedClass().isInstance(values[i])) {
                makeCollectionsReadOnly(embeddable.getSubtypes(), embeddable.getPropertyValues(values[i]), entities);
            }
        }
    }
}
