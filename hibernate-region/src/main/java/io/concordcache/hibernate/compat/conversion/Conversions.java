package io.concordcache.hibernate.compat.conversion;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;

/** The conversions of one session factory's entities and collections, each made on first use. Thread-safe. */
public final class Conversions {
    private final Map<EntityPersister, RoleConversion> entities = new ConcurrentHashMap<>();
    private final Map<CollectionPersister, RoleConversion> collections = new ConcurrentHashMap<>();

    /** Returns that of the entity's whole hierarchy. */
    public RoleConversion of(EntityPersister entity) {
        return entities.computeIfAbsent(entity.getRootEntityDescriptor().getEntityPersister(), RoleConversion::of);
    }

    public RoleConversion of(CollectionPersister collection) {
        return collections.computeIfAbsent(collection, RoleConversion::of);
    }
}
