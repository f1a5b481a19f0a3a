package io.concordcache.raft.ratis.statemachine;

import io.concordcache.raft.core.CacheState;
import io.concordcache.raft.core.LogEntry;

/** Observes the entries that enter this member's log, even after the {@link StateMachineListener} is detached. */
public interface LogObserver {
    /** Called when the log has been opened. */
    default void opened(long lastIndex) {}

    /** Called before this entry is appended. Must not block. */
    default void appending(long index, LogEntry entry, CacheState state) {}

    /** Called when this member's state, and so anything read from it, turns out to be wrong. Must not block. */
    default void diverged() {}
}
