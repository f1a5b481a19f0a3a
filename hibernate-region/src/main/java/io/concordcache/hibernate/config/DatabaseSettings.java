package io.concordcache.hibernate.config;

import java.time.Duration;

/**
 * How the cache treats sessions that may not see the latest committed rows.
 *
 * @param isolation whether hits and loads depend on the transaction's isolation level
 * @param replicaLag how far a read replica can be behind. If too short, stale rows are cached. If too long, a changed row is read from the
 *     replica for that long. 0 to 1 d, default 1 m
 * @param rowLevelSecurity whether a table with row-level security is read from the database, unless there is a tenant resolver
 */
public record DatabaseSettings(Handling isolation, Duration replicaLag, Handling rowLevelSecurity) {
    /** The values of {@code isolation} and {@code row-level-security}. */
    public enum Handling {
        RESPECT,
        IGNORE
    }
}
