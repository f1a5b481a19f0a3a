package io.concordcache.hibernate.compat.jdbc;

import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** Surrounds the calls of one connection. Each method that receives a call must run it, or throw. Is called on the connection's thread. */
public interface ConnectionAdvice {
    /** Returns the advice of a new statement. The SQL is null unless the statement is prepared. */
    StatementAdvice newStatement(@Nullable String sql) throws SQLException;

    /** Surrounds {@code commit} and {@code setAutoCommit(true)}. */
    void commit(DriverCall call) throws SQLException;

    /** Surrounds a call that commits with some drivers. */
    void mayCommit(DriverCall call) throws SQLException;

    /** Surrounds the rollback of a whole transaction. */
    void rollback(DriverCall call) throws SQLException;

    /** Surrounds {@code close}, which commits with some drivers and pools. */
    void close(DriverCall call) throws SQLException;

    /** Follows {@code setTransactionIsolation}. */
    void onIsolationLevel(int level);

    void beforeSetSchema(String schema);

    void beforeSetCatalog(String catalog);

    /** Follows {@code abort}, on any thread. */
    void afterAbort();

    /** Precedes handing out an object of the driver through which the application can write unobserved. */
    void beforeEscape() throws SQLException;
}
