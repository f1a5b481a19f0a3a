package io.concordcache.raft.store.metrics;

/**
 * Receives the latencies of store operations, in nanoseconds. Called on store and application threads, so it must
 * return quickly and must not throw.
 */
public interface StoreObserver {

    /** The result of a write. */
    enum Result {
        OK,
        /** Not applied; may be retried. */
        UNAVAILABLE,
        /** May or may not have been applied. */
        UNKNOWN,
        /** Rejected; a retry would be too. */
        REJECTED
    }

    /** The type of a cache operation. */
    enum Use {
        GET,
        PUT,
        REMOVE
    }

    /** Called when a write submitted by this JVM has completed or failed. */
    void written(long nanos, Result result);

    /**
     * Called when a log entry that this member appended as leader, for any client, was applied or failed.
     *
     * @param commands the number of commands in the entry
     */
    void appended(long nanos, int commands, Result result);

    /** Called when a cache operation in this JVM has succeeded, if the cache has statistics enabled. */
    default void used(String cache, Use use, long nanos) {}
}
