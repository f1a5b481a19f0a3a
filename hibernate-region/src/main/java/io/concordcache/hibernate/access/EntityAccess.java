package io.concordcache.hibernate.access;

import io.concordcache.hibernate.codec.RegionKey;
import io.concordcache.hibernate.compat.CacheEntryGuard;
import io.concordcache.hibernate.compat.conversion.RoleConversion;
import io.concordcache.hibernate.compat.statement.MutationType;
import io.concordcache.hibernate.database.DatabaseSchema;
import io.concordcache.hibernate.database.RoleTraits;
import io.concordcache.hibernate.mapping.CacheMapping;
import io.concordcache.hibernate.mapping.ColumnType;
import io.concordcache.hibernate.mapping.Role;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.read.HiddenReferences;
import io.concordcache.hibernate.region.BaseRegion;
import io.concordcache.hibernate.region.HitSampler;
import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.hibernate.transaction.LoadOrigin;
import io.concordcache.hibernate.transaction.TransactionSync;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.store.metrics.MissReason;
import java.io.Serializable;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.cache.spi.DomainDataRegion;
import org.hibernate.cache.spi.access.AccessType;
import org.hibernate.cache.spi.access.EntityDataAccess;
import org.hibernate.cache.spi.access.SoftLock;
import org.hibernate.cache.spi.entry.CacheEntry;
import org.hibernate.cache.spi.entry.StructuredCacheEntry;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.LoadQueryInfluencers;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.metamodel.mapping.SelectableMapping;
import org.hibernate.metamodel.model.domain.NavigableRole;
import org.hibernate.metamodel.spi.MappingMetamodelImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/** Caches the state of entities. */
public final class EntityAccess extends DomainAccess implements EntityDataAccess {
    private final LostCommitEvictor lostCommits;

    /** Null until the mapping is known. */
    private volatile @Nullable RoleConversion conversion;

    /** Null if the mapping asks for the entity to be cached. */
    private final @Nullable QueryRowCredit queryRows;

