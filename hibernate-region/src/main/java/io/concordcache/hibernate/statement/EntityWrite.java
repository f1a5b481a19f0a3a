package io.concordcache.hibernate.statement;

import io.concordcache.hibernate.compat.ModelInternals;
import io.concordcache.hibernate.compat.MutationType;
import io.concordcache.hibernate.mapping.CacheMapping;
import io.concordcache.hibernate.mapping.Dependency;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.hibernate.engine.OptimisticLockStyle;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.spi.EventSource;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.proxy.HibernateProxy;
import org.hibernate.proxy.LazyInitializer;
import org.jspecify.annotations.Nullable;

/** The insert, update or delete of one entity, with its states before and after as far as the session knows them. */
final class EntityWrite {
    private final SharedSessionContractImplementor session;
    private final EntityPersister persister;
    private final MutationType type;
    private final Object entity;
    private final @Nullable Object @Nullable [] before;

    EntityWrite(SharedSessionContractImplementor session, EntityPersister persister, MutationType type, Object entity) {
        this.session = session;
        this.persister = persister;
        this.type = type;
        this.entity = entity;
        EntityEntry entry = session instanceof EventSource
                ? session.getPersistenceContextInternal().getEntry(entity)
                : null;
        before = entry == null ? null : entry.getLoadedState();
    }

    /** Returns the columns that may change, or null for any. */
    @Nullable
    Set<String> columns(CacheMapping mapping) {
        CacheMapping.EntityColumns columns = mapping.entity(persister.getEntityName());
        if (type == MutationType.INSERT) {
            return columns.inserted();
        }
        if (type == MutationType.DELETE || before == null) {
            return null;
        }
        Set<String> changed = new HashSet<>(columns.generated());
        int[] dirty = persister.findDirty(persister.getValues(entity), before, entity, session);
        if (dirty != null) {
            IntStream.of(dirty)
                    .forEach(i -> changed.addAll(columns.ofAttributes().get(i)));
        }
        for (int i = 0; i < before.length; i++) {
            if (!columns.isDynamicUpdate() && mayHaveChangedSinceLoad(i)) {
                changed.addAll(columns.ofAttributes().get(i)); // the statement overwrites it with the loaded value
            }
        }
        return changed;
    }

    /** Returns whether another transaction may have changed an attribute without making this write fail. */
    private boolean mayHaveChangedSinceLoad(int attribute) {
        return type != MutationType.INSERT
                && persister.getPropertyUpdateability()[attribute]
                && !(persister.isVersioned()
                        && persister.optimisticLockStyle() == OptimisticLockStyle.VERSION
                        && persister.getPropertyVersionability()[attribute]);
    }

    boolean hasIdBeforeInsert() {
        return ModelInternals.hasIdBeforeStatelessInsert(persister);
    }

    Object cacheKey() {
        return persister
                .getCacheAccessStrategy()
                .generateCacheKey(
                        persister.getIdentifier(entity, session),
                        persister,
                        session.getFactory(),
                        session.getTenantIdentifier());
    }

    /** Returns the keys of the collections that this entity leaves and joins, or null if they are unknown. */
    @Nullable
    List<Object> collectionKeys(Dependency dependency) {
        int index = Arrays.asList(persister.getPropertyNames()).indexOf(dependency.ownerAttribute());
        if (index < 0
                || (before == null && type != MutationType.INSERT)
                || !persister.getPropertyInsertability()[index]
                || mayHaveChangedSinceLoad(index)) {
            return null;
        }
        CollectionPersister collection = session.getFactory()
                .getMappingMetamodel()
                .getCollectionDescriptor(dependency.role().name());
        List<Object> keys = new ArrayList<>();
        for (Object owner :
                Arrays.asList(before == null ? null : before[index], persister.getValues(entity)[index])) {
            if (owner != null) {
                Object id = identifier(collection.getOwnerEntityPersister(), owner);
                if (id == null) {
                    return null;
                }
                keys.add(collection
                        .getCacheAccessStrategy()
                        .generateCacheKey(id, collection, session.getFactory(), session.getTenantIdentifier()));
            }
        }
        return keys;
    }

    private @Nullable Object identifier(EntityPersister owners, Object owner) {
        LazyInitializer proxy = HibernateProxy.extractLazyInitializer(owner);
        if (proxy != null) {
            return proxy.getInternalIdentifier();
        }
        return owners.isInstance(owner) ? owners.getIdentifier(owner, session) : null;
    }
}
