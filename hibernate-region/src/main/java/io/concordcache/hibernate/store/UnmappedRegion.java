package io.concordcache.hibernate.store;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Slot;
import java.util.List;
import org.hibernate.cache.CacheException;

/** A region that was found in the store, and that this node only locks as a whole. */
public record UnmappedRegion(String cacheName, long cacheId) implements RegionHandle {
    public static UnmappedRegion of(CacheInfo cache) {
        return new UnmappedRegion(cache.definition().name(), cache.id());
    }

    @Override
    public String getName() {
        return cacheName;
    }

    @Override
    public boolean isTimestamps() {
        return CacheDefinition.isTimestampsRegion(cacheName);
    }

    @Override
    public boolean isOpen() {
        return true;
    }

    @Override
    public void reopen() {
        throw new CacheException("the cache " + cacheName + " was destroyed during this transaction; retry it");
    }

    @Override
    public Slot slot(Bytes key) {
        return new Slot(cacheId, key);
    }

    @Override
    public void invalidate(Bytes key) {
        throw new UnsupportedOperationException("the keys of " + cacheName + " are unknown");
    }

    @Override
    public void evictStale(List<Bytes> keys) {
        throw new UnsupportedOperationException("the keys of " + cacheName + " are unknown");
    }

    @Override
    public void afterClear() {
        // this node loads nothing into it
    }

    @Override
    public void recordClear(Bytes prefix, ClearCause cause) {
        // this node has no misses to explain
    }

    @Override
    public void recordWaitSince(long beganNanos) {
        // nor statistics
    }
}
