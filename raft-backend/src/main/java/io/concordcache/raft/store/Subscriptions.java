package io.concordcache.raft.store;

import io.concordcache.raft.core.Change;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Registry of a store's change listeners, by cache id. Thread-safe; changes are published by one thread.
 *
 * @deprecated Internal to Concord; not for use by applications.
 */
@Deprecated(since = "0.3.0")
public final class Subscriptions {
    /** Compared by identity, to distinguish two subscriptions of one listener. */
    private static final class Listener {
        private final ChangeListener delegate;

        Listener(ChangeListener delegate) {
            this.delegate = delegate;
        }
    }

    private final Map<Long, List<Listener>> listeners = new ConcurrentHashMap<>();

    /** Adds a listener for the changes of one cache. */
    public CacheStore.Subscription add(long cacheId, ChangeListener delegate) {
        Listener listener = new Listener(delegate);
        listeners.compute(cacheId, (id, known) -> {
            List<Listener> of = known == null ? new CopyOnWriteArrayList<>() : known;
            of.add(listener);
            return of;
        });
        return () -> listeners.computeIfPresent(cacheId, (id, of) -> {
            of.remove(listener);
            return of.isEmpty() ? null : of;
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
            for (Listener listener : listeners.getOrDefault(change.cacheId(), List.of())) {
                listener.delegate.changed(change);
            }
        }
    }

    /** Notifies all listeners that they missed changes. */
    public void publishMissed() {
        listeners.values().forEach(of -> of.forEach(listener -> listener.delegate.missed()));
    }
}
