package io.concordcache.hibernate.verify;

import io.concordcache.hibernate.region.RegionContext;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.hibernate.persister.collection.CollectionPersister;

/** The {@link StoredRows} of a session factory, each derived at its first use. Thread-safe. */
final class StoredMapping {
    private final RegionContext context;
    private final Map<String, StoredEntity> entities = new ConcurrentHashMap<>();
    private final Map<String, StoredCollection> collections = new ConcurrentHashMap<>();

    StoredMapping(RegionContext context) {
        this.context = context;
    }

    /** Returns those of a concrete entity class. */
    StoredEntity entity(String name) {
        StoredEntity known = entities.get(name);
        return known != null
                ? known
                : entities.computeIfAbsent(
                        name,
                        _ -> new StoredEntity(
                                context.sessionFactory().getMappingMetamodel().getEntityDescriptor(name),
                                context.mapping().entity(name).layout()));
    }

    StoredCollection collection(CollectionPersister role) {
        StoredCollection known = collections.get(role.getRole());
        return known != null
                ? known
                : collections.computeIfAbsent(role.getRole(), _ -> new StoredCollection(role, context.mapping()));
    }
}
