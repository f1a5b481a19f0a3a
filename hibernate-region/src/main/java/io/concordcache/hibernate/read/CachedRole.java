package io.concordcache.hibernate.read;

import io.concordcache.hibernate.codec.RegionKey;
import io.concordcache.hibernate.region.BaseRegion;
import io.concordcache.hibernate.region.RoleCounters;
import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.store.metrics.MissReason;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/** The cached data of one entity hierarchy, collection or natural id. */
public interface CachedRole {
    BaseRegion region();

    RoleCounters counters();

    RoleHandle handle();

    /** Returns whether the session may read the key from the cache now. The entity type is null for other data. */
    default boolean isReadable(SharedSessionContractImplementor session, Bytes key, @Nullable EntityPersister entity) {
        return bypassReason(session, key, entity) == null;
    }

    /** Returns why the key is not {@linkplain #isReadable readable}, or null if it is. */
    @Nullable
    MissReason bypassReason(SharedSessionContractImplementor session, Bytes key, @Nullable EntityPersister entity);

    /**
     * Returns the value of a readable key by a linearizable read, or null if it is absent or too new for the session's transaction.
     *
     * @param isLocal the result of {@link BaseRegion#prepareRead}
     */
    default @Nullable Object read(SharedSessionContractImplementor session, Bytes key, boolean isLocal) {
        Object found = lookUp(session, key, isLocal);
        return found instanceof MissReason ? null : found;
    }

    /** As {@link #read}, but also returns null unless this node has the value. */
    default @Nullable Object readIfPresent(SharedSessionContractImplementor session, Bytes key) {
        return region().reader().containsLocally(key, tag()) ? read(session, key, region().prepareRead(key)) : null;
    }

    /** As {@link #read}, but returns the {@link MissReason} instead of null. */
    Object lookUp(SharedSessionContractImplementor session, Bytes key, boolean isLocal);

    /** Returns the tag of the values. A key must have been {@linkplain #isReadable readable}. */
    long tag();

    ReferenceLayout references();

    /** Returns true if a hit must be answered as a miss, to be compared with the database. */
    boolean sample(SharedSessionContractImplementor session, RegionKey key);
}
