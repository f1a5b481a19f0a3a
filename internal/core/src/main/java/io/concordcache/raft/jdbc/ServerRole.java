package io.concordcache.raft.jdbc;

/** What is known of the server behind a connection. */
public enum ServerRole {
    PRIMARY,
    REPLICA,

    /** The server could not be asked, so its rows must be treated like those of a replica. */
    UNKNOWN
}
