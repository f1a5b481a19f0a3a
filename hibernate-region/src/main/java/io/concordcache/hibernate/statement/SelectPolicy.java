package io.concordcache.hibernate.statement;

import io.concordcache.hibernate.compat.connection.ConnectionObserver;
import io.concordcache.hibernate.compat.query.GeneratedSelect;
import io.concordcache.hibernate.database.DatabaseProbe;
import io.concordcache.hibernate.database.MvccDatabase;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.mapping.SqlSources;
import io.concordcache.hibernate.sql.SqlTokens;
import io.concordcache.hibernate.transaction.SessionConnection;
import io.concordcache.hibernate.transaction.TransactionSync;
import io.concordcache.raft.jdbc.StreamingState;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.spi.EventSource;
import org.hibernate.proxy.HibernateProxy;
import org.hibernate.sql.exec.spi.ExecutionContext;
import org.hibernate.sql.exec.spi.JdbcOperationQuery;
import org.jspecify.annotations.Nullable;

/** Decides whether Concord may run a select on the application's connection (ADR 48). */
final class SelectPolicy {
    private static final List<String> LOCKING = List.of("update", "share", "insert", "replace", "delete", "call");
    private static final List<String> MAY_ADD_ROW = List.of("select", "having");

    private SelectPolicy() {}

    /**
     * Returns whether a statement is certain to have read a table without locking it. MySQL answers a query with an impossible condition without
     * a snapshot, so only a loader or a result with an entity is proof.
     */
    static boolean isPlainRead(JdbcOperationQuery statement, ExecutionContext execution, @Nullable Object result) {
        Object row = result instanceof List<?> rows && !rows.isEmpty() ? rows.get(0) : result;
        return (GeneratedSelect.isLoader(statement, execution) || hasEntity(row, execution.getSession()))
                && requestsNoLock(statement, execution.getSession());
    }

    /** As {@link #isPlainRead}, but also accepts a row of plain columns. An aggregate or a subquery gives a row even under an impossible condition. */
    static boolean fixesSnapshot(JdbcOperationQuery statement, ExecutionContext execution, @Nullable Object result) {
        Set<String> tables = statement.getAffectedTableNames();
        return isPlainRead(statement, execution, result)
                || (tables != null
                        && !tables.isEmpty()
                        && result instanceof List<?> rows
                        && !rows.isEmpty()
                        && BulkStatement.textOf(statement, execution.getSession())
                                .must(SelectPolicy::hasPlainColumns)
                        && requestsNoLock(statement, execution.getSession()));
    }

    /** Returns false if the select names a table without transactions, because its result then does not prove that it has read another. */
    static boolean readsInSnapshot(
            DatabaseProbe database, JdbcOperationQuery select, SharedSessionContractImplementor session) {
        Set<String> others = database.withoutSnapshot();
        return others.isEmpty()
                || !BulkStatement.textOf(select, session)
                        .may(tokens -> SqlSources.relations(tokens).stream()
                                .anyMatch(name -> others.contains(SqlNames.normalize(name.joined()))));
    }

    static boolean hasPlainColumns(SqlTokens query) {
        int from = 0;
        while (from < query.size() && !query.is(from, "from") && !query.is(from, '(')) {
            from++;
        }
        return query.is(0, "select")
                && query.is(from, "from")
                && !query.slice(from, query.size()).containsAny(MAY_ADD_ROW);
    }

    private static boolean hasEntity(@Nullable Object row, SharedSessionContractImplementor session) {
        if (row instanceof Object[] columns) {
            return Stream.of(columns).anyMatch(each -> hasEntity(each, session));
        }
        return row instanceof HibernateProxy
                || (row != null && session.getFactory().getMappingMetamodel().isEntityClass(row.getClass()));
    }

    /** Returns whether Hibernate has generated a select that takes no lock. */
    static boolean isPlainQuery(JdbcOperationQuery select, SharedSessionContractImplementor session) {
        return GeneratedSelect.isGenerated(select) && requestsNoLock(select, session);
    }

    private static boolean requestsNoLock(JdbcOperationQuery select, SharedSessionContractImplementor session) {
        String sql = select.getSqlString();
        return GeneratedSelect.isGenerated(select)
                ? !sql.contains(" for ") && !sql.contains(" lock in ")
                : !BulkStatement.textOf(select, session).may(tokens -> tokens.containsAny(LOCKING));
    }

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
            return (next != null && isPlainQuery(next, session))
                    || (isDml(next, session) && isInvisible(database, session));
        }
        if (database.mvcc() == null) { // on SQLite, a write that follows a read cannot wait for its lock
            return next != null && !BulkStatement.isWrite(next, session);
        }
        return database.mvcc() != MvccDatabase.POSTGRESQL || isDml(next, session);
    }

    private static boolean isDml(@Nullable JdbcOperationQuery statement, SharedSessionContractImplementor session) {
        return statement == null || SessionConnection.isDml(statement.getSqlString(), session);
    }
}
