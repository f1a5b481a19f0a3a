package io.concordcache.hibernate.access;

import io.concordcache.hibernate.codec.RegionKey;
import io.concordcache.hibernate.compat.connection.Callers;
import io.concordcache.hibernate.compat.reflect.ModelInternals;
import io.concordcache.hibernate.compat.reflect.SessionInternals;
import io.concordcache.hibernate.database.InputAnalysis;
import io.concordcache.hibernate.mapping.CacheMapping;
import io.concordcache.hibernate.mapping.Dependency;
import io.concordcache.hibernate.mapping.DependencyGraph;
import io.concordcache.hibernate.mapping.Role;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.read.CachedRole;
import io.concordcache.hibernate.read.DomainReader;
import io.concordcache.hibernate.read.ReferenceLayout;
import io.concordcache.hibernate.region.BaseRegion;
import io.concordcache.hibernate.region.HitSampler;
import io.concordcache.hibernate.region.KeyedLoads;
import io.concordcache.hibernate.region.RegionContext;
import io.concordcache.hibernate.region.RoleCounters;
import io.concordcache.hibernate.region.TimestampsRegionImpl;
import io.concordcache.hibernate.region.ValueTag;
import io.concordcache.hibernate.region.WriteBackGuard;
import io.concordcache.hibernate.store.ClearCause;
import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.hibernate.store.RoleLock;
import io.concordcache.hibernate.transaction.SessionLocks;
import io.concordcache.hibernate.transaction.SessionReads;
import io.concordcache.hibernate.transaction.TransactionSync;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.store.metrics.MissReason;
import jakarta.persistence.CacheStoreMode;
import java.io.Serializable;
import java.util.Arrays;
import java.util.Objects;
import java.util.Set;
import org.hibernate.cache.CacheException;
import org.hibernate.cache.spi.DomainDataRegion;
import org.hibernate.cache.spi.access.AccessType;
import org.hibernate.cache.spi.access.CachedDomainDataAccess;
import org.hibernate.cache.spi.access.SoftLock;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.spi.EventSource;
import org.hibernate.event.spi.LoadEventListener;
import org.hibernate.metamodel.spi.MappingMetamodelImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/** Base class of the access strategies for entities, collections and natural ids. Keys are {@link RegionKey}s. */
public abstract class DomainAccess implements CachedDomainDataAccess, CachedRole {
    private final BaseRegion region;
    /** The same object as {@link #region}, with the type that Hibernate expects. */
    private final DomainDataRegion hibernateRegion;

    private final Role role;
    private final AccessType type;
    private final ValueTag tag;
    private final RoleCounters counters;
    private final @Nullable HitSampler sampler;

    /** Null if no hit can be written back wrongly. */
    private final @Nullable WriteBackGuard guard;

    /** Null until the mapping is known. */
    private volatile @Nullable ReferenceLayout references;

    /** Null until the mapping is known. */
    private volatile @Nullable Boolean isImmutable;

    /** Null until the mapping is known. */
    private volatile @Nullable RoleInvalidator invalidator;

    <R extends BaseRegion & DomainDataRegion> DomainAccess(R region, Role role, AccessType type) {
        this.region = region;
        this.hibernateRegion = region;
        this.role = role;
        this.type = type;
        this.counters = region.counters().of(role.label());
        this.sampler = region.context().sampler();
        this.guard = type == AccessType.READ_ONLY || role.kind() == Role.Kind.NATURAL_ID
                ? null
                : region.context().writeBackGuard();
        this.tag = new ValueTag(region.context(), mapping -> mapping.signature(role));
    }

    /** Returns the access strategy of a cached role. */
    public static DomainAccess of(SessionFactoryImplementor factory, Role role) {
        return (DomainAccess) Objects.requireNonNull(CacheMapping.access(factory, role));
    }

    public final RoleInvalidator invalidator() {
        RoleInvalidator known = invalidator;
        if (known == null) {
            known = new RoleInvalidator(region, role);
            invalidator = known;
        }
        return known;
    }

    @Override
    public final RoleHandle handle() {
        return invalidator().handle();
    }

    /** Returns the role's query spaces, that is, its tables. */
    abstract Serializable[] querySpaces(MappingMetamodelImplementor model, String roleName);

