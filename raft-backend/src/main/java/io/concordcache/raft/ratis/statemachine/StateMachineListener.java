package io.concordcache.raft.ratis.statemachine;

import io.concordcache.raft.core.CacheState;
import io.concordcache.raft.core.value.Applied;

/** Receives the state machine's events, on the apply thread or a Ratis thread. Must not block. */
public interface StateMachineListener {
    default void applied(Applied applied, CacheState state, long index) {}

    /** Called when the applied index advances, including for Ratis' own entries. */
    default void advanced() {}

    /** Called when the stable index of a cluster member advances, before the writes up to it are acknowledged. */
    default void stable(long index) {}

    /** Called when this member is the leader and has applied all entries of earlier terms. */
    default void leading() {}

    default void notLeading() {}

    /** Called when the leader changes or becomes unknown. */
    default void leaderChanged() {}

    /** Called before one of Raft's own entries counts as applied. */
    default void raftEntry(CacheState state, long index) {}

    /** Called before the leader's snapshot is loaded, which may need all of the memory for data. */
    default void installing() {}

    /** Called when a snapshot was loaded, before its index counts as applied. May block for some seconds. */
    default void loaded(CacheState state, long index) {}

    /** Called after the leader's snapshot replaced the state. The changes in between are not reported. */
    default void replaced(CacheState state) {}

    /** Called if the leader's snapshot cannot be loaded. This replica has no state until it restarts. */
    default void installFailed(Throwable cause) {}

    /** Called when the log accepts no more entries. The applied state remains valid. */
    default void logFailed(Throwable cause) {}

    /** Called if an entry cannot be applied, which makes this replica unusable. */
    default void applyFailed(String what, Throwable cause) {}

    /**
     * Called if the leader's log conflicts with entries that this member has applied. It needs a new copy of the
     * data.
     */
    default void diverged(String why) {}
}
