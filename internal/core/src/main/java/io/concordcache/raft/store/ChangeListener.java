package io.concordcache.raft.store;

import io.concordcache.raft.core.value.Change;
import java.util.EnumSet;
import java.util.Set;

/** Receives the changes of one cache in log order, each once. */
@FunctionalInterface
public interface ChangeListener {
    void changed(Change change);

    /**
     * Called when changes may have been missed, because no member has their history or the store was rolled back. A listener that
     * caches entries must invalidate them.
     */
    default void missed() {}

    /**
     * Returns whether a write by this client waits until the listener has received it; queried once, on subscription. A
     * listener that only counts, or only cares about other writers, can return {@code false} to save each write some
     * milliseconds. Members ignore this: they notify listeners before they acknowledge a write. A
     * {@link io.concordcache.raft.core.ControlCommand.Tick} waits for all listeners.
     */
    default boolean isAwaited() {
        return true;
    }

    /**
     * Returns whether the listener reads {@link Change#before} and {@link Change#after}; queried once, on subscription.
     * If not, both may be null, and a client does not have to receive every written value.
     */
    default boolean needsValues() {
        return true;
    }

    /**
     * Returns whether the listener does more with evictions than count them; queried once, on subscription. If not, they
     * may have an empty key and arrive a second late, after later changes and ticks.
     */
    default boolean needsEvictedKeys() {
        return true;
    }

    /**
     * Returns the kinds of change that the listener needs, by default all; queried once, on subscription. Other changes
     * cost a client no message, but the listener must tolerate them.
     */
    default Set<Change.Kind> kinds() {
        return EnumSet.allOf(Change.Kind.class);
    }

    /** Returns whether the listener's own queue is nearly full but draining, so that a client should request no more changes yet. Called from any thread. */
    default boolean isBacklogged() {
        return false;
    }

    /** Returns whether writes wait for an {@linkplain #isAwaited awaited} listener even while it {@link #isBacklogged}. Called from any thread. */
    default boolean isSynchronous() {
        return true;
    }
}