    @Override
    public final BaseRegion region() {
        return region;
    }

    @Override
    public final long tag() {
        return tag.get();
    }

    @Override
    public final ReferenceLayout references() {
        ReferenceLayout known = references;
        if (known == null) {
            known = new ReferenceLayout(role, context().sessionFactory().getMappingMetamodel());
            references = known;
        }
        return known;
    }

    @Override
    public final RoleCounters counters() {
        return counters;
    }

    @Override
    public final @Nullable MissReason bypassReason(
            SharedSessionContractImplementor session, Bytes key, @Nullable EntityPersister entity) {
        context().checkTenant(session);
        TransactionSync transaction = TransactionSync.of(session);
        if (isBypassedMapping()) {
            return MissReason.BYPASSED_MAPPING;
        }
        if (!storesValues()) {
            return refusal();
        }
        if (!context().rewrites().allowHit(session, role)) {
            return MissReason.BYPASSED_VISIBILITY;
        }
        if (!region.isUsable()) {
            return MissReason.STORE_UNAVAILABLE;
        }
        if (!region.allowsHits()) {
            return MissReason.BYPASSED_OUTBOX_LEASE;
        }
        if (context().suspensions().covers(role)) {
            return MissReason.CLEARED_WRONG_HIT;
        }
        if (!context().writers().allows(handle())) {
            return MissReason.OTHER_MAPPING;
        }
        if (isBypassedBy(session, entity)) {
            return transaction.isRootTenant() || readsOtherValues(session, entity)
                    ? MissReason.BYPASSED_SESSION
                    : MissReason.BYPASSED_FILTER;
        }
        if (guard != null && !guard.allowsHit(session, role)) {
            return MissReason.BYPASSED_UNSAFE_HIT;
        }
        if (transaction.pending().cover(handle(), key)
                || context().uncommitted().cover(handle(), key)) {
            return MissReason.BYPASSED_OWN_WRITE;
        }
        if (!isImmutable() && !isOnlyRead(transaction) && !transaction.view().allowsHits()) {
            return MissReason.BYPASSED_ISOLATION;
        }
        return context().freshness().bypassReason(role, key, session);
    }

    @Override
    public final Object lookUp(SharedSessionContractImplementor session, Bytes key, boolean isLocal) {
        TransactionSync transaction = TransactionSync.of(session);
        return region.lookUp(
                key,
                tag.get(),
                isLocal,
                version -> version < transaction.pending().since(handle())
                        && transaction.view().shows(version));
    }

    private boolean isOnlyRead(TransactionSync transaction) {
        return transaction.view().endsAfterFirstFind() && !references().hasImmediate();
    }

    /** Returns whether the role is an entity that is never updated and reads no other rows, or its natural id. */
    private boolean isImmutable() {
        Boolean known = isImmutable;
        if (known == null) {
            DependencyGraph graph = context().mapping().graph();
            known = role.kind() != Role.Kind.COLLECTION
                    && (isReadOnly()
                            || !context()
                                    .sessionFactory()
                                    .getMappingMetamodel()
                                    .getEntityDescriptor(role.name())
                                    .isMutable())
                    && graph.tables().stream()
                            .flatMap(table -> graph.dependenciesOn(table).stream())
                            .filter(each -> each.role().equals(role))
                            .allMatch(Dependency::isPerEntry);
            isImmutable = known;
        }
        return known && !context().database().roles().readsWrittenView(role);
    }

    /** Returns whether the application's types keep the cache from knowing the role's columns. */
    abstract boolean isBypassedMapping();

    /** Returns what to store of a trusted load, or null if that is unknown. */
    @Nullable
    Object toStored(SharedSessionContractImplementor session, RegionKey key, Object value) {
        return value;
    }

    /** Returns the hit that gives the current caller what a load would, or null if there is none. */
    @Nullable
    Object toHit(SharedSessionContractImplementor session, RegionKey key, Object stored) {
        return stored;
    }

    private boolean storesValues() {
        return tag.isAvailable()
                && !isBypassedMapping()
                && context().database().inputs() instanceof InputAnalysis inputs
                && inputs.of(role).unknown() == null
                && !readsExcludedTable(inputs)
                && context().database().visibility().isShared(role)
                && !context().rewrites().cover(role);
    }

