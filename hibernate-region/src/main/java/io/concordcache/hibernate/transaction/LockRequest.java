package io.concordcache.hibernate.transaction;

import io.concordcache.hibernate.store.Outbox;
import io.concordcache.hibernate.store.RegionHandle;
import io.concordcache.hibernate.store.StoreConnection;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.LockId;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.hibernate.cache.CacheException;

/** The keys and whole regions to lock with one command. */
record LockRequest(List<LockTarget> keys, Set<RegionHandle> wholeRegions) {
    /** Returns all regions that are involved. */
    Set<RegionHandle> regions() {
        Set<RegionHandle> regions = new LinkedHashSet<>(wholeRegions);
        keys.forEach(target -> regions.add(target.region()));
        return regions;
    }

    /**
     * Acquires the locks, and returns the regions that were locked as a whole.
     *
     * @throws CacheException if the transaction must be rolled back
     * @throws StoreException if the store does not acknowledge the lock
     */
    Set<RegionHandle> acquire(StoreConnection store, LockId id, long timeoutMillis) {
        if (tryLock(store, id, timeoutMillis)) {
            return Set.copyOf(wholeRegions);
        }
        LockRequest coarse = withRegionsForKeys();
        if (coarse.tryLock(store, id, timeoutMillis)) {
            return coarse.wholeRegions;
        }
        throw new CacheException("this transaction's changes are too large for one soft lock, in the regions "
                + regions().stream().map(RegionHandle::getName).toList());
    }

    /** Returns false if the keys are too large or too many. */
    private boolean tryLock(StoreConnection store, LockId id, long timeoutMillis) {
        StoreConnection.LockResult locked = store.lock(command(id, timeoutMillis));
        if (locked == StoreConnection.LockResult.NO_REGION) {
            regions().forEach(RegionHandle::reopen);
            locked = store.lock(command(id, timeoutMillis));
        }
        return switch (locked) {
            case YES -> true;
            case TOO_LARGE -> false;
            case NO_REGION ->
                throw new CacheException(
                        "a region was destroyed while this transaction was writing to it; retry the transaction");
        };
    }

    /** Query spaces are few, and keep their own locks. */
    private LockRequest withRegionsForKeys() {
        Set<RegionHandle> all = regions();
        all.removeIf(RegionHandle::isTimestamps);
        return new LockRequest(
                keys.stream().filter(target -> target.region().isTimestamps()).toList(), all);
    }

    private Command.SoftLock command(LockId id, long timeoutMillis) {
        return new Command.SoftLock(
                id,
                timeoutMillis,
                keys.stream().map(target -> target.region().slot(target.key())).toList(),
                wholeRegions.stream().map(RegionHandle::cacheId).toList());
    }

    List<Outbox.Item> toOutboxItems() {
        List<Outbox.Item> items = new ArrayList<>();
        keys.forEach(target -> items.add(new Outbox.Item(
                target.region().cacheName(), target.key(), target.region().isTimestamps())));
        wholeRegions.forEach(region -> items.add(new Outbox.Item(region.cacheName(), null, false)));
        return items;
    }
}
