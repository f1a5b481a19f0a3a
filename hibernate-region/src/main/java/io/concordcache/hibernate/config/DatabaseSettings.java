package io.concordcache.hibernate.config;

import java.time.Duration;

/**
 * How the cache treats connections that may show other rows than Hibernate has committed.
 *
 * @param isolation whether hits and loads depend on the transaction's isolation level
 * @param replicaLag how far a read replica can be behind. If too short, stale rows are cached. If too long, a changed row is read from the
 *     replica for that long. 0 to 1 d, default 1 m
 * @param rowLevelSecurity whether a table with row-level security is read from the database, unless there is a tenant resolver
 * @param hiddenTriggers whether triggers that the database hides, and functions of which it shows only the names, are taken to write anything
 */
public record DatabaseSettings(
        Handling isolation, Duration replicaLag, Handling rowLevelSecurity, Handling hiddenTriggers) {
    /** The values of {@code isolation}, {@code hidden-triggers} and {@code row-level-security}. */
    public enum Handling {
        RESPECT,
        IGNORE
    }
}