    private boolean readsExcludedTable(InputAnalysis inputs) {
        return context().automatic().excludes(role, inputs.indirectTablesOf(role));
    }

    /** Returns why the role stores no values. */
    private MissReason refusal() {
        InputAnalysis inputs = context().database().inputs();
        if (!tag.isAvailable() || inputs == null) {
            return tag.missReason();
        }
        if (readsExcludedTable(inputs)) {
            return MissReason.BYPASSED_EXCLUDED_TABLE;
        }
        String unknown = inputs.of(role).unknown();
        if (unknown != null && inputs.of(role).lacksNames()) {
            context().database().lookForNewObjects();
        }
        return unknown == null ? MissReason.BYPASSED_VISIBILITY : counters.onUnknownInput(unknown);
    }

    /** Locks the roles that a bulk statement on the role also changes, but that Hibernate does not report. */
    void lockOwned(SharedSessionContractImplementor session, String roleName) {}

    static Bytes bytes(Object key) {
        return ((RegionKey) key).bytes();
    }

    @Override
    public final DomainDataRegion getRegion() {
        return hibernateRegion;
    }

    @Override
    public final AccessType getAccessType() {
        return type;
    }

    final RegionContext context() {
        return region.context();
    }

    final boolean isReadOnly() {
        return type == AccessType.READ_ONLY;
    }

    /** Returns whether the role reads a table that is watched for changes by plain SQL. */
    public final boolean isWatched() {
        return context().freshness().watches(role);
    }

    /** Returns whether a writer caches the state that it wrote. In a watched table, plain SQL may have changed the columns that it did not write. */
    final boolean cachesWrites() {
        return storesValues()
                && type != AccessType.NONSTRICT_READ_WRITE
                && !isWatched()
                && context().writers().allows(handle());
    }

    @Override
    public @Nullable Object get(SharedSessionContractImplementor session, Object key) {
        if (!isCacheable(key) || !invalidator().isReachable((RegionKey) key)) {
            counters.miss(MissReason.BYPASSED_KEY);
            return null;
        }
        if (!allowsHit(session, (RegionKey) key)) {
            counters.miss(MissReason.BYPASSED_UNSAFE_HIT);
            return null;
        }
        Object stored = DomainReader.read(this, session, (RegionKey) key);
        Object value = stored == null ? null : toHit(session, (RegionKey) key, stored);
        if (stored != null && value == null) {
            counters.miss(MissReason.BYPASSED_UNSAFE_HIT);
        } else if (stored != null) {
            onRead(session, (RegionKey) key, stored);
            if (guard != null) {
                guard.onHit(session, (RegionKey) key, stored);
            }
            if (!TransactionSync.of(session).view().hasReadPlainly()
                    && replacesSelect(session, (RegionKey) key)
                    && readsInSnapshot()) {
                TransactionSync.of(session).view().onPlainRead();
            }
        }
        return value;
    }

    /** Returns false if the role has a table without transactions, whose select would have fixed no snapshot. */
    private boolean readsInSnapshot() {
        Set<String> others = context().database().withoutSnapshot();
        return others.isEmpty()
                || Arrays.stream(querySpaces(context().sessionFactory().getMappingMetamodel(), role.name()))
                        .noneMatch(table -> others.contains(SqlNames.normalize(table.toString())));
    }

    /** Hibernate also looks into the cache where it would run no SQL: for a reference, to check an id, and while it reads a query's rows. */
    private boolean replacesSelect(SharedSessionContractImplementor session, RegionKey key) {
        TransactionSync transaction = TransactionSync.of(session);
        SessionReads reads = transaction.reads();
        if (role.kind() != Role.Kind.ENTITY || reads.query() != null) {
            return role.kind() == Role.Kind.COLLECTION;
        }
        if (!(session instanceof EventSource)) {
            return transaction.view().awaitsSnapshot() && !DomainReader.isTransienceCheck(session, key);
        }
        LoadEventListener.LoadType load = reads.loadType();
        return load == null ? reads.multiLoad() != null : !load.isAllowProxyCreation();
    }

