package io.concordcache.hibernate.transaction;

import java.sql.Connection;
import org.hibernate.dialect.Dialect;
import org.hibernate.dialect.MySQLDialect;
import org.hibernate.dialect.PostgreSQLDialect;

/** What the cache may do in a transaction, by what the database would answer (ADR 49). */
enum IsolationRule {
    /** The database shows other transactions' uncommitted changes. The cache neither has them nor may store them. */
    DIRTY_READS,
    /** Each statement sees the latest commits, as a hit does. */
    LATEST_COMMIT,
    /** No hit is newer than the transaction. */
    SNAPSHOT,
    /** The same, and there is none before a query has fixed the snapshot. */
    STRICT_SNAPSHOT,
    /** The database must see each read, to detect or prevent conflicts. */
    SERIALIZABLE;

    /** @param level a constant of {@link Connection}, or a driver's own for snapshot isolation */
    static IsolationRule of(int level, Dialect dialect) {
        return switch (level) {
            case Connection.TRANSACTION_READ_UNCOMMITTED ->
                dialect instanceof PostgreSQLDialect ? LATEST_COMMIT : DIRTY_READS;
            case Connection.TRANSACTION_NONE, Connection.TRANSACTION_READ_COMMITTED -> LATEST_COMMIT;
            case Connection.TRANSACTION_SERIALIZABLE -> SERIALIZABLE;
            default -> dialect instanceof MySQLDialect ? SNAPSHOT : STRICT_SNAPSHOT;
        };
    }

    boolean hasSnapshot() {
        return this != DIRTY_READS && this != LATEST_COMMIT;
    }
}
