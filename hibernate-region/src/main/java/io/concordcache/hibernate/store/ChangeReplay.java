package io.concordcache.hibernate.store;

import io.concordcache.raft.core.CacheInfo;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.LockId;
import io.concordcache.raft.core.Slot;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.hibernate.cache.CacheException;

/** Invalidates changes that have already been committed. A repetition only costs misses. */
public final class ChangeReplay {
    /** The lock protects no commit, so it may expire early. A long one would keep entries uncached after a crash. */
    private static final long LOCK_MILLIS = 5_000;

    private ChangeReplay() {}

    /**
     * Locks and unlocks the items, which also rejects the loads and written values of transactions that are already running.
     *
     * @throws StoreException if the store does not acknowledge the lock
     */
    public static void invalidate(StoreConnection store, Iterable<Outbox.Item> items) {
        TreeSet<Slot> slots = new TreeSet<>();
        TreeSet<Slot> spaces = new TreeSet<>();
        TreeSet<Long> caches = new TreeSet<>();
        Map<String, Optional<CacheInfo>> byName = new HashMap<>();
        for (Outbox.Item item : items) {
            CacheInfo cache = byName.computeIfAbsent(
                            item.cacheName(),
                            name -> Optional.ofNullable(store.store().cache(name)))
                    .orElse(null);
            if (cache == null) {
                continue; // nothing is cached there
            }
            if (item.key() == null) {
                caches.add(cache.id());
            } else {
                (item.isSpace() ? spaces : slots).add(new Slot(cache.id(), item.key()));
            }
        }
        slots.removeIf(slot -> caches.contains(slot.cacheId()));
        slots.addAll(spaces);
        if (slots.isEmpty() && caches.isEmpty()) {
            return;
        }
        LockId lock = store.newLockId();
        StoreConnection.LockResult locked =
                store.lock(new Command.SoftLock(lock, LOCK_MILLIS, List.copyOf(slots), List.copyOf(caches)));
        if (locked == StoreConnection.LockResult.TOO_LARGE) {
            slots.forEach(slot -> caches.add(slot.cacheId()));
            spaces.clear(); // a query space without an entry is treated as changed
            locked = store.lock(new Command.SoftLock(lock, LOCK_MILLIS, List.of(), List.copyOf(caches)));
        }
        if (locked != StoreConnection.LockResult.YES) {
            throw new CacheException("a region was destroyed while its changes were being invalidated");
        }
        store.unlock(lock, List.of(), List.copyOf(spaces), Set.of());
    }
}
