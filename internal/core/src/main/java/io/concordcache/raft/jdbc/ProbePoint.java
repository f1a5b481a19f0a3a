package io.concordcache.raft.jdbc;

/** What a caller knows about the application's use of a connection. It decides which statements would go unnoticed. */
public enum ProbePoint {
    /** A transaction has just begun: no result is open, but the application may yet change its isolation level. */
    AFTER_BEGIN,

    /** The application's own query, commit or rollback follows at once, and does to results and snapshots what a probe would. */
    BEFORE_STATEMENT,

    /** Nothing is known, so the driver must tell that no result is open. */
    ANY_TIME
}
