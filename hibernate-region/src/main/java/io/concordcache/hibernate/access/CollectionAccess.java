package io.concordcache.hibernate.access;

import io.concordcache.hibernate.codec.RegionKey;
import io.concordcache.hibernate.mapping.Role;
import io.concordcache.hibernate.region.BaseRegion;
import java.io.Serializable;
import org.hibernate.cache.spi.DomainDataRegion;
import org.hibernate.cache.spi.access.AccessType;
import org.hibernate.cache.spi.access.CollectionDataAccess;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.metamodel.model.domain.NavigableRole;
import org.hibernate.metamodel.spi.MappingMetamodelImplementor;
import org.hibernate.persister.collection.CollectionPersister;
import org.jspecify.annotations.Nullable;

/** Caches the element identifiers or values of collections. A change removes the collection's entry. */
final class CollectionAccess extends DomainAccess implements CollectionDataAccess {
    <R extends BaseRegion & DomainDataRegion> CollectionAccess(R region, NavigableRole role, AccessType type) {
        super(region, new Role(Role.Kind.COLLECTION, role.getFullPath()), type);
    }

    @Override
    Serializable[] querySpaces(MappingMetamodelImplementor model, String roleName) {
        return model.getCollectionDescriptor(roleName).getCollectionSpaces();
    }

    @Override
    public Object generateCacheKey(
            Object id,
            CollectionPersister collectionDescriptor,
            SessionFactoryImplementor factory,
            @Nullable String tenantIdentifier) {
        return context().keys().ofCollection(id, collectionDescriptor, factory, tenantIdentifier);
    }

    @Override
    public Object getCacheKeyId(Object cacheKey) {
        return ((RegionKey) cacheKey).id();
    }
}
