package io.concordcache.hibernate.read;

import io.concordcache.hibernate.codec.KeyCodec;
import io.concordcache.hibernate.codec.RegionKey;
import io.concordcache.hibernate.compat.connection.Callers;
import io.concordcache.hibernate.compat.query.FetchPlans;
import io.concordcache.hibernate.region.BaseRegion;
import io.concordcache.hibernate.region.RegionContext;
import io.concordcache.hibernate.transaction.RegionReads;
import io.concordcache.hibernate.transaction.SessionReads;
import io.concordcache.hibernate.transaction.TransactionSync;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.store.metrics.MissReason;
import java.util.List;
import java.util.Objects;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.spi.EventSource;
import org.hibernate.metamodel.mapping.PluralAttributeMapping;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/** Answers Hibernate's request for one entity, collection or natural id. */
public final class DomainReader {

    private DomainReader() {}

    /** Returns the value by a linearizable read, or null for a miss. */
    public static @Nullable Object read(CachedRole role, SharedSessionContractImplementor session, RegionKey key) {
        BaseRegion region = role.region();
        PlannedFind find = PlannedFind.of(session);
        Object collected = find == null ? null : find.valueOf(key);
        if (collected != null) {
            role.counters().hit(!TransactionSync.of(session).reads().takeArrival(region, key.bytes()));
            return collected;
        }
        boolean hasPlan = FetchPlans.affect(session, key.entity());
        PlannedFind starting = hasPlan && find != null && find.takeRoot(key) ? find : null;
        MissReason bypass = hasPlan && starting == null
                ? MissReason.BYPASSED_FETCH_PLAN
                : role.bypassReason(session, key.bytes(), key.entity());
        // During a load, Hibernate checks a natural id only to avoid a put. That neither saves nor costs SQL.
        boolean isCounted =
                !isNaturalId(key) || !TransactionSync.of(session).reads().isLoading();
        if (bypass != null) {
            if (isCounted) {
                role.counters().miss(bypass);
            }
            return null;
        }
        if (isNaturalId(key) && isSkippedCheck(role, session, key)) {
            return null;
        }
        TransactionSync.of(session).unlockWaits().beforeLookup(role.handle(), key.bytes());
        boolean isLocal = region.prepareRead(key.bytes());
        Object value = isLocal ? role.lookUp(session, key.bytes(), true) : readRemote(role, session, key);
        if (value instanceof MissReason reason) {
            if (isCounted) {
                role.counters().miss(reason, key.bytes());
            }
            return null;
        }
        MissReason refusal =
                starting == null ? checkCost(role, session, key, value) : starting.collect(role, key, value);
        if (refusal != null) {
            role.counters().miss(refusal);
            return null;
        }
        TransactionSync.of(session).unlockWaits().onHit();
        if (isNaturalId(key) && region.context().isTrial() && Callers.isNaturalIdOffer()) {
            return value; // not counted, because the trial itself causes most of these checks
        }
        if (isCounted) {
            role.counters().hit(!TransactionSync.of(session).reads().takeArrival(region, key.bytes()) && isLocal);
        }
        if (role.sample(session, key)) {
            role.counters().onSample();
            if (starting != null) {
                starting.abandon();
            }
            return null;
        }
        return value;
    }

    /** Returns whether Hibernate only checks if an instance with an assigned id is new. A stateless session does not announce its loads. */
    public static boolean isTransienceCheck(SharedSessionContractImplementor session, RegionKey key) {
        EntityPersister entity = key.entity();
        if (entity == null
                || TransactionSync.of(session).reads().isLoading()
                || entity.getIdentifierMapping().getUnsavedStrategy().isUnsaved(key.id()) != null) {
            return false;
        }
        // An enhanced instance loads its attributes without an event.
        boolean isCertain = session instanceof EventSource
                && !entity.getBytecodeEnhancementMetadata().isEnhancedForLazyLoading();
        return isCertain || Callers.isTransienceCheck();
    }

    /** Returns whether the statement that follows a miss may also read entities or collections that have entries of their own. */
    public static boolean missReadsOtherEntries(
            CachedRole role, SharedSessionContractImplementor session, RegionKey key) {
        CollectionPersister collection = key.collection();
        return isNaturalId(key)
                || role.references().hasEager()
                || FetchPlans.affect(session, key.entity())
                || (collection != null && session.getLoadQueryInfluencers().effectiveSubselectFetchEnabled(collection));
    }

    private static boolean isNaturalId(RegionKey key) {
        return key.entity() == null && key.collection() == null;
    }

    /** Hibernate checks the natural id of each entity that it loads, only to avoid a put. That is not worth waiting for. */
    private static boolean isSkippedCheck(CachedRole role, SharedSessionContractImplementor session, RegionKey key) {
        BaseRegion region = role.region();
        if (region.limiter().excludes(session, key.bytes())) {
            return true;
        }
        return TransactionSync.of(session).reads().query() != null
                ? region.writer().isPending(key.bytes()) || !region.reader().isLocal(key.bytes())
                : !region.reader().isLocal(key.bytes())
                        && (isOfLoadedEntity(role, session, key) || Callers.isNaturalIdCheck());
    }

    /** An application's lookup does not reach the cache if the session has resolved its natural id. */
    private static boolean isOfLoadedEntity(
            CachedRole role, SharedSessionContractImplementor session, RegionKey naturalId) {
        SessionReads.Load load = TransactionSync.of(session).reads().load();
        if (load == null) {
            return false;
        }
        EntityPersister entity = session.getFactory()
                .getMappingMetamodel()
                .getEntityDescriptor(load.event().getEntityClassName());
        return entity.getNaturalIdCacheAccessStrategy() instanceof CachedRole own
                && own.equals(role)
                && Objects.deepEquals(
                        naturalId.id(),
                        session.getPersistenceContextInternal()
                                .getNaturalIdResolutions()
                                .findCachedNaturalIdById(load.event().getEntityId(), entity));
    }