    @Override
    public final boolean sample(SharedSessionContractImplementor session, RegionKey key) {
        return sampler != null && sampler.isDue(counters) && sampler.sample(session, hitOf(key), role, key);
    }

    private HitSampler.Hit hitOf(RegionKey key) {
        return new HitSampler.Hit(region, counters, key.bytes(), tag.get());
    }

    /** Receives a hit, or a trusted load. */
    void onRead(SharedSessionContractImplementor session, RegionKey key, Object value) {}

    /** Returns false if Hibernate would use a hit for this request wrongly. */
    boolean allowsHit(SharedSessionContractImplementor session, RegionKey key) {
        return true;
    }

    private static boolean isCacheable(Object key) {
        return ((RegionKey) key).isCacheable();
    }

    /** Returns whether the session sees other rows than the sessions that share the entry. */
    boolean isBypassedBy(SharedSessionContractImplementor session, @Nullable EntityPersister entity) {
        return TransactionSync.of(session).isRootTenant() || readsOtherValues(session, entity);
    }

    private boolean readsOtherValues(SharedSessionContractImplementor session, @Nullable EntityPersister entity) {
        if (SessionInternals.readsHistory(session) && (entity == null || ModelInternals.mayHaveHistory(entity))) {
            context()
                    .warnOnce(
                            "Sessions that read history get it from the database, because the cache holds only the present");
            return true;
        }
        if (SessionInternals.hasOwnTimeZone(session)
                && context().mapping().limitations().hasTimes(role)) {
            context()
                    .warnOnce(
                            "Sessions with their own JDBC time zone read data with times from the database. To cache it, use hibernate.jdbc.time_zone instead");
            return true;
        }
        return false;
    }

    @Override
    public final boolean contains(Object key) {
        return storesValues()
                && region.isUsable()
                && context().writers().allows(handle())
                && context().freshness().allows(role, false)
                && region.contains(bytes(key), tag.get());
    }

    @Override
    public final boolean putFromLoad(
            SharedSessionContractImplementor session, Object key, Object value, @Nullable Object version) {
        return putFromLoad(session, key, value, version, false);
    }

    /**
     * Returns whether the value was sent, without waiting for the outcome. The store rejects a value that may be stale.
     */
    @Override
    public final boolean putFromLoad(
            SharedSessionContractImplementor session,
            Object key,
            Object value,
            @Nullable Object version,
            boolean minimalPutOverride) {
        if (guard != null) {
            guard.onLoad(session, (RegionKey) key);
        }
        // Comes first, because the session must remember untrusted state in an outage too.
        boolean mayCache = equalsLoadById(session, (RegionKey) key, value)
                && LoadWriter.isUnchanged(session, handle(), bytes(key))
                && !context().uncommitted().mayShowIn(session, handle(), bytes(key))
                && invalidator().isReachable((RegionKey) key);
        // Hibernate 6.6 has no CacheMode.isRefreshEnabled.
        boolean isRefresh = session.getCacheMode().getJpaStoreMode() == CacheStoreMode.REFRESH;
        boolean isUsable = region.isUsable();
        if (isRefresh && !isUsable && isCacheable(key)) {
            region.evictUnrefreshed(handle(), bytes(key));
        }
        if (!storesValues()
                || !isUsable
                || !context().writers().allows(handle())
                || isBypassedBy(session, ((RegionKey) key).entity())) {
            return false;
        }
        if (((RegionKey) key).losesData() || context().suspensions().covers(role)) {
            return false;
        }
        if (!isCacheable(key)) {
            context()
                    .warnOnce(
                            role,
                            role.name()
                                    + " is read from the database, because Hibernate cannot make a cache key of its identifier. That must be Serializable, and refer only to primary keys");
            return false;
        }
        if (mayCache) {
            onRead(session, (RegionKey) key, value);
        }
        // Hibernate 6.6 does not pass the minimal-puts setting when it loads entities.
        boolean isMinimal = minimalPutOverride
                || session.getFactory().getSessionFactoryOptions().isMinimalPutsEnabled();
        LoadWriter load = new LoadWriter(region, role, tag.get(), session, bytes(key), isMinimal);
        Object trusted = mayCache ? toStored(session, (RegionKey) key, value) : null;
        if (isRefresh) {
            return load.replace(trusted, RowVersions.NONE);
        }
        return verify(session, (RegionKey) key, trusted)
                && region.limiter().admits(session, bytes(key))
                && store(load, (RegionKey) key, trusted, version);
    }

