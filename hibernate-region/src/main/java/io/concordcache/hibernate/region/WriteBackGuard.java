package io.concordcache.hibernate.region;

import io.concordcache.hibernate.codec.RegionKey;
import io.concordcache.hibernate.mapping.Role;
import io.concordcache.hibernate.store.RegionHandle;
import java.util.List;
import org.hibernate.engine.spi.SharedSessionContractImplementor;

/** Follows the hits of entities and collections, so that no session writes a stale one back. Is called on the session's thread. */
public interface WriteBackGuard {
    /** Returns false if the session could write a hit of an entity or a collection back unchecked. */
    boolean allowsHit(SharedSessionContractImplementor session, Role role);

    /** The same for the cached result of the session's current query. */
    boolean allowsResult(SharedSessionContractImplementor session, Object result);

    /** Receives a hit. */
    void onHit(SharedSessionContractImplementor session, RegionKey key, Object value);

    /** Follows a load from the database, which replaces any earlier hit. */
    void onLoad(SharedSessionContractImplementor session, RegionKey key);

    /**
     * Precedes the lock that Hibernate takes for a write, a refresh or a pessimistic lock. May run a select.
     *
     * @throws org.hibernate.StaleObjectStateException if a stale hit is about to be written
     */
    void beforeLock(SharedSessionContractImplementor session, RegionKey key);

    /** Makes the hits so far stale if they differ from their rows, even after their entries have gone. Any thread may call it. Does not block. */
    void distrustEarlierHits();

    /** The same on all nodes, until the regions are cleared again. Waits for the store. */
    void distrustEarlierHitsOfOthers(List<? extends RegionHandle> regions);
}
