package io.concordcache.raft.store;

import io.concordcache.raft.core.Change;

/** Hears of the changes of one cache in log order, each once. */
@FunctionalInterface
public interface ChangeListener {
    void changed(Change change);

    /**
     * Changes were missed before the next one: this node fell so far behind that it took over a whole snapshot, or lost
     * its connection. Whoever keeps copies drops them.
     */
    default void missed() {}

    /**
     * Whether a write of this client returns only when the listener has been told of it; asked once, when it subscribes. For one that
     * only counts, or hears of others, {@code false} spares each write some milliseconds. Members need not ask: they hear of a write
     * as they apply it. A {@link io.concordcache.raft.core.Command.Tick} waits for all listeners.
     */
    default boolean isAwaited() {
        return true;
    }

    /**
     * Whether the listener reads {@link Change#before} and {@link Change#after}; asked once, when it subscribes. If not, both may be
     * null, and a client does not receive every value that is written.
     */
    default boolean needsValues() {
        return true;
    }
}
