package io.concordcache.hibernate.access;

import io.concordcache.hibernate.codec.RegionKey;
import io.concordcache.hibernate.compat.conversion.ApplicationCode;
import io.concordcache.hibernate.compat.conversion.RoleConversion;
import io.concordcache.hibernate.compat.event.ListenerObserver;
import io.concordcache.hibernate.compat.statement.MutationType;
import io.concordcache.hibernate.config.LockFailurePolicy;
import io.concordcache.hibernate.mapping.ColumnType;
import io.concordcache.hibernate.mapping.Role;
import io.concordcache.hibernate.region.BaseRegion;
import io.concordcache.hibernate.region.HitSampler;
import io.concordcache.hibernate.transaction.LoadOrigin;
import io.concordcache.hibernate.transaction.TransactionSync;
import java.io.Serializable;
import java.util.Arrays;
import org.hibernate.cache.CacheException;
import org.hibernate.cache.spi.DomainDataRegion;
import org.hibernate.cache.spi.access.AccessType;
import org.hibernate.cache.spi.access.NaturalIdDataAccess;
import org.hibernate.cache.spi.access.SoftLock;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.engine.spi.Status;
import org.hibernate.event.spi.EventSource;
import org.hibernate.metamodel.model.domain.NavigableRole;
import org.hibernate.metamodel.spi.MappingMetamodelImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Caches the mapping from natural ids to entity identifiers. */
public final class NaturalIdAccess extends DomainAccess implements NaturalIdDataAccess {
    private static final Logger LOG = LoggerFactory.getLogger(NaturalIdAccess.class);

    /** Null until the mapping is known. */
    private volatile @Nullable Boolean hasUserType;

    <R extends BaseRegion & DomainDataRegion> NaturalIdAccess(R region, NavigableRole role, AccessType type) {
        super(region, new Role(Role.Kind.NATURAL_ID, role.getFullPath()), type);
    }

    @Override
    Serializable[] querySpaces(MappingMetamodelImplementor model, String roleName) {
        return model.getEntityDescriptor(roleName).getQuerySpaces();
    }

    @Override
    public Object generateCacheKey(
            Object naturalIdValues, EntityPersister rootEntityDescriptor, SharedSessionContractImplementor session) {
        return context().keys().ofNaturalId(naturalIdValues, rootEntityDescriptor, session);
    }

    @Override
    public Object getNaturalIdValues(Object cacheKey) {
        return ((RegionKey) cacheKey).id();
    }

    @Override
    public @Nullable Object get(SharedSessionContractImplementor session, Object key) {
        HitSampler sampler = context().sampler();
        if (sampler != null && sampler.awaitsNaturalId(session, role(), (RegionKey) key)) {
            return null;
        }
        Object id = super.get(session, key);
        return id == null || !isWatched() || new NaturalIdHitCheck(session, role().name(), (RegionKey) key).allows(id)
                ? id
                : null;
    }

    @Override
    boolean isBypassedBy(SharedSessionContractImplementor session, @Nullable EntityPersister entity) {
        return super.isBypassedBy(session, entity) || EntityAccess.isFiltered(session, entity(session));
    }

    /** Unless it is reading the entity's row, Hibernate has the value from a load by id or by natural id. */
    @Override
    boolean equalsLoadById(SharedSessionContractImplementor session, RegionKey key, Object id) {
        PersistenceContext entities = session.getPersistenceContextInternal();
        Object entity = entities.getEntity(session.generateEntityKey(id, entity(session)));
        EntityEntry entry = entity == null ? null : entities.getEntry(entity);
        boolean isTrusted = entry == null
                || entry.getStatus() != Status.LOADING
                || TransactionSync.of(session).origin().trustsEntity(role().name(), loaderSql());
        return isTrusted && (entry == null || hasKeyOfRow(session)) && keepsData(session, id);
    }

    /** Returns whether the natural ids of the session's instances have the keys of their rows. No event lets a stateless session check that. */
    private boolean hasKeyOfRow(SharedSessionContractImplementor session) {
        EntityPersister entity = entity(session);
        return session instanceof EventSource
                ? !TransactionSync.of(session).origin().has(LoadOrigin.Deviation.NATURAL_ID, role().name())
                : !context().values().conversions().of(entity).convertsNaturalId(entity)
                        && !ListenerObserver.interceptsUnseen(session);
    }

    /** The key of a user type is its value, which may stand for another column for each caller. */
    @Override
    boolean isBypassedMapping() {
        Boolean known = hasUserType;
        if (known == null) {
            EntityPersister entity =
                    context().sessionFactory().getMappingMetamodel().getEntityDescriptor(role().name());
            known = RoleConversion.naturalIdOf(entity)
                    .anyMatch(i -> ApplicationCode.readsIn(entity.getPropertyTypes()[i]));
            if (known) {
                context()
                        .warnOnce(
                                role(),
                                "The natural id of " + role().name()
                                        + " is read from the database, because the cache cannot tell the column from the value of a user type. Use a converter");
            }
            hasUserType = known;
        }
        return known;
    }

    /** Hibernate caches the id object itself, and not its parts. */
    private boolean keepsData(SharedSessionContractImplementor session, Object id) {
        return context().values().roundTrips().keepsObject(entity(session).getIdentifierType(), id, session);
    }

    private EntityPersister entity(SharedSessionContractImplementor session) {
        return session.getFactory().getMappingMetamodel().getEntityDescriptor(role().name());
    }

    @Override
    public boolean insert(SharedSessionContractImplementor session, Object key, Object value) {
        lockNew(session, key);
        return update(session, key, value);
    }

    @Override
    public boolean afterInsert(SharedSessionContractImplementor session, Object key, Object value) {
        return cachesWrites() && fill(session, key, ifExact(session, key, value, MutationType.INSERT));
    }

    @Override
    public boolean update(SharedSessionContractImplementor session, Object key, Object value) {
        if (hasEditableWrites()) {
            recordFlush(session, key, value);
        }
        return false;
    }

    @Override
    public boolean afterUpdate(
            SharedSessionContractImplementor session, Object key, Object value, @Nullable SoftLock lock) {
        return fill(session, key, ifExact(session, key, value, MutationType.UPDATE));
    }

    /**
     * Evicts the entry. Hibernate calls this internally before a delete. The delete listener also locks the key,
     * so nobody waits for the eviction. If it cannot be sent, that is ignored unless the policy is {@link LockFailurePolicy#FAIL}.
     */
    @Override
    public void evict(Object key) {
        if (region().isUsable() && region().writer().offerInvalidation(bytes(key))) {
            return;
        }
        if (context().store().lease().bypassesStore()) {
            return;
        }
        try {
            super.evict(key);
        } catch (CacheException e) {
            if (context().settings().onUnavailable() == LockFailurePolicy.FAIL) {
                throw e;
            }
            LOG.debug("Evicting a natural id failed; relying on the transaction's soft lock", e);
        }
    }

    private @Nullable Object ifExact(
            SharedSessionContractImplementor session, Object key, Object id, MutationType type) {
        Object parts = ((RegionKey) key).parts();
        return ColumnType.mayRound(((RegionKey) key).id())
                        || ColumnType.mayRound(parts)
                        || (parts instanceof Object[] columns
                                && Arrays.stream(columns).anyMatch(ColumnType::isEmpty))
                        || TransactionSync.of(session).origin().has(LoadOrigin.Deviation.VETO, role().name())
                        || context().database().schema() == null
                        || context().database().roles().isRewritten(role(), type)
                        || !keepsData(session, id)
                ? null
                : id;
    }
}
