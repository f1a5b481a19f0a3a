package io.concordcache.hibernate.access;

import io.concordcache.hibernate.codec.RegionKey;
import io.concordcache.hibernate.compat.conversion.RoleConversion;
import io.concordcache.hibernate.mapping.AutoFilters;
import io.concordcache.hibernate.mapping.Role;
import io.concordcache.hibernate.region.BaseRegion;
import io.concordcache.hibernate.transaction.CollectionOwners;
import io.concordcache.hibernate.transaction.LoadOrigin;
import io.concordcache.hibernate.transaction.TransactionSync;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.marshal.copy.OmittedFields;
import io.concordcache.raft.store.metrics.MissReason;
import java.io.Serializable;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.hibernate.cache.spi.DomainDataRegion;
import org.hibernate.cache.spi.access.AccessType;
import org.hibernate.cache.spi.access.CollectionDataAccess;
import org.hibernate.cache.spi.entry.CollectionCacheEntry;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.CollectionEntry;
import org.hibernate.engine.spi.CollectionKey;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.spi.InitializeCollectionEvent;
import org.hibernate.metamodel.model.domain.NavigableRole;
import org.hibernate.metamodel.spi.MappingMetamodelImplementor;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/** Caches the element identifiers or values of collections. A change removes the collection's entry. */
public final class CollectionAccess extends DomainAccess implements CollectionDataAccess {
    private static final int MAX_UNCONFIRMED = 10_000;

    private final Set<Bytes> unconfirmed = ConcurrentHashMap.newKeySet();

    /** Null until the mapping is known. */
    private volatile @Nullable RoleConversion conversion;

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

    /** Counts a miss if a filter keeps Hibernate from asking the cache for the collection that it is about to initialize. */
    public static void countIfFiltered(InitializeCollectionEvent event, AutoFilters filters) {
        SharedSessionContractImplementor session = event.getSession();
        if (!session.getLoadQueryInfluencers().hasEnabledFilters()
                || !session.getCacheMode().isGetEnabled()
                || event.getCollection().wasInitialized()) {
            return;
        }
        CollectionEntry entry = session.getPersistenceContextInternal().getCollectionEntry(event.getCollection());
        CollectionPersister collection = entry == null ? null : entry.getLoadedPersister();
        if (collection != null && collection.getCacheAccessStrategy() instanceof CollectionAccess access) {
            MissReason bypass = filters.bypassReason(collection, session);
            if (bypass != null) {
                access.counters().miss(bypass);
            }
        }
    }

    /** Returns true once for a collection that was empty after subselect fetching, and so was not cached. */
    public boolean takeUnconfirmed(
            SharedSessionContractImplementor session, CollectionPersister collection, Object id) {
        return !unconfirmed.isEmpty()
                && unconfirmed.remove(
                        bytes(generateCacheKey(id, collection, session.getFactory(), session.getTenantIdentifier())));
    }

    /** A setter or callback can initialize a collection while a query is still filling it or its owner. After a hit, Hibernate would fill it twice. */
    @Override
    boolean allowsHit(SharedSessionContractImplementor session, RegionKey key) {
        PersistenceContext entities = session.getPersistenceContextInternal();
        if (entities.isLoadFinished()) {
            return true;
        }
        CollectionPersister role = Objects.requireNonNull(key.collection());
        CollectionKey inSession = new CollectionKey(role, key.id());
        PersistentCollection<?> collection = entities.getCollection(inSession);
        boolean isInSetter = collection != null
                && collection.getOwner() != null
                && entities.getEntry(collection.getOwner()) == null
                && (role.isOneToMany() || role.isManyToMany())
                && !role.useShallowQueryCacheLayout()
                && role.getAttributeMapping().getPropertyAccess().getSetter().getMethodName() != null;
        return !isInSetter && entities.getLoadContexts().findLoadingCollectionEntry(inSession) == null;
    }

    @Override
    boolean equalsLoadById(SharedSessionContractImplementor session, RegionKey key, Object value) {
        LoadOrigin origin = TransactionSync.of(session).origin();
        Object[] elements = elements(key, value);
        if (elements.length == 0) {
            if (origin.followsSubselect(role().name()) && key.isCacheable() && isReadable(session, key.bytes(), null)) {
                if (unconfirmed.size() >= MAX_UNCONFIRMED) {
                    unconfirmed.clear();
                }
                unconfirmed.add(key.bytes());
            }
            return origin.trustsEmpty(role().name(), loaderSql());
        }
        boolean isComplete = switch (origin.coverageOf(role().name(), loaderSql())) {
            case EXACT -> true;
            case REPEATED -> context().values().areDistinct(elements);
            case PARTIAL -> false;
        };
        return isComplete && (!OmittedFields.existIn(elements) || keepsData(session, key));
    }

    private RoleConversion conversion() {
        RoleConversion known = conversion;
        if (known == null) {
            known = context()
                    .values()
                    .conversions()
                    .of(context().sessionFactory().getMappingMetamodel().getCollectionDescriptor(role().name()));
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
    Object toStored(SharedSessionContractImplementor session, RegionKey key, Object value) {
        if (!conversion().isNeeded()) {
            return value;
        }
        CollectionPersister role = Objects.requireNonNull(key.collection());
        PersistentCollection<?> loaded =
                session.getPersistenceContextInternal().getCollection(new CollectionKey(role, key.id()));
        return loaded == null
                ? null
                : conversion()
                        .store(
                                role,
                                loaded,
                                value,
                                TransactionSync.of(session).origin().rowRecord());
    }

    @Override
    @Nullable
    Object toHit(SharedSessionContractImplementor session, RegionKey key, Object stored) {
        return conversion().restore(stored, null, session);
    }

    /** Tests the elements and map keys in the session, because those of the entry may already have lost their fields. */
    @SuppressWarnings("removal") // Hibernate 6.6 has no alternative
    private boolean keepsData(SharedSessionContractImplementor session, RegionKey key) {
        CollectionPersister role = Objects.requireNonNull(key.collection());
        PersistentCollection<?> collection =
                session.getPersistenceContextInternal().getCollection(new CollectionKey(role, key.id()));
        if (collection == null) {
            return false;
        }
        for (Iterator<?> entries = collection.entries(role); entries.hasNext(); ) {
            Object entry = entries.next();
            if (!keepsData(session, role.getElementType(), collection.getElement(entry))
                    || (collection instanceof Map
                            && !keepsData(session, role.getIndexType(), ((Map.Entry<?, ?>) entry).getKey()))) {
                return false;
            }
        }
        return true;
    }

    private boolean keepsData(SharedSessionContractImplementor session, Type type, @Nullable Object value) {
        return context().values().roundTrips().keepsState(type, value, type.disassemble(value, session, null), session);
    }

    @Override
    void onRead(SharedSessionContractImplementor session, RegionKey key, Object value) {
        if (context().mapping().isJoinColumnList(role().name())) {
            TransactionSync transaction = TransactionSync.of(session);
            transaction
                    .reads()
                    .owners()
                    .recordCollection(
                            role().name(),
                            new CollectionOwners.Owner(key.parts(), transaction.loadTimestamp()),
                            elements(key, value));
        }
    }

    private Object[] elements(RegionKey key, Object value) {
        return ((CollectionCacheEntry) Objects.requireNonNull(key.collection())
                        .getCacheEntryStructure()
                        .destructure(value, context().sessionFactory()))
                .getState();
    }
}
