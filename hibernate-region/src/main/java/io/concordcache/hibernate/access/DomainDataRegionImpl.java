package io.concordcache.hibernate.access;

import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.hibernate.region.BaseRegion;
import io.concordcache.hibernate.region.KeyedLoads;
import io.concordcache.hibernate.region.RegionContext;
import io.concordcache.hibernate.region.TimestampsRegionImpl;
import io.concordcache.raft.core.value.Bytes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.hibernate.cache.CacheException;
import org.hibernate.cache.cfg.spi.CollectionDataCachingConfig;
import org.hibernate.cache.cfg.spi.DomainDataCachingConfig;
import org.hibernate.cache.cfg.spi.DomainDataRegionConfig;
import org.hibernate.cache.cfg.spi.EntityDataCachingConfig;
import org.hibernate.cache.cfg.spi.NaturalIdDataCachingConfig;
import org.hibernate.cache.spi.DomainDataRegion;
import org.hibernate.cache.spi.access.AccessType;
import org.hibernate.cache.spi.access.CollectionDataAccess;
import org.hibernate.cache.spi.access.EntityDataAccess;
import org.hibernate.cache.spi.access.NaturalIdDataAccess;
import org.hibernate.metamodel.model.domain.NavigableRole;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A region for any mix of entities, collections, natural ids and access types. */
public final class DomainDataRegionImpl extends BaseRegion implements DomainDataRegion {
    private static final Logger LOG = LoggerFactory.getLogger(DomainDataRegionImpl.class);

    private final Map<NavigableRole, EntityDataAccess> entities = new HashMap<>();
    private final Map<NavigableRole, NaturalIdDataAccess> naturalIds = new HashMap<>();
    private final Map<NavigableRole, CollectionDataAccess> collections = new HashMap<>();

    /** The key prefixes of the roles with shared mutable state. Null until the mapping is known. */
    private volatile @Nullable List<Bytes> exposedPrefixes;

    public DomainDataRegionImpl(RegionContext context, DomainDataRegionConfig config) {
        super(context, config.getRegionName(), kind(config));
        for (EntityDataCachingConfig each : config.getEntityCaching()) {
            entities.put(each.getNavigableRole(), new EntityAccess(this, each.getNavigableRole(), accessType(each)));
        }
        for (NaturalIdDataCachingConfig each : config.getNaturalIdCaching()) {
            naturalIds.put(
                    each.getNavigableRole(), new NaturalIdAccess(this, each.getNavigableRole(), accessType(each)));
        }
        for (CollectionDataCachingConfig each : config.getCollectionCaching()) {
            collections.put(
                    each.getNavigableRole(), new CollectionAccess(this, each.getNavigableRole(), accessType(each)));
        }
    }

    private static RegionSettings.Kind kind(DomainDataRegionConfig config) {
        if (!config.getEntityCaching().isEmpty()) {
            return RegionSettings.Kind.ENTITY;
        }
        return config.getCollectionCaching().isEmpty()
                ? RegionSettings.Kind.NATURAL_ID
                : RegionSettings.Kind.COLLECTION;
    }

    private AccessType accessType(DomainDataCachingConfig config) {
        if (config.getAccessType() != AccessType.TRANSACTIONAL) {
            return config.getAccessType();
        }
        String what = config.getNavigableRole().getFullPath()
                + " is cached as TRANSACTIONAL, which is not supported: the cache does not take part in XA transactions";
        if (context().settings().transactional() == RegionSettings.Transactional.REJECT) {
            throw new CacheException(what + "; use READ_WRITE");
        }
        LOG.warn("{}; using READ_WRITE, which also never returns stale data", what);
        return AccessType.READ_WRITE;
    }

    @Override
    public boolean mayExposeState(Bytes key) {
        List<Bytes> known = exposedPrefixes;
        if (known == null) {
            known = Stream.of(entities, naturalIds, collections)
                    .flatMap(each -> each.values().stream())
                    .map(each -> ((DomainAccess) each).role())
                    .filter(context().mapping().limitations()::hasSharedMutableState)
                    .map(context().keys()::prefix)
                    .toList();
            exposedPrefixes = known;
        }
        return !known.isEmpty() && known.stream().anyMatch(key::startsWith);
    }

    @Override
    public void clear() {
        super.clear();
        if (!entities.isEmpty()
                && TimestampsRegionImpl.keyedLoadsOf(context().sessionFactory()) instanceof KeyedLoads loads) {
            loads.onEviction();
        }
    }

    @Override
    public EntityDataAccess getEntityDataAccess(NavigableRole rootEntityRole) {
        return require(entities.get(rootEntityRole), rootEntityRole);
    }

    @Override
    public NaturalIdDataAccess getNaturalIdDataAccess(NavigableRole rootEntityRole) {
        return require(naturalIds.get(rootEntityRole), rootEntityRole);
    }

    @Override
    public CollectionDataAccess getCollectionDataAccess(NavigableRole collectionRole) {
        return require(collections.get(collectionRole), collectionRole);
    }

    private <T> T require(@Nullable T access, NavigableRole role) {
        if (access == null) {
            throw new IllegalArgumentException("region " + getName() + " does not cache " + role.getFullPath());
        }
        return access;
    }
}