    /** Compares a load with a sampled hit, if there is one. Returns false if the load must not be stored. */
    private boolean verify(SharedSessionContractImplementor session, RegionKey key, @Nullable Object value) {
        return sampler == null || sampler.onLoad(session, hitOf(key), role, key, value);
    }

    /** @param value null if it is not trusted */
    boolean store(LoadWriter load, RegionKey key, @Nullable Object value, @Nullable Object version) {
        return value != null && load.put(value, RowVersions.NONE, cached -> false, outcome -> null);
    }

    /** Returns whether the value that the session has just loaded is known to equal that of the role's own loader. */
    abstract boolean equalsLoadById(SharedSessionContractImplementor session, RegionKey key, Object value);

    final Role role() {
        return role;
    }

    /** Returns the SQL of the role's custom loader, or null. */
    final @Nullable String loaderSql() {
        return context().mapping().loaderSql(role);
    }

    @Override
    public final SoftLock lockItem(SharedSessionContractImplementor session, Object key, @Nullable Object version) {
        if (guard != null) {
            guard.beforeLock(session, (RegionKey) key);
        }
        lock(session, key);
        return SoftLockPlaceholder.OF_TRANSACTION;
    }

    public final void lock(SharedSessionContractImplementor session, Object key) {
        beforeLock(session, key);
        invalidator().lock(session, (RegionKey) key);
    }

    private void beforeLock(SharedSessionContractImplementor session, Object key) {
        if (role.kind() != Role.Kind.COLLECTION) {
            TransactionSync.of(session).unlockWaits().beforeWrite(handle(), bytes(key));
        }
    }

    /** Locks the key of a new row, which no tenant has cached. */
    public final void lockNew(SharedSessionContractImplementor session, Object key) {
        TransactionSync transaction = TransactionSync.of(session);
        if (cachesWrites()
                && isCacheable(key)
                && invalidator().isReachable((RegionKey) key)
                && !transaction.isRootTenant()) {
            beforeLock(session, key);
            transaction.locks().lock(handle(), bytes(key));
        }
    }

    final void lockAll(SharedSessionContractImplementor session) {
        TransactionSync.of(session).locks().lockAll(handle(), ClearCause.BULK_STATEMENT);
    }

    /** Returns whether {@link #recordFlush} must precede {@link #fill}. */
    final boolean hasEditableWrites() {
        return context().mapping().limitations().hasEditableWrites(role);
    }

    /** Records what a statement has written, because the application may edit the id or the value before the commit. */
    final void recordFlush(SharedSessionContractImplementor session, Object key, @Nullable Object value) {
        Bytes bytes = encodeWrite(session, key, value);
        if (bytes != null) {
            TransactionSync.of(session).locks().recordFlush(handle(), bytes(key), bytes);
        }
    }

    private @Nullable Bytes encodeWrite(SharedSessionContractImplementor session, Object key, @Nullable Object value) {
        return value == null
                        || !cachesWrites()
                        || !TransactionSync.of(session).locks().acceptsFills()
                        || readsOtherValues(session, ((RegionKey) key).entity())
                ? null
                : context().values().write(region.getName(), tag.get(), value);
    }

    /** Records the value that the transaction wrote. Returns whether it will be cached, barring a concurrent write. */
    final boolean fill(SharedSessionContractImplementor session, Object key, @Nullable Object value) {
        SessionLocks locks = TransactionSync.of(session).locks();
        Bytes bytes = encodeWrite(session, key, value);
        if (bytes != null && hasEditableWrites() && !locks.wasFlushed(handle(), bytes(key), bytes)) {
            bytes = null;
        }
        boolean isFilled = locks.fill(handle(), bytes(key), bytes);
        if (isFilled && bytes != null && region.isOpen()) {
            region.writer().recordSent(bytes(key), bytes);
        }
        return isFilled;
    }

