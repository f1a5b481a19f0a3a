package io.concordcache.hibernate.read;

import io.concordcache.hibernate.compat.query.FetchPlans;
import io.concordcache.hibernate.compat.reflect.SessionInternals;
import io.concordcache.hibernate.mapping.Role;
import io.concordcache.hibernate.region.RegionContext;
import io.concordcache.hibernate.transaction.SessionReads;
import io.concordcache.hibernate.transaction.TransactionSync;
import java.util.List;
import java.util.function.Consumer;
import org.hibernate.LockMode;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.CollectionEntry;
import org.hibernate.engine.spi.CollectionKey;
import org.hibernate.engine.spi.LoadQueryInfluencers;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.event.spi.EventSource;
import org.hibernate.event.spi.InitializeCollectionEvent;
import org.hibernate.event.spi.LoadEvent;
import org.hibernate.event.spi.LoadEventListener;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;

/**
 * Initializes the proxies and collections that batch or subselect fetching would load together with the requested one. Hibernate leaves them lazy if they
 * or the requested one are cached, so they would fail once the session is closed. Thread-safe.
 */
public final class BatchCompletion {
    private final RegionContext context;

    public BatchCompletion(RegionContext context) {
        this.context = context;
    }

    /** Runs any load by id. */
    public void aroundLoad(LoadEvent event, LoadEventListener.LoadType type, Runnable load) {
        EventSource session = event.getSession();
        EntityPersister entity =
                (type == LoadEventListener.GET || type == LoadEventListener.IMMEDIATE_LOAD) && appliesTo(session)
                        ? session.getFactory().getMappingMetamodel().findEntityDescriptor(event.getEntityClassName())
                        : null;
        if (entity == null || !startsBatch(event, entity)) {
            load.run();
            return;
        }
        List<?> ids = new PendingLoads(session, entity, null, event.getEntityId()).othersInStatement();
        load.run();
        complete(session, ids, id -> {
            if (!ReferenceWalk.isLoaded(session, entity, id)
                    && !SessionInternals.isRemoved(session, session.generateEntityKey(id, entity))) {
                var _ = session.internalLoad(entity.getEntityName(), id, true, true);
            }
        });
    }

    private boolean startsBatch(LoadEvent event, EntityPersister entity) {
        EventSource session = event.getSession();
        return entity.canReadFromCache()
                && session.getLoadQueryInfluencers().effectiveBatchSize(entity) > 1
                && event.getLockOptions().getLockMode() == LockMode.NONE
                && session.getLoadQueryInfluencers().getEnabledCascadingFetchProfile() == null
                && !FetchPlans.affect(session, entity)
                && hasStandardLoader(Role.Kind.ENTITY, entity.getRootEntityName())
                && entity.getIdentifierType().getReturnedClass() instanceof Class<?> idClass
                && idClass.isInstance(event.getEntityId())
                && !ReferenceWalk.isLoaded(session, entity, event.getEntityId());
    }

    /** Runs the initialization of any collection. */
    public void aroundInitialization(InitializeCollectionEvent event, Runnable initialization) {
        EventSource session = event.getSession();
        PersistenceContext entities = session.getPersistenceContextInternal();
        CollectionEntry entry = appliesTo(session) ? entities.getCollectionEntry(event.getCollection()) : null;
        if (entry == null
                || !(entry.getLoadedPersister() instanceof CollectionPersister role)
                || !(entry.getLoadedKey() instanceof Object ownKey)
                || !startsBatch(event, role)) {
            initialization.run();
            return;
        }
        List<?> keys = new PendingLoads(session, null, role, ownKey).othersInStatement();
        initialization.run();
        complete(session, keys, key -> {
            PersistentCollection<?> other = entities.getCollection(new CollectionKey(role, key));
            if (other != null
                    && !other.wasInitialized()
                    && !other.isInitializing()
                    && entities.getCollectionEntry(other) instanceof CollectionEntry known
                    && known.getLoadedPersister() != null) {
                other.forceInitialization();
            }
        });
    }

    private boolean startsBatch(InitializeCollectionEvent event, CollectionPersister role) {
        LoadQueryInfluencers influencers = event.getSession().getLoadQueryInfluencers();
        return role.hasCache()
                && role.isLazy()
                && (influencers.effectiveBatchSize(role) > 1 || influencers.effectiveSubselectFetchEnabled(role))
                && hasStandardLoader(Role.Kind.COLLECTION, role.getRole())
                && !event.getCollection().wasInitialized();
    }

    /** A custom loader reads one key at a time. */
    private boolean hasStandardLoader(Role.Kind kind, String name) {
        return context.mapping().loaderSql(new Role(kind, name)) == null;
    }

    private static boolean appliesTo(EventSource session) {
        SessionReads reads = TransactionSync.of(session).reads();
        return !reads.isLoading()
                && !reads.isCompletingBatch()
                && session.getCacheMode().isGetEnabled()
                && session.getPersistenceContextInternal().isLoadFinished();
    }

    private static void complete(EventSource session, List<?> keys, Consumer<Object> initializer) {
        SessionReads reads = TransactionSync.of(session).reads();
        reads.setCompletingBatch(true);
        try {
            keys.forEach(initializer);
        } finally {
            reads.setCompletingBatch(false);
        }
    }
}
