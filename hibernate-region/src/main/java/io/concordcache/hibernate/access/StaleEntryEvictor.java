package io.concordcache.hibernate.access;

import io.concordcache.hibernate.codec.KeyCodec;
import io.concordcache.hibernate.codec.RegionKey;
import io.concordcache.hibernate.compat.reflect.DialectInternals;
import io.concordcache.hibernate.region.BaseRegion;
import io.concordcache.hibernate.region.TimestampsRegionImpl;
import io.concordcache.hibernate.transaction.TransactionSync;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.hibernate.StaleObjectStateException;
import org.hibernate.StaleStateException;
import org.hibernate.cache.spi.access.CollectionDataAccess;
import org.hibernate.cache.spi.access.EntityDataAccess;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.spi.InitializeCollectionEvent;
import org.hibernate.exception.ConstraintViolationException;
import org.hibernate.exception.DataException;
import org.hibernate.metamodel.spi.MappingMetamodelImplementor;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Evicts a row and the queries on its tables after an optimistic lock failure or a refused write. If the cause is a change outside Hibernate, each retry
 * would otherwise fail in the same way. Confined to the session's thread.
 */
public final class StaleEntryEvictor {
    private static final Logger LOG = LoggerFactory.getLogger(StaleEntryEvictor.class);
    private static final int MAX_CAUSES = 8;

    private final SharedSessionContractImplementor session;

    /** Hibernate reports a failure again at each level that wraps it. */
    private @Nullable Throwable handled;

    public StaleEntryEvictor(SharedSessionContractImplementor session) {
        this.session = session;
    }

    /** Receives any exception of the session. Never throws, which would hide it. */
    public void onFailure(Throwable failure) {
        Throwable stale = Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .filter(each -> each instanceof StaleStateException
                        || each instanceof ConstraintViolationException
                        || each instanceof DataException
                        || DialectInternals.staleEntityOf(each) != null)
                .findFirst()
                .orElse(null);
        if (stale != null && !stale.equals(handled)) {
            handled = stale;
            try {
                evictCauseOf(stale);
            } catch (RuntimeException e) {
                LOG.warn("After a failed write, the cached state could not be evicted; a retry may fail too", e);
            }
        }
    }

    private void evictCauseOf(Throwable failure) {
        MappingMetamodelImplementor model = session.getFactory().getMappingMetamodel();
        Object locked = DialectInternals.staleEntityOf(failure);
        if (failure instanceof StaleObjectStateException named
                && named.getIdentifier() != null
                && model.findEntityDescriptor(named.getEntityName()) != null) {
            evict(model.getEntityDescriptor(named.getEntityName()), named.getIdentifier());
        } else if (locked != null) {
            EntityPersister entity = model.getEntityDescriptor(locked.getClass());
            evict(entity, entity.getIdentifier(locked, session));
        }
        // A batch names at most one of its rows.
        TransactionSync.of(session).locks().evictChanged();
    }

    /** Evicts an entity and its {@linkplain #evictParts parts}, and waits a bounded time. */
    public void evict(EntityPersister entity, Object id) {
        evictParts(entity, id, session.getTenantIdentifier());
        EntityDataAccess access = entity.getCacheAccessStrategy();
        if (access != null
                && access.getRegion() instanceof BaseRegion region
                && access.generateCacheKey(id, entity, session.getFactory(), session.getTenantIdentifier())
                        instanceof RegionKey key) {
            region.evictStale(List.of(key.bytes()));
        }
    }

    /** Evicts the collections that a row's version covers, and the query results that hold copies of it. Does not wait. Thread-safe. */
    @SuppressWarnings("removal") // Hibernate 6.6 has no replacement for getCollectionType
    public static void evictParts(EntityPersister entity, Object id, @Nullable String tenant) {
        entity.getFactory().getMappingMetamodel().forEachCollectionDescriptor(collection -> {
            CollectionDataAccess access = collection.getCacheAccessStrategy();
            if (access != null
                    && !collection.isInverse()
                    && collection.getOwnerEntityPersister().getRootEntityName().equals(entity.getRootEntityName())
                    && collection.getCollectionType().useLHSPrimaryKey()
                    && access.getRegion() instanceof BaseRegion region
                    && region.isUsable()
                    && access.generateCacheKey(id, collection, entity.getFactory(), tenant) instanceof RegionKey key) {
                region.offerEviction(key.bytes());
            }
        });
        if (entity.getFactory().getCache().getTimestampsCache().getRegion() instanceof TimestampsRegionImpl timestamps
                && timestamps.isUsable()) {
            Arrays.stream(entity.getQuerySpaces()).map(KeyCodec::ofQuerySpace).forEach(timestamps::offerEviction);
        }
    }

    /** Evicts a collection that lists a deleted row. */
    public static void evictCollection(InitializeCollectionEvent event) {
        SharedSessionContractImplementor session = event.getSession();
        PersistentCollection<?> collection = event.getCollection();
        CollectionPersister role =
                session.getFactory().getMappingMetamodel().getCollectionDescriptor(collection.getRole());
        CollectionDataAccess access = role.getCacheAccessStrategy();
        if (access != null
                && access.getRegion() instanceof BaseRegion region
                && access.generateCacheKey(
                                collection.getKey(), role, session.getFactory(), session.getTenantIdentifier())
                        instanceof RegionKey key) {
            region.evictStale(List.of(key.bytes()));
        }
    }
}
