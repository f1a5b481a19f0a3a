package io.concordcache.hibernate.transaction;

/** When a session's locks are acquired and released. */
enum LockTiming {
    /** No transaction is known. Each lock is acquired at once, and released after its change. */
    PER_CHANGE,
    /**
     * The session is stateless or shares another's transaction, so Hibernate does not announce the commit. Locks wait for the
     * {@link CommitBarrier} if that is open, and a registered synchronization releases them.
     */
    SYNCHRONIZED,
    /** The session owns its transaction. Locks matter only from the commit on, so one command acquires them all then. */
    DEFERRED,
    /** That command has been sent. A later change is locked at once. */
    COMMITTING;

    /** Returns whether the session owns a transaction, so that Hibernate reports its completion. */
    boolean ownsTransaction() {
        return this == DEFERRED || this == COMMITTING;
    }
}
