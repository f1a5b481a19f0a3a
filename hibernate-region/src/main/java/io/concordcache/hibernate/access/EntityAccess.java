package io.concordcache.hibernate.access;

import io.concordcache.hibernate.codec.MappingSignatures;
import io.concordcache.hibernate.codec.RegionKey;
import io.concordcache.hibernate.region.BaseRegion;
import java.io.Serializable;
import org.hibernate.cache.spi.DomainDataRegion;
import org.hibernate.cache.spi.access.AccessType;
import org.hibernate.cache.spi.access.EntityDataAccess;
import org.hibernate.cache.spi.access.SoftLock;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.metamodel.model.domain.NavigableRole;
import org.hibernate.metamodel.spi.MappingMetamodelImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/** Caches the state of entities. */
public final class EntityAccess extends DomainAccess implements EntityDataAccess {
    <R extends BaseRegion & DomainDataRegion> EntityAccess(R region, NavigableRole role, AccessType type) {
        super(region, role, type);
    }

    @Override
    String signature(MappingMetamodelImplementor model, String roleName) {
        return MappingSignatures.ofEntity(model, roleName);
    }

    @Override
    Serializable[] querySpaces(MappingMetamodelImplementor model, String roleName) {
        return model.getEntityDescriptor(roleName).getQuerySpaces();
    }

    /** Locks the entity's collections, which a bulk delete of the entity also deletes. */
    @Override
    void lockOwned(SharedSessionContractImplementor session, String roleName) {
        session.getFactory().getMappingMetamodel().forEachCollectionDescriptor(collection -> {
            if (collection.getOwnerEntityPersister().getRootEntityName().equals(roleName)
                    && collection.getCacheAccessStrategy() instanceof CollectionAccess access) {
                access.lockAll(session);
            }
        });
    }

    @Override
    public Object generateCacheKey(
            Object id,
            EntityPersister rootEntityDescriptor,
            SessionFactoryImplementor factory,
            @Nullable String tenantIdentifier) {
        return context().keys().ofEntity(id, rootEntityDescriptor, factory, tenantIdentifier);
    }

    @Override
    public Object getCacheKeyId(Object cacheKey) {
        return ((RegionKey) cacheKey).id();
    }

    /** Locks the key, so that a late {@link #afterInsert} cannot undo a concurrent delete. */
    @Override
    public boolean insert(
            SharedSessionContractImplementor session, Object key, Object value, @Nullable Object version) {
        if (cachesWrites()) {
            lock(session, key);
        }
        return false;
    }

    @Override
    public boolean afterInsert(
            SharedSessionContractImplementor session, Object key, Object value, @Nullable Object version) {
        return cachesWrites() && fill(session, key, value);
    }

    @Override
    public boolean update(
            SharedSessionContractImplementor session,
            Object key,
            Object value,
            @Nullable Object currentVersion,
            @Nullable Object previousVersion) {
        checkWritable();
        return false;
    }

    @Override
    public boolean afterUpdate(
            SharedSessionContractImplementor session,
            Object key,
            Object value,
            @Nullable Object currentVersion,
            @Nullable Object previousVersion,
            @Nullable SoftLock lock) {
        checkWritable();
        return fill(session, key, value);
    }

    private void checkWritable() {
        if (isReadOnly()) {
            throw new UnsupportedOperationException("cannot update an entity that is cached as read-only in region "
                    + getRegion().getName() + "; make it read-write");
        }
    }
}
