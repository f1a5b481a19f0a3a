package io.concordcache.jcache;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Internal to Concord: what else to clear when the application clears a cache of one manager. Thread-safe. */
public final class ClearListeners {
    private final Map<String, List<Runnable>> byCache = new ConcurrentHashMap<>();

    ClearListeners() {}

    /** Runs the listener in each {@code clear()} and {@code removeAll()}, which fail if it throws. Returns what removes it. */
    public Runnable add(String cacheName, Runnable listener) {
        List<Runnable> listeners = byCache.computeIfAbsent(cacheName, name -> new CopyOnWriteArrayList<>());
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    void cleared(String cacheName) {
        byCache.getOrDefault(cacheName, List.of()).forEach(Runnable::run);
    }
}
