package io.concordcache.hibernate.read;

import io.concordcache.hibernate.codec.RegionKey;
import io.concordcache.hibernate.compat.reflect.ModelInternals;
import io.concordcache.hibernate.transaction.SessionReads;
import io.concordcache.hibernate.transaction.TransactionSync;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.hibernate.CacheMode;
import org.hibernate.engine.spi.BatchFetchQueue;
import org.hibernate.engine.spi.EntityKey;
import org.hibernate.engine.spi.LoadQueryInfluencers;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.engine.spi.SubselectFetch;
import org.hibernate.event.spi.EventSource;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/** Finds the identifiers of the entities or collections that a session is likely to load together with a key, or right after it. */
final class PendingLoads {
    /** How many lazy associations each round trip so far allows to prefetch on a guess. */
    private static final int GUESSES_PER_ROUND_TRIP = 64;

    private static final int MAX_BATCHES = 16;

    private final SharedSessionContractImplementor session;
    private final PersistenceContext context;
    private final @Nullable EntityPersister entity;
    private final @Nullable CollectionPersister collection;
    private final Object id;

    PendingLoads(SharedSessionContractImplementor session, RegionKey key) {
        this(session, key.entity(), key.collection(), key.id());
    }

    /** Exactly one of the persisters is set. */
    PendingLoads(
            SharedSessionContractImplementor session,
            @Nullable EntityPersister entity,
            @Nullable CollectionPersister collection,
            Object id) {
        this.session = session;
        this.context = session.getPersistenceContextInternal();
        this.entity = entity;
        this.collection = collection;
        this.id = id;
    }

    /** Returns whether a miss may share its statement with other loads. */
    boolean isInBatch() {
        return multiLoad() != null || subselect() != null || batchSize() > 1;
    }

    /** Returns whether a miss would load only this key. Unlike {@link #isInBatch}, this searches the batch fetch queue. */
    boolean isAlone() {
        return multiLoad() == null
                && subselect() == null
                && (batchSize() <= 1
                        || queued(2).stream().filter(Objects::nonNull).count() < 2);
    }

    /** Returns the identifiers of a shared statement; with batch fetching, of more statements the more round trips there have been. */
    List<?> takeBatch(long roundTrips) {
        SessionReads.MultiLoad multiLoad = multiLoad();
        if (multiLoad != null) {
            TransactionSync.of(session).reads().setMultiLoad(new SessionReads.MultiLoad(multiLoad.entity(), List.of()));
            return multiLoad.ids();
        }
        SubselectFetch subselect = subselect();
        if (subselect != null) {
            return ownersOf(subselect);
        }
        return queued(batchSize() * (int) Math.min(2 * roundTrips, MAX_BATCHES));
    }

    /** Returns the other identifiers that batch or subselect fetching would load with this one if nothing were cached. */
    List<?> othersInStatement() {
        SubselectFetch subselect = subselect();
        int size =
                entity == null ? batchSize() : session.getLoadQueryInfluencers().effectiveBatchSize(entity);
        if (subselect == null && size <= 1) {
            return List.of();
        }
        List<?> ids = subselect == null ? queued(size) : ownersOf(subselect);
        return ids.stream().filter(each -> each != null && !each.equals(id)).toList();
    }

    private static List<?> ownersOf(SubselectFetch subselect) {
        return subselect.getResultingEntityKeys().stream()
                .map(EntityKey::getIdentifier)
                .toList();
    }

    private SessionReads.@Nullable MultiLoad multiLoad() {
        SessionReads.MultiLoad current = TransactionSync.of(session).reads().multiLoad();
        return current != null && current.entity().equals(entity) ? current : null;
    }

    private @Nullable SubselectFetch subselect() {
        return collection != null
                        && session.getLoadQueryInfluencers().effectiveSubselectFetchEnabled(collection)
                        && ModelInternals.isKeyedByOwnerId(collection)
                ? context.getBatchFetchQueue()
                        .getSubselect(session.generateEntityKey(id, collection.getOwnerEntityPersister()))
                : null;
    }

    /** Returns 1 or less unless the key is queued for batch fetching. */
    private int batchSize() {
        LoadQueryInfluencers influencers = session.getLoadQueryInfluencers();
        if (!(session instanceof EventSource)) {
            return 0;
        }
        if (entity == null) {
            return influencers.effectiveBatchSize(Objects.requireNonNull(collection));
        }
        return context.getBatchFetchQueue().containsEntityKey(session.generateEntityKey(id, entity))
                ? influencers.effectiveBatchSize(entity)
                : 0;
    }

    private List<?> queued(int count) {
        BatchFetchQueue queue = context.getBatchFetchQueue();
        CacheMode mode = session.getCacheMode();
        session.setCacheMode(CacheMode.IGNORE); // or the queue would ask the cache for each key
        try {
            return Arrays.asList(
                    entity != null
                            ? queue.getBatchLoadableEntityIds(entity, id, count)
                            : queue.getCollectionBatch(collection, id, count));
        } finally {
            session.setCacheMode(mode);
        }
    }

    /**
     * Returns the other uninitialized proxies or collections of the role, if the application seems to be initializing them in a loop.
     * This scans the whole session, and therefore only each time that the number of round trips has doubled.
     */
    List<?> guess(long roundTrips) {
        if (roundTrips < 2 || Long.bitCount(roundTrips) != 1) {
            return List.of();
        }
        List<Object> ids = new ArrayList<>();
        if (entity == null) {
            context.forEachCollectionEntry(
                    (each, entry) -> {
                        if (!each.wasInitialized() && Objects.equals(entry.getLoadedPersister(), collection)) {
                            ids.add(entry.getLoadedKey());
                        }
                    },
                    false);
        } else if (context.getEntityHolder(session.generateEntityKey(id, entity)) != null) {
            context.getEntityHoldersByKey().forEach((other, holder) -> {
                if (!holder.isEventuallyInitialized() && other.getPersister().equals(entity)) {
                    ids.add(other.getIdentifier());
                }
            });
        }
        return ids.size() <= GUESSES_PER_ROUND_TRIP * roundTrips ? ids : List.of();
    }
}
