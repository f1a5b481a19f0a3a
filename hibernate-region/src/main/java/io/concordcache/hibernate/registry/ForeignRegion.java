package io.concordcache.hibernate.registry;

import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.hibernate.store.ClearCause;
import io.concordcache.hibernate.store.RegionHandle;
import io.concordcache.hibernate.store.StoreConnection;
import io.concordcache.raft.core.LoadCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Slot;
import java.util.List;

/** A region that this instance locks for others. It reads nothing from it, and leaves its settings alone. Thread-safe. */
final class ForeignRegion implements RegionHandle {
    private final StoreConnection store;
    private final String cacheName;
    private final RegionSettings.Kind kind;
    private volatile long cacheId;
    private volatile boolean isOpen;

    ForeignRegion(StoreConnection store, Target first) {
        this.store = store;
        cacheName = first.cacheName();
        kind = first.isSpace() ? RegionSettings.Kind.TIMESTAMPS : RegionSettings.Kind.ENTITY;
    }

    @Override
    public String getName() {
        return cacheName.substring(CacheDefinition.nameOfRegion("").length());
    }

    @Override
    public String cacheName() {
        return cacheName;
    }

    @Override
    public boolean isTimestamps() {
        return kind == RegionSettings.Kind.TIMESTAMPS;
    }

    @Override
    public boolean isOpen() {
        return isOpen;
    }

    /** Creates a missing cache, or its owner could do so and fill it before a commit that has locked nothing. */
    @Override
    public void reopen() {
        cacheId = RegistryCache.findOrCreate(
                store.store(),
                cacheName,
                () -> store.configure(getName(), getName(), kind)
                        .requestTo(store.store())
                        .definition());
        isOpen = true;
    }

    @Override
    public long cacheId() {
        if (!isOpen) {
            reopen();
        }
        return cacheId;
    }

    @Override
    public Slot slot(Bytes key) {
        return new Slot(cacheId(), key);
    }

    @Override
    public void invalidate(Bytes key) {
        store.execute(this, id -> new LoadCommand.Invalidate(new Slot(id, key)));
    }

    @Override
    public void evictStale(List<Bytes> keys) {
        // only a reader finds stale entries
    }

    @Override
    public void afterClear() {
        // it has no loads
    }

    @Override
    public void recordClear(Bytes prefix, ClearCause cause) {
        // it has no misses to explain
    }

    @Override
    public void recordWaitSince(long beganNanos) {
        // it has no statistics
    }
}
