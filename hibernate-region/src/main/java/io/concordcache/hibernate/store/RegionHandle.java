package io.concordcache.hibernate.store;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Slot;
import io.concordcache.raft.store.StoreException;
import java.util.List;
import org.hibernate.cache.CacheException;

/** The operations on a region that the store connection and transactions need. Compared by identity. */
public interface RegionHandle {
    /** Returns the region's name in Hibernate. */
    String getName();

    /** Returns the name of the region's cache in the store. */
    String cacheName();

    /** Returns whether this is the region of query space timestamps. */
    boolean isTimestamps();

    /**
     * Returns whether the region is open; once true, stays true. Until then, {@link #cacheId} and {@link #slot} open the region and
     * may throw a {@link StoreException}.
     */
    boolean isOpen();

    /**
     * Opens the cache that currently has the region's name, creating it if needed.
     *
     * @throws StoreException if the store is unavailable or rejects the request
     * @throws CacheException if the region is missing and must not be created
     */
    void reopen();

    long cacheId();

    Slot slot(Bytes key);

    /** Removes an entry on all nodes. Loads of it by transactions that are already running are rejected. */
    void invalidate(Bytes key);

    /** Evicts distinct entries that the database has contradicted, and waits a bounded time. Does nothing in an outage. */
    void evictStale(List<Bytes> keys);

    /** Lets this node cache loads again at once, after it has cleared the region or a role in it. */
    void afterClear();

    /** Records that this node has cleared the roles with a key prefix, to explain their next misses. */
    void recordClear(Bytes prefix, ClearCause cause);

    /** Records a write of this node for the {@link MissLog}, before it is locked. */
    default void recordWrite(Bytes key, TracedWrite write) {}

    /** The same for all keys of the roles with a prefix, or for unknown ones among them. */
    default void recordRoleWrite(Bytes prefix, boolean isAll, TracedWrite write) {}

    /** Counts a wait for the store that began at this {@link System#nanoTime} and ends now. */
    void recordWaitSince(long beganNanos);

    /** Returns the query spaces in whose place writers lock the keys of a role. Only guards have any. */
    default List<Bytes> spacesGuardedBy(String role) {
        return List.of();
    }

    /** Returns whether Hibernate may hand parts of the key's value to the application without copying them. */
    default boolean mayExposeState(Bytes key) {
        return true;
    }
}
