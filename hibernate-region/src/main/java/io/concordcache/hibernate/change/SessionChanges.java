package io.concordcache.hibernate.change;

import io.concordcache.hibernate.compat.connection.ConnectionObserver;
import io.concordcache.hibernate.compat.connection.SpringConnections;
import io.concordcache.hibernate.compat.connection.WorkObserver;
import io.concordcache.hibernate.compat.reflect.SessionInternals;
import io.concordcache.hibernate.compat.statement.MutationType;
import io.concordcache.hibernate.database.Connections;
import io.concordcache.hibernate.region.FreshnessGate;
import io.concordcache.raft.core.value.Bytes;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.resource.jdbc.spi.LogicalConnectionImplementor;
import org.hibernate.resource.transaction.spi.TransactionObserver;
import org.jspecify.annotations.Nullable;

/**
 * Finds out what plain SQL has changed in a session's transaction. After the application has used the connection, the next cached read or the commit asks
 * for the changed tables, and for their rows only if those matter. While the application holds the connection, no answer would last, so nothing is a hit.
 * Confined to the session's thread.
 */
final class SessionChanges implements WorkObserver.Listener, FreshnessGate.OwnChanges, TransactionObserver {
    /** A transaction's reads fetch this many recorded rows in total, and its commit as many again. Beyond that, whole tables count as changed. */
    private static final int MAX_ROWS = 2_000;

    private static final String TRANSACTION_ABORTED = "25P02";

    /** What the sessions of a factory share. */
    record Shared(
            ChangeTranslator translator,
            UnpolledCommits commits,
            SpringConnections spring,
            Supplier<Set<String>> routines) {}

    /**
     * The effect of the recorded rows.
     *
     * @param changed roles, keys and query spaces
     * @param withNewRows the readers of tables with inserts, which invalidate no entity but may be rolled back
     */
    private record Effect(Set<Object> changed, Set<Object> withNewRows) {}

    private final SharedSessionContractImplementor session;
    private final Shared shared;
    private boolean observesTransactions;
    private int runningWorks;
    private boolean isKept;
    private boolean isLent;
    private boolean isOutdated;
    private PostgresqlOwnWrites writes = PostgresqlOwnWrites.NONE;
    private Set<Object> readers = Set.of();
    private @Nullable Effect effect;
    private long fetchedRows;
    private List<Object> lastSpringUse = List.of();
    private Set<Object> committing = Set.of();

    SessionChanges(SharedSessionContractImplementor session, Shared shared) {
        this.session = session;
        this.shared = shared;
    }

    @Override
    public void beforeWork() {
        runningWorks++;
    }

    @Override
    public void afterWork(@Nullable Object result) {
        runningWorks--;
        isKept |= result instanceof Connection || result instanceof Statement;
        expectChanges();
    }

    @Override
    public void beforeStatement(String sql) {
        if (!isOutdated && (isHeld() || WritingSql.mayWrite(sql, shared.routines.get()))) {
            expectChanges();
        }
    }

    @Override
    public void onExposure() {
        isLent |= runningWorks == 0;
        expectChanges();
    }

    private void expectChanges() {
        isOutdated = true;
        if (!observesTransactions) {
            observesTransactions = true;
            session.getTransactionCoordinator().addObserver(this);
        }
    }

    @Override
    public boolean allowsHit(Object reader, @Nullable Bytes key) {
        return !shared.commits.contains(reader)
                && (key == null || !shared.commits.contains(key))
                && isUnchanged(reader, key);
    }

    @Override
    public boolean allowsLoad(Object reader, @Nullable Bytes key) {
        return isUnchanged(reader, key)
                && !(readers.contains(reader) && effect().withNewRows.contains(reader));
    }

    private boolean isUnchanged(Object reader, @Nullable Bytes key) {
        if (isHeld()) {
            expectChanges();
            return ask(connection -> false, true);
        }
        update();
        return !readers.contains(reader)
                || (key != null
                        && !effect().changed.contains(reader)
                        && !effect().changed.contains(key));
    }

    /** Returns whether the application can run statements without asking the session for its connection. */
    private boolean isHeld() {
        if (SessionInternals.usesJta(session)) {
            List<Object> use = shared.spring.lastUse();
            if (!use.equals(lastSpringUse)) {
                lastSpringUse = use;
                isLent = !use.isEmpty();
                expectChanges();
            }
        }
        isLent = isLent && !shared.spring.isReturned();
        return runningWorks > 0 || isKept || isLent || ConnectionObserver.isProvided(session);
    }

    private void update() {
        if (isOutdated) {
            writes = ask(PostgresqlOwnWrites::read, PostgresqlOwnWrites.NONE);
            readers = shared.translator.readersOf(writes.tables());
            effect = null;
            isOutdated = false;
        }
    }

    private Effect effect() {
        Effect known = effect;
        if (known == null) {
            fetchedRows += writes.rows();
            List<RowChange> changes =
                    fetchedRows > MAX_ROWS ? writes.wholeTables() : ask(writes::readChanges, writes.wholeTables());
            known = new Effect(
                    shared.translator.changedBy(changes),
                    shared.translator.readersOf(changes.stream()
                            .filter(each -> each.type() == MutationType.INSERT)
                            .map(RowChange::table)
                            .distinct()
                            .toList()));
            effect = known;
        }
        return known;
    }

    /** @param withoutWrites the result if the connection has no transaction that could commit a change */
    private <T> T ask(Connections.Work<T> question, T withoutWrites) {
        boolean isConnected = ConnectionObserver.isConnected(session);
        if (!connection().isOpen() || !(isConnected || SessionInternals.usesJta(session))) {
            return withoutWrites;
        }
        try {
            Connection jdbc = ConnectionObserver.connectionForOwnSql(session);
            boolean isInTransaction = session.isTransactionInProgress() || !jdbc.getAutoCommit();
            return isInTransaction && !jdbc.isReadOnly() ? question.execute(jdbc) : withoutWrites;
        } catch (SQLException e) {
            if (TRANSACTION_ABORTED.equals(e.getSQLState())) {
                return withoutWrites;
            }
            // The error has aborted the transaction, whose commit would otherwise roll back silently.
            throw session.getJdbcServices()
                    .getSqlExceptionHelper()
                    .convert(e, "cannot read the transaction's changes by plain SQL");
        } finally {
            if (!isConnected) {
                session.getJdbcCoordinator().afterStatementExecution();
            }
        }
    }

    private LogicalConnectionImplementor connection() {
        return session.getJdbcCoordinator().getLogicalConnection();
    }

    @Override
    public void afterBegin() {
        // JDBC may have begun the database's transaction earlier
    }

    @Override
    public void beforeCompletion() {
        boolean isConnected = ConnectionObserver.isConnected(session);
        if (isHeld()) {
            isOutdated = true;
        }
        update();
        if (fetchedRows > MAX_ROWS) {
            effect = null;
        }
        fetchedRows = 0;
        committing = readers.isEmpty() ? Set.of() : effect().changed;
        if (!isConnected && ConnectionObserver.isConnected(session)) {
            connection().beforeTransactionCompletion(); // releases it again
        }
    }

    @Override
    public void afterCompletion(boolean successful, boolean delayed) {
        shared.commits.add(committing); // a commit that failed may have been applied
        committing = Set.of();
        writes = PostgresqlOwnWrites.NONE;
        readers = Set.of();
        effect = null;
        fetchedRows = 0;
        isOutdated = false;
        lastSpringUse = List.of();
        isKept &= ConnectionObserver.isConnected(session);
        isLent &= ConnectionObserver.isConnected(session) && !shared.spring.isBound();
    }
}
