package io.concordcache.raft.node;

import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.CacheStore;

/** Starts members, and cleans up after their libraries. The module raft-backend provides it to {@link java.util.ServiceLoader}. */
public interface MemberFactory {
    /** As {@link NodeRegistry#openPrivateStore}. */
    CacheStore start(MemberSettings settings);
    /** Removes what the libraries have attached to the calling thread. */
    default void releaseThreadLocals() {}
    /** Stops the libraries' static timers. No store may be open. */
    default void stopTimers() {}

    default boolean isTimer(Thread thread) {
        return false;
    }
}
