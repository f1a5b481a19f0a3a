package io.concordcache.raft.store;

import io.concordcache.raft.core.value.Change;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Registry of a store's change listeners, by cache id. Thread-safe; changes are published by one thread.
 */
public final class Subscriptions {
    /** Compared by identity, to distinguish two subscriptions of one listener. */
    private static final class Listener {
        private final ChangeListener delegate;
        private final Set<Change.Kind> kinds;

        Listener(ChangeListener delegate) {
            this.delegate = delegate;
            this.kinds = Set.copyOf(delegate.kinds());
        }
    }

    /** The listeners of one cache, indexed so that a change costs nothing for those that do not need it. Never modified. */
    private record CacheListeners(List<Listener> all, Map<Change.Kind, List<Listener>> byKind) {
        static final CacheListeners NONE = of(List.of());

        static CacheListeners of(List<Listener> all) {
            Map<Change.Kind, List<Listener>> byKind = new EnumMap<>(Change.Kind.class);
            for (Listener listener : all) {
                listener.kinds.forEach(kind -> byKind.computeIfAbsent(kind, absent -> new ArrayList<>())
                        .add(listener));
            }
            return new CacheListeners(all, byKind);
        }
    }

    private final Map<Long, CacheListeners> listeners = new ConcurrentHashMap<>();

    /** Returns whether a listener follows the entries of its cache, so that members keep a history for it. */
    public static boolean needsHistory(ChangeListener listener) {
        Set<Change.Kind> kinds = listener.kinds();
        return kinds.contains(Change.Kind.CREATED)
                || kinds.contains(Change.Kind.UPDATED)
                || kinds.contains(Change.Kind.REMOVED)
                || kinds.contains(Change.Kind.EXPIRED)
                || (kinds.contains(Change.Kind.EVICTED) && listener.needsEvictedKeys());
    }

    public boolean isEmpty() {
        return listeners.isEmpty();
    }

    /** Returns the ids of the caches that have listeners now. */
    public Set<Long> cacheIds() {
        return Set.copyOf(listeners.keySet());
    }

    /** Adds a listener for the changes of one cache. */
    public CacheStore.Subscription add(long cacheId, ChangeListener delegate) {
        Listener listener = new Listener(delegate);
        update(cacheId, all -> all.add(listener));
        return () -> update(cacheId, all -> all.remove(listener));
    }

    private void update(long cacheId, Consumer<List<Listener>> edit) {
        listeners.compute(cacheId, (id, known) -> {
            List<Listener> all = new ArrayList<>(known == null ? List.of() : known.all);
            edit.accept(all);
            return all.isEmpty() ? null : CacheListeners.of(all);
        });
    }

    /** Delivers each change to the listeners of its cache, in order. */
    public void publish(List<Change> changes) {
        if (listeners.isEmpty()) {
            return;
        }
        for (Change change : changes) {
            if (change.kind() == Change.Kind.ATTACHED || change.kind() == Change.Kind.DETACHED) {
                continue;
            }
            CacheListeners of = listeners.getOrDefault(change.cacheId(), CacheListeners.NONE);
            for (Listener listener : of.byKind.getOrDefault(change.kind(), List.of())) {
                listener.delegate.changed(change);
            }
        }
    }

    /** Notifies the listeners of one cache that they missed changes. */
    public void publishMissed(long cacheId) {
        listeners.getOrDefault(cacheId, CacheListeners.NONE).all.forEach(listener -> listener.delegate.missed());
    }

    /** Notifies all listeners that they missed changes. */
    public void publishMissed() {
        listeners.values().forEach(of -> of.all.forEach(listener -> listener.delegate.missed()));
    }
}
