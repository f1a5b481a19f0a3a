package io.concordcache.hibernate.transaction;

import java.sql.Connection;
import org.hibernate.dialect.Dialect;
import org.hibernate.dialect.H2Dialect;
import org.hibernate.dialect.MySQLDialect;
import org.hibernate.dialect.PostgreSQLDialect;

/** What the cache may do in a transaction, by what the database would answer (ADR 49). */
enum IsolationRule {
    /** The database shows other transactions' uncommitted changes. The cache neither has them nor may store them. */
    DIRTY_READS,
    /** Each statement sees the latest commits, as a hit does. */
    LATEST_COMMIT,
    /** No hit is newer than the transaction, and there is none before a query has fixed the snapshot. */
    SNAPSHOT,
    /** The database must see each read, to detect conflicts, to lock its rows, or to fix the snapshot of its table. */
    SERIALIZABLE;

    /** @param level a constant of {@link Connection}, or a driver's own for snapshot isolation */
    static IsolationRule of(int level, Dialect dialect) {
        return switch (level) {
            case Connection.TRANSACTION_READ_UNCOMMITTED ->
                dialect instanceof PostgreSQLDialect ? LATEST_COMMIT : DIRTY_READS;
            case Connection.TRANSACTION_NONE, Connection.TRANSACTION_READ_COMMITTED -> LATEST_COMMIT;
            case Connection.TRANSACTION_REPEATABLE_READ ->
                dialect instanceof PostgreSQLDialect || dialect instanceof MySQLDialect ? SNAPSHOT : SERIALIZABLE;
            case Connection.TRANSACTION_SERIALIZABLE -> SERIALIZABLE;
            default -> SNAPSHOT;
        };
    }

    /** Returns false if only a query that reads a table without locking it fixes the snapshot. */
    static boolean anyQueryFixesSnapshot(Dialect dialect) {
        return dialect instanceof PostgreSQLDialect || dialect instanceof H2Dialect;
    }

    /** Returns whether this rule forbids some hit or load that the other allows. */
    boolean isStricterThan(IsolationRule other) {
        return other != DIRTY_READS && (this == DIRTY_READS || compareTo(other) > 0);
    }

    boolean hasSnapshot() {
        return this != DIRTY_READS && this != LATEST_COMMIT;
    }
}
