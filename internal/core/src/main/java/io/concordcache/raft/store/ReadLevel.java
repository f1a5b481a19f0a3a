package io.concordcache.raft.store;

/** The consistency level of a read. */
public enum ReadLevel {
    /** The read sees every write that completed before it started (Herlihy and Wing, 1990). */
    LINEARIZABLE,
    /** Read-your-writes and monotonic reads. */
    SESSION,
    /** Reads the local replica, which may be stale. */
    EVENTUAL
}
