package io.concordcache.hibernate.store;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.LockId;
import io.concordcache.raft.core.value.Slot;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.hibernate.cache.CacheException;

/** Invalidates changes that have already been committed. A repetition only costs misses. */
public final class ChangeReplay {
    private ChangeReplay() {}

    /**
     * Locks and unlocks the items, which also rejects the loads and written values of transactions that are already running.
     *
     * @throws StoreException if the store does not acknowledge the lock
     */
    public static void invalidate(StoreConnection store, Collection<Outbox.Item> items, ClearCause cause) {
        LockClient.LockResult result = lockAndUnlock(store, items, cause);
        if (result == LockClient.LockResult.TOO_LARGE) {
            // A query space without an entry is treated as changed.
            result = lockAndUnlock(
                    store,
                    items.stream()
                            .map(item -> new Outbox.Item(item.cacheName(), null, false, item.role()))
                            .toList(),
                    ClearCause.TOO_MANY_ROWS);
        }
        if (result != LockClient.LockResult.YES) {
            throw new CacheException("a region was destroyed while its changes were being invalidated");
        }
    }

    private static LockClient.LockResult lockAndUnlock(
            StoreConnection store, Collection<Outbox.Item> items, ClearCause cause) {
        LockBuilder builder = new LockBuilder();
        Set<Slot> spaces = new TreeSet<>();
        Set<RoleHandle> cleared = new HashSet<>();
        Map<String, Optional<CacheInfo>> byName = new HashMap<>();
        for (Outbox.Item item : items) {
            CacheInfo cache = byName.computeIfAbsent(
                            item.cacheName(),
                            name -> Optional.ofNullable(store.store().cache(name)))
                    .orElse(null);
            if (cache == null) {
                continue; // nothing is cached there
            }
            Bytes key = item.key();
            RoleHandle role = item.role();
            if (key != null) {
                builder.addKey(new Slot(cache.id(), key));
                if (item.isSpace()) {
                    spaces.add(new Slot(cache.id(), key));
                }
            } else if (role == null) {
                builder.addCache(cache.id());
            } else if (cleared.add(role)) {
                builder.addRole(cache.id(), role, RoleLock.ALL);
            }
        }
        if (builder.isEmpty()) {
            return LockClient.LockResult.YES;
        }
        LockId id = store.newLockId();
        LockClient.LockResult result =
                store.locks().lock(builder.build(id, RoleClearer.LOCK_MILLIS, List.of()), new BitSet(), () -> false);
        if (result == LockClient.LockResult.YES) {
            cleared.forEach(role -> store.clearer().count(role, cause));
            store.locks().unlockAndWait(new LockClient.Unlock(id, List.of(), Map.of(), List.copyOf(spaces), Set.of()));
        }
        return result;
    }
}