    /** Records the refreshed state of a row that the transaction inserted. */
    public void recordRefresh(SharedSessionContractImplementor session, Object key, Object value) {
        Bytes bytes = cachesWrites() ? context().values().write(region.getName(), tag.get(), value) : null;
        if (bytes != null) {
            TransactionSync.of(session).locks().recordRefresh(handle(), bytes(key), bytes);
        }
    }

    @Override
    public final void unlockItem(SharedSessionContractImplementor session, Object key, @Nullable SoftLock lock) {
        SessionLocks locks = TransactionSync.of(session).locks();
        if (locks.isDeferred() && SessionInternals.isBeforeCompletion(session) && Callers.isLockUpgrade()) {
            evictOnRollback(session, key);
        }
        locks.release(handle(), bytes(key));
    }

    /** A refresh or a pessimistic lock may have found that the row differs. A commit evicts it in any case. */
    private void evictOnRollback(SharedSessionContractImplementor session, Object key) {
        TransactionSync.of(session).evictOnRollback(handle(), bytes(key));
    }

    @Override
    public final void remove(SharedSessionContractImplementor session, Object key) {
        lock(session, key); // usually already locked
        if (TransactionSync.of(session).reads().mayBeRefreshing()) {
            evictOnRollback(session, key);
        }
    }

    /**
     * Precedes a bulk statement, whose SQL decides which locks it needs. Hibernate also names roles that do not read what an HQL update changes. A native
     * statement may change more than it declares.
     */
    @Override
    public final void removeAll(SharedSessionContractImplementor session) {
        SessionLocks locks = TransactionSync.of(session).locks();
        locks.recordWrite();
        boolean isHql = Callers.isHqlStatement();
        boolean onlyLinks = isHql && role.kind() != Role.Kind.ENTITY;
        if (onlyLinks) {
            locks.cleanup().addLinks(() -> lockAll(session));
        }
        Runnable locking = () -> {
            if (!onlyLinks) {
                lockAll(session);
            }
            if (!isHql) {
                lockOwned(session, role.name());
            }
            lockSpacesIfStateless(session);
        };
        if (session.isTransactionInProgress() && (isHql || Callers.isNativeStatement())) {
            locks.cleanup().add(locking);
        } else {
            locking.run();
        }
    }

    private void lockSpacesIfStateless(SharedSessionContractImplementor session) {
        if (!session.isEventSource()) {
            // A stateless session does not report the tables that a bulk statement changes.
            String[] tables = Arrays.stream(querySpaces(session.getFactory().getMappingMetamodel(), role.name()))
                    .map(String::valueOf)
                    .toArray(String[]::new);
            session.getFactory().getCache().getTimestampsCache().preInvalidate(tables, session);
        }
    }

    /** Does not lock. Hibernate calls {@link #removeAll} next, which has the session and takes the lock. */
    @Override
    public final SoftLock lockRegion() {
        return SoftLockPlaceholder.OF_TRANSACTION;
    }

    @Override
    public final void unlockRegion(@Nullable SoftLock lock) {
        // released when the transaction completes
    }

    /** Evicts the entry for all tenants. */
    @Override
    public void evict(Object key) {
        try {
            invalidator().evict((RegionKey) key);
            evictKeyedLoads();
        } catch (CacheException e) {
            // A stateless refresh must succeed in an outage, but makes the same call as Cache.evict, which must fail.
            if (role.kind() != Role.Kind.ENTITY || !Callers.isStatelessSession()) {
                throw e;
            }
            context().store().clearLater(Set.of(handle()));
        }
    }

    /** {@code Cache.evictAll} and {@code evictAllRegions} also reach the other data in the region, such as that of renamed roles. */
    @Override
    public final void evictAll() {
        boolean coversRegion = handle().isAlone() || Callers.isEvictionOfAll();
        context()
                .store()
                .evict(
                        new RoleHandle(region, handle().name(), handle().prefix(), coversRegion),
                        RoleLock.ALL,
                        ClearCause.EVICTION);
        evictKeyedLoads();
    }

    private void evictKeyedLoads() {
        if (role.kind() == Role.Kind.ENTITY
                && TimestampsRegionImpl.keyedLoadsOf(context().sessionFactory()) instanceof KeyedLoads loads) {
            loads.onEviction();
        }
    }
}
