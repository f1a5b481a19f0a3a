package io.concordcache.hibernate.read;

import io.concordcache.hibernate.codec.KeyCodec;
import io.concordcache.hibernate.codec.RegionKey;
import io.concordcache.raft.core.value.Bytes;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.spi.LoadEvent;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/** The cached values that one {@code find} with a fetch plan needs. They are read in advance, so that no eviction can interrupt the hit. */
final class PlannedValues {
    private final SharedSessionContractImplementor session;
    private final KeyCodec keys;
    private final Map<Bytes, Object> values = new HashMap<>();
    private final Set<Bytes> omitted = new HashSet<>();

    PlannedValues(SharedSessionContractImplementor session, KeyCodec keys, RegionKey root, Object value) {
        this.session = session;
        this.keys = keys;
        values.put(root.bytes(), value);
    }

    /** Adds a value by a linearizable read. Returns null if this node does not have it. */
    @Nullable
    Object read(CachedRole role, Bytes key) {
        return values.computeIfAbsent(key, _ -> role.readIfPresent(session, key));
    }

    /** Notes an eager association that stays uninitialized, unless the plan reaches its target by another path. */
    void omit(Reference reference) {
        Object id = Objects.requireNonNull(reference.id());
        EntityPersister entity = reference.entity();
        String tenant = session.getTenantIdentifier();
        omitted.add(
                entity != null
                        ? keys.ofEntityParts(id, entity, tenant)
                        : keys.ofCollectionParts(id, Objects.requireNonNull(reference.collection()), tenant));
    }

    @Nullable
    Object get(RegionKey key) {
        return values.get(key.bytes());
    }

    boolean omits(RegionKey key) {
        return omitted.contains(key.bytes()) && !values.containsKey(key.bytes());
    }

    RegionKey keyOf(LoadEvent load) {
        SessionFactoryImplementor factory = session.getFactory();
        EntityPersister entity = factory.getMappingMetamodel().getEntityDescriptor(load.getEntityClassName());
        return keys.ofEntity(load.getEntityId(), entity, factory, session.getTenantIdentifier());
    }

    RegionKey keyOf(PersistentCollection<?> collection) {
        SessionFactoryImplementor factory = session.getFactory();
        CollectionPersister role = factory.getMappingMetamodel().getCollectionDescriptor(collection.getRole());
        return keys.ofCollection(
                Objects.requireNonNull(collection.getKey()), role, factory, session.getTenantIdentifier());
    }
}
