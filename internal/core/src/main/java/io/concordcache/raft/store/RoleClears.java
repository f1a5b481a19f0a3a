package io.concordcache.raft.store;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * Counts how often this JVM's session factories have cleared an entity or collection role in one store. Thread-safe.
 * Internal to Concord.
 */
public final class RoleClears {
    /** Identifies one count. */
    public record Key(String cacheName, String role, String cause) {}

    private final Map<Key, Long> counts = new ConcurrentHashMap<>();
    private final List<Consumer<Key>> listeners = new CopyOnWriteArrayList<>();
    private final StoreInstruments owner;

    RoleClears(StoreInstruments owner) {
        this.owner = owner;
    }

    /** See {@link StoreInstruments#of}. */
    StoreInstruments owner() {
        return owner;
    }

    /** Returns the counts of a store. */
    public static RoleClears of(CacheStore store) {
        return store.roleClears();
    }

    /** Counts one clear. Each distinct key is kept for the life of the store. */
    public void record(String cacheName, String role, String cause) {
        Key key = new Key(cacheName, role, cause);
        if (counts.merge(key, 1L, Long::sum) == 1) {
            listeners.forEach(listener -> listener.accept(key));
        }
    }

    /** Returns a copy of all counts. */
    public Map<Key, Long> counts() {
        return Map.copyOf(counts);
    }

    /** Returns one count; 0 for an unknown key. */
    public long count(Key key) {
        return counts.getOrDefault(key, 0L);
    }

    /** Reports each present and future key at least once. The listener is called from any thread and must not block. */
    public CacheStore.Subscription watch(Consumer<Key> listener) {
        listeners.add(listener);
        counts.keySet().forEach(listener);
        return () -> listeners.remove(listener);
    }
}
