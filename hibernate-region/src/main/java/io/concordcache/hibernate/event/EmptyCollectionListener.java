package io.concordcache.hibernate.event;

import io.concordcache.hibernate.access.CollectionAccess;
import io.concordcache.hibernate.compat.reflect.SessionInternals;
import java.util.ArrayList;
import java.util.List;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.CollectionEntry;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.event.spi.EventSource;
import org.hibernate.event.spi.InitializeCollectionEvent;
import org.hibernate.event.spi.InitializeCollectionEventListener;
import org.hibernate.loader.ast.spi.BatchLoaderFactory;
import org.hibernate.persister.collection.CollectionPersister;

/**
 * Loads the collections that subselect fetching has found empty by their keys the next time, with one statement instead of the subselect. Only that result
 * can be cached. Must precede Hibernate's listener. Thread-safe.
 */
public final class EmptyCollectionListener implements InitializeCollectionEventListener {
    /** Stays below each database's limit on parameters. */
    private static final int MAX_BATCH = 500;

    @Override
    public void onInitializeCollection(InitializeCollectionEvent event) {
        EventSource session = event.getSession();
        PersistenceContext entities = session.getPersistenceContextInternal();
        CollectionEntry wanted = entities.getCollectionEntry(event.getCollection());
        CollectionPersister role = wanted == null ? null : wanted.getLoadedPersister();
        if (wanted == null || role == null || !isUnconfirmed(session, role, event.getCollection())) {
            return;
        }
        List<PersistentCollection<?>> batch = new ArrayList<>();
        entities.forEachCollectionEntry(
                (collection, entry) -> {
                    if (batch.size() < MAX_BATCH
                            && role.equals(entry.getLoadedPersister())
                            && isUnconfirmed(session, role, collection)) {
                        batch.add(collection);
                    }
                },
                false);
        batch.forEach(each ->
                entities.getBatchFetchQueue().addBatchLoadableCollection(each, entities.getCollectionEntry(each)));
        session.getFactory()
                .getServiceRegistry()
                .requireService(BatchLoaderFactory.class)
                .createCollectionBatchLoader(
                        batch.size() + 2,
                        session.getLoadQueryInfluencers(),
                        role.getAttributeMapping(),
                        session.getFactory())
                .load(wanted.getLoadedKey(), session);
        SessionInternals.completeIfEmpty(session, event.getCollection(), role);
    }

    private static boolean isUnconfirmed(
            EventSource session, CollectionPersister role, PersistentCollection<?> collection) {
        Object key = collection.getKey();
        return key != null
                && !collection.wasInitialized()
                && role.getCacheAccessStrategy() instanceof CollectionAccess access
                && access.takeUnconfirmed(session, role, key);
    }
}
