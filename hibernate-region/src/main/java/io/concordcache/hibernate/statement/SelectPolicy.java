package io.concordcache.hibernate.statement;

import io.concordcache.hibernate.compat.ConnectionObserver;
import io.concordcache.hibernate.compat.GeneratedSelect;
import io.concordcache.hibernate.database.DatabaseProbe;
import io.concordcache.hibernate.database.MvccDatabase;
import io.concordcache.hibernate.transaction.SessionConnection;
import io.concordcache.hibernate.transaction.TransactionSync;
import io.concordcache.raft.jdbc.StreamingState;
import java.util.Objects;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.spi.EventSource;
import org.hibernate.sql.exec.spi.JdbcOperationQuery;
import org.jspecify.annotations.Nullable;

/** Decides whether Concord may run a select on the application's connection (ADR 48). */
final class SelectPolicy {
    private SelectPolicy() {}

    /** Returns whether a select now takes no lock, fixes no snapshot earlier than without a cache, and disturbs no open result. */
    static boolean isInvisible(DatabaseProbe database, SharedSessionContractImplementor session) {
        MvccDatabase mvcc = database.mvcc();
        if (mvcc == null || (mvcc == MvccDatabase.MYSQL && mayBatchWhileStreaming(session))) {
            return false;
        }
        return switch (TransactionSync.of(session).view().effectOfSelect()) {
            case NONE -> true;
            case USES_SNAPSHOT -> mvcc.hasOneSnapshot();
            case FIXES_SNAPSHOT, LOCKS -> false;
        };
    }

    /** Any other write reaches the database within the application's call, and so ends a stream itself. */
    private static boolean mayBatchWhileStreaming(SharedSessionContractImplementor session) {
        return !(session instanceof EventSource)
                && Objects.requireNonNullElse(session.getConfiguredJdbcBatchSize(), 1) > 1
                && StreamingState.of(ConnectionObserver.connectionOf(session)) != StreamingState.IDLE;
    }

    /**
     * Returns whether the catalog may be read just before a statement. That locks no table's rows, but fixes the snapshot. On PostgreSQL any
     * DML does so too; on MySQL only a plain select.
     *
     * @param next null for the write of an entity or collection
     */
    static boolean allowsCatalog(
            DatabaseProbe database, SharedSessionContractImplementor session, @Nullable JdbcOperationQuery next) {
        if (database.mvcc() == MvccDatabase.MYSQL) {
            return (next != null && GeneratedSelect.isPlain(next)) || (isDml(next) && isInvisible(database, session));
        }
        return database.mvcc() != MvccDatabase.POSTGRESQL || isDml(next);
    }

    private static boolean isDml(@Nullable JdbcOperationQuery statement) {
        return statement == null || SessionConnection.isDml(statement.getSqlString());
    }
}