    /** Returns the value or the {@link MissReason}. A key that is not worth a round trip is presumed absent. */
    private static Object readRemote(CachedRole role, SharedSessionContractImplementor session, RegionKey key) {
        BaseRegion region = role.region();
        RegionReads reads = TransactionSync.of(session).reads().of(region);
        if (reads.wasLastReadAMiss() && isTransienceCheck(session, key)) {
            return MissReason.NOT_AWAITED;
        }
        if (!isNaturalId(key) && reads.isWorthPrefetching(key.bytes())) {
            prefetchPending(role, session, key);
        }
        if (region.reader().isLocal(key.bytes())) {
            return role.lookUp(session, key.bytes(), true);
        }
        Object value = region.context().store().isSlow() ? MissReason.STORE_SLOW : MissReason.NOT_AWAITED;
        if (reads.isWorthAsking(key.bytes())) {
            if (reads.isFirstRoundTrip()) {
                prefetchCollections(session, key);
            }
            // A check whether an instance is new says nothing about the role's loads.
            value = role.counters().isNew(key.bytes()) && !isTransienceCheck(session, key)
                    ? region.lookUpNew(
                            key.bytes(),
                            role.counters().directLookups(),
                            TransactionSync.of(session).reads(),
                            () -> role.lookUp(session, key.bytes(), false))
                    : role.lookUp(session, key.bytes(), false);
        }
        reads.recordRemoteRead(!(value instanceof MissReason));
        return value;
    }

    /** Starts reading the cached collections of an entity, which a page that begins with that entity is likely to show. */
    private static void prefetchCollections(SharedSessionContractImplementor session, RegionKey owner) {
        EntityPersister entity = owner.entity();
        if (entity == null || !entity.hasCollections()) {
            return;
        }
        entity.forEachAttributeMapping(attribute -> {
            if (attribute instanceof PluralAttributeMapping plural
                    && plural.getCollectionDescriptor().getCacheAccessStrategy() instanceof CachedRole role
                    && role.region().isUsable()) {
                Bytes key = role.region()
                        .context()
                        .keys()
                        .ofCollectionParts(
                                owner.parts(), plural.getCollectionDescriptor(), session.getTenantIdentifier());
                var _ = role.region().reader().prefetch(List.of(key));
            }
        });
    }

    /** Prefetches a key together with the loads that are pending in the session, if there are any. */
    private static void prefetchPending(CachedRole role, SharedSessionContractImplementor session, RegionKey key) {
        long roundTrips = TransactionSync.of(session).reads().of(role.region()).countRoundTrip();
        PendingLoads pending = new PendingLoads(session, key);
        boolean isInBatch = pending.isInBatch();
        List<?> ids = (isInBatch ? pending.takeBatch(roundTrips) : pending.guess(roundTrips))
                .stream().filter(Objects::nonNull).toList();
        if (ids.size() < 2) {
            return;
        }
        RegionContext context = role.region().context();
        KeyCodec keys = context.keys();
        ReferenceWalk walk =
                isInBatch ? ReferenceWalk.ofBatch(session, context) : ReferenceWalk.ofSingleLoads(session, context);
        EntityPersister entity = key.entity();
        String tenant = session.getTenantIdentifier();
        for (Object id : ids) {
            walk.add(Reference.to(
                    entity != null
                            ? keys.ofEntity(id, entity, session.getFactory(), tenant)
                            : keys.ofCollection(
                                    id, Objects.requireNonNull(key.collection()), session.getFactory(), tenant)));
        }
        walk.finish();
    }

    /** Returns whether a hit may be followed by a select before it is written back, which it must then have saved. */
    private static boolean mayCostACheck(CachedRole role, SharedSessionContractImplementor session, RegionKey key) {
        EntityPersister entity = key.entity();
        return entity != null
                && entity.isMutable()
                && role.region().context().writeBackGuard() != null
                && session.isTransactionInProgress()
                && !session.isDefaultReadOnly();
    }

    /** Prefetches what the value refers to, and returns null if a hit has the result of a miss, and costs no more statements. */
    private static @Nullable MissReason checkCost(
            CachedRole role, SharedSessionContractImplementor session, RegionKey key, Object value) {
        if (!ReferenceWalk.hasTargets(role) && !References.hasSubselects(session, key.entity())) {
            return null;
        }
        if (TransactionSync.of(session).reads().takeWalked(key.bytes())) {
            return null;
        }
        ReferenceWalk walk = ReferenceWalk.ofHit(session, role.region().context());
        walk.addReferencesOf(role, key, value);
        if (walk.advance()) {
            prefetchPending(role, session, key);
        }
        int statements = walk.finish();
        if (key.collection() != null || TransactionSync.of(session).reads().isLoading()) {
            walk.rememberIfComplete();
        }
        EntityPersister entity = key.entity();
        boolean isWorthServing = (walk.isExact()
                        && (walk.isFree()
                                || (statements <= (mayCostACheck(role, session, key) ? 0 : 1)
                                        && new PendingLoads(session, key).isAlone())))
                || (entity != null && ReferenceWalk.isLoaded(session, entity, key.id())); // a lazy attribute is wanted
        return isWorthServing ? null : walk.missReason(MissReason.BYPASSED_COST);
    }
}