    <R extends BaseRegion & DomainDataRegion> EntityAccess(R region, NavigableRole role, AccessType type) {
        super(region, new Role(Role.Kind.ENTITY, role.getFullPath()), type);
        lostCommits = new LostCommitEvictor(region);
        queryRows = region.context().automatic().roles().contains(role()) ? new QueryRowCredit() : null;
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

    @Override
    boolean equalsLoadById(SharedSessionContractImplementor session, RegionKey key, Object value) {
        LoadOrigin origin = TransactionSync.of(session).origin();
        if (!origin.trustsEntity(role().name(), loaderSql())) {
            origin.distrustInstances(role().name());
            return false;
        }
        return isComplete(entry(key, value));
    }

    private RoleConversion conversion() {
        RoleConversion known = conversion;
        if (known == null) {
            known = context()
                    .values()
                    .conversions()
                    .of(context().sessionFactory().getMappingMetamodel().getEntityDescriptor(role().name()));
            conversion = known;
        }
        return known;
    }

    @Override
    boolean isBypassedMapping() {
        return conversion().isImpossible();
    }

    @Override
    @Nullable
    Object toHit(SharedSessionContractImplementor session, RegionKey key, Object stored) {
        RoleConversion conversion = conversion();
        if (!conversion.isNeeded()) {
            return stored;
        }
        EntityPersister entity = persister(key);
        if (conversion.convertsNaturalId(entity)
                && !conversion.keepsNaturalId(entity, entry(key, stored).getDisassembledState(), session)) {
            TransactionSync.of(session).origin().mark(LoadOrigin.Deviation.NATURAL_ID, role().name());
        }
        return conversion.restore(stored, entity, session);
    }

    @Override
    boolean store(LoadWriter load, RegionKey key, @Nullable Object value, @Nullable Object version) {
        if (queryRows == null || !TransactionSync.of(load.session()).origin().isOfQuery()) {
            return storeRow(load, key, value, version);
        }
        boolean isStored = queryRows.isLeft() && storeRow(load, key, value, version);
        if (isStored) {
            queryRows.onStored();
        }
        return isStored;
    }

    private boolean storeRow(LoadWriter load, RegionKey key, @Nullable Object value, @Nullable Object version) {
        long rowVersion = RowVersions.rank(version);
        if (rowVersion == RowVersions.NONE) {
            return super.store(load, key, value, version);
        }
        Object peeked = region().reader().peek(key.bytes(), tag());
        boolean differs = compare(rowVersion, key, peeked) != 0;
        if (peeked != null && !differs && load.isMinimal()) {
            return false;
        }
        int order = differs ? compareWithCached(load.session(), key, rowVersion) : 0;
        HitSampler sampler = context().sampler();
        if (order != 0 && sampler != null) {
            sampler.beforeHealing(load.session());
        }
        String tenant = load.session().getTenantIdentifier();
        Runnable evictParts = () -> StaleEntryEvictor.evictParts(persister(key), key.id(), tenant);
        if (order > 0) {
            evictParts.run();
            return load.replace(value, rowVersion);
        }
        if (value == null) {
            return false;
        }
        TransactionSync transaction = TransactionSync.of(load.session());
        LostCommitEvictor.Load fromPrimary = transaction.view().isOnReplica()
                ? null
                : new LostCommitEvictor.Load(
                        key.bytes(),
                        transaction.loadTimestamp(),
                        transaction.startNanos(),
                        stored -> compareWithStored(rowVersion, key, stored) < 0,
                        evictParts);
        if (order < 0 && fromPrimary != null) {
            lostCommits.onLowerVersion(fromPrimary);
        }
        return order == 0
                && load.put(value, rowVersion, cached -> compare(rowVersion, key, cached) != 0, outcome -> {
                    Bytes replaced = outcome.beforeValue();
                    if (replaced != null) {
                        context().store().runLater(() -> {
                            if (compareWithStored(rowVersion, key, replaced) != 0) {
                                evictParts.run();
                            }
                        });
                    }
                    return fromPrimary != null && outcome.status() == Outcome.Status.FAILED
                            ? lostCommits.onRefusal(fromPrimary, outcome.afterVersion())
                            : null;
                });
    }

    private int compareWithStored(long rowVersion, RegionKey key, Bytes stored) {
        return compare(rowVersion, key, context().values().read(region().getName(), tag(), stored));
    }

    /** Compares a loaded row's version with that of the entry. Returns 0 if this node has none, and the store then compares them. */
    private int compareWithCached(SharedSessionContractImplementor session, RegionKey key, long rowVersion) {
        Bytes bytes = key.bytes();
        if (TransactionSync.of(session).pending().cover(handle(), bytes)) {
            return 0;
        }
        // A peek may be stale, but is all that is known if the read times out.
        Object cached = region().lookUp(bytes, tag(), region().prepareRead(bytes), version -> true);
        return compare(
                rowVersion,
                key,
                cached instanceof MissReason ? region().reader().peek(bytes, tag()) : cached);
    }

    private int compare(long rowVersion, RegionKey key, @Nullable Object cached) {
        long other = cached == null
                ? RowVersions.NONE
                : RowVersions.rank(entry(key, cached).getVersion());
        return other == RowVersions.NONE ? 0 : Long.compare(rowVersion, other);
    }

    /** Makes the store refuse loads of older versions after the commit. The key must be locked by then. */
    public void recordVersion(
            SharedSessionContractImplementor session, Object key, @Nullable Object version, MutationType type) {
        long rank = version == null || version instanceof Number
                ? RowVersions.rank(version)
                : RowVersions.rankAsStored(version, versionDigits(persister(key)));
        // Only a role that caches writes locks an insert, which lets the versions start again.
        if (rank != RowVersions.NONE && cachesWrites()) {
            TransactionSync.of(session)
                    .locks()
                    .recordVersion(handle(), bytes(key), type == MutationType.DELETE ? rank + 1 : rank);
        }
    }

    /** Returns the fractional digits of a second in the version's column, or 0 if they are unknown. */
    private int versionDigits(EntityPersister entity) {
        DatabaseSchema schema = context().database().schema();
        SelectableMapping column = entity.getVersionMapping();
        return schema == null
                ? 0
                : schema.columns()
                        .getOrDefault(
                                SqlNames.normalize(column.getContainingTableExpression()) + "."
                                        + SqlNames.normalize(column.getSelectionExpression()),
                                ColumnType.UNKNOWN)
                        .scale();
    }

    /** Returns false for state that a hit would not restore: without an eager attribute, or with a collection whose key has only nulls. */
    private boolean isComplete(CacheEntry entry) {
        EntityPersister entity =
                context().sessionFactory().getMappingMetamodel().getEntityDescriptor(entry.getSubclass());
        Object[] state = entry.getDisassembledState();
        for (int i = 0; i < state.length; i++) {
            boolean isLost = entity.getPropertyTypes()[i].isCollectionType()
                    ? state[i] instanceof Object[] parts && Arrays.stream(parts).allMatch(Objects::isNull)
                    : LazyPropertyInitializer.UNFETCHED_PROPERTY.equals(state[i]) && !entity.getPropertyLaziness()[i];
            if (isLost) {
                return false;
            }
        }
        return !CacheEntryGuard.isPlaceholder(entry);
    }

    @Override
    public void recordRefresh(SharedSessionContractImplementor session, Object key, Object value) {
        if (isComplete(entry(key, value))
                && !HiddenReferences.inInstance(this).mayExist(role(), value)
                && !isBypassedBy(session, persister(key))) {
            super.recordRefresh(session, key, value);
        }
    }

    /** Passes on the key that the entity's statement in the next flush is expected to lock, if any. */
    public void planLock(
            SharedSessionContractImplementor session, EntityEntry entry, BiConsumer<RoleHandle, Bytes> keys) {
        EntityPersister entity = entry.getPersister();
        boolean isLocked = entity.canWriteToCache()
                && (entry.isExistsInDatabase()
                        || (cachesWrites()
                                && !entity.isCacheInvalidationRequired()
                                && !entity.isIdentifierAssignedByInsert()
                                && session.getCacheMode().isPutEnabled()));
        if (isLocked) {
            RegionKey key = context()
                    .keys()
                    .ofEntity(entry.getId(), entity, session.getFactory(), session.getTenantIdentifier());
            if (key.isCacheable()) {
                keys.accept(handle(), key.bytes());
            }
        }
    }

    /** Locks the key, so that a late {@link #afterInsert} cannot undo a concurrent delete. */
    @Override
    public boolean insert(
            SharedSessionContractImplementor session, Object key, Object value, @Nullable Object version) {
        lockNew(session, key);
        recordVersion(session, key, version, MutationType.INSERT);
        if (hasEditableWrites() && cachesWrites()) {
            recordFlush(session, key, ifExact(session, key, value, MutationType.INSERT));
        }
        return false;
    }

    @Override
    public boolean afterInsert(
            SharedSessionContractImplementor session, Object key, Object value, @Nullable Object version) {
        return cachesWrites() && fill(session, key, ifExact(session, key, value, MutationType.INSERT));
    }

    @Override
    public boolean update(
            SharedSessionContractImplementor session,
            Object key,
            Object value,
            @Nullable Object currentVersion,
            @Nullable Object previousVersion) {
        checkWritable();
        recordVersion(session, key, currentVersion, MutationType.UPDATE);
        if (hasEditableWrites() && cachesWrites()) {
            recordFlush(session, key, ifExact(session, key, value, MutationType.UPDATE));
        }
        TransactionSync.of(session).locks().recordWrite();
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
        return fill(session, key, ifExact(session, key, value, MutationType.UPDATE));
    }

    /** Returns the written state, or null unless the database is known to have stored it. */
    private @Nullable Object ifExact(
            SharedSessionContractImplementor session, Object key, @Nullable Object value, MutationType type) {
        DatabaseSchema schema = context().database().schema();
        if (value == null
                || schema == null
                || TransactionSync.of(session).origin().has(LoadOrigin.Deviation.VETO, role().name())) {
            return null;
        }
        RoleTraits traits = context().database().roles();
        if (traits.isRewritten(role(), type)) {
            if (!traits.isRewritten(role(), MutationType.UPDATE)) {
                TransactionSync.of(session).origin().distrustInstances(role().name()); // for its later updates
            }
            return null;
        }
        CacheEntry entry = entry(key, value);
        CacheMapping.EntityColumns columns = context().mapping().entity(entry.getSubclass());
        Object[] state = entry.getDisassembledState();
        boolean isExact = type == MutationType.INSERT
                ? columns.afterInsert().isExact(new Object[] {((RegionKey) key).parts(), state}, schema.columns())
                : columns.afterUpdate().isExact(state, schema.columns())
                        && ((context().mapping().updatesAllColumns(entry.getSubclass())
                                        && !traits.isRewritten(role(), MutationType.INSERT))
                                || TransactionSync.of(session).origin().trustsInstances(role().name()));
        boolean writesNulls = type == MutationType.INSERT || context().mapping().updatesAllColumns(entry.getSubclass());
        return isExact
                        && isComplete(entry)
                        && (writesNulls || !HiddenReferences.inInstance(this).mayExist(role(), value))
                ? value
                : null;
    }

    /** An entity of another subclass is a miss. Hibernate would discard it, and delete its collections at the next flush. */
    @Override
    public @Nullable Object get(SharedSessionContractImplementor session, Object key) {
        EntityPersister wanted = persister(key);
        if (TransactionSync.of(session).reads().takePersisted(wanted, ((RegionKey) key).id())) {
            counters().miss(MissReason.ABSENT); // Hibernate would take a hit as proof that the instance is not new
            return null;
        }
        Object value = super.get(session, key);
        return value == null
                        || !wanted.isInherited()
                        || wanted.isSubclassEntityName(entry(key, value).getSubclass())
                ? value
                : null;
    }

    @Override
    boolean allowsHit(SharedSessionContractImplementor session, RegionKey key) {
        if (queryRows != null) {
            queryRows.onLookup();
        }
        return EntityHitCheck.allows(session, persister(key), key.id(), context());
    }

    @Override
    boolean isBypassedBy(SharedSessionContractImplementor session, @Nullable EntityPersister entity) {
        return super.isBypassedBy(session, entity) || isFiltered(session, Objects.requireNonNull(entity));
    }

    /** Hibernate does not apply filters to cached entities or natural ids, not even those that are declared for loads by key. */
    static boolean isFiltered(SharedSessionContractImplementor session, EntityPersister entity) {
        LoadQueryInfluencers influencers = session.getLoadQueryInfluencers();
        return influencers.hasEnabledFilters()
                && influencers.getEnabledFilterNames().stream()
                        .anyMatch(name -> !name.equals(CacheMapping.TENANT_FILTER)
                                && influencers.getEnabledFilter(name).isAppliedToLoadByKey())
                && entity.isAffectedByEnabledFilters(influencers, true);
    }

    private static EntityPersister persister(Object key) {
        return Objects.requireNonNull(((RegionKey) key).entity());
    }

    private CacheEntry entry(Object key, Object value) {
        return value instanceof CacheEntry entry
                ? entry
                : (CacheEntry) new StructuredCacheEntry(persister(key))
                        .destructure(value, context().sessionFactory());
    }

    private void checkWritable() {
        if (isReadOnly()) {
            throw new UnsupportedOperationException("cannot update an entity that is cached as read-only in region "
                    + getRegion().getName() + "; make it read-write");
        }
    }
}
