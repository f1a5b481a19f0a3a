package io.concordcache.hibernate.jdbc;

import io.concordcache.hibernate.compat.jdbc.DriverCall;
import io.concordcache.hibernate.sql.SqlTrait;
import io.concordcache.raft.jdbc.CommitFailures;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.sql.SQLTransientException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Holds soft locks on the changes of one connection whenever the database may commit them. Confined to the connection's thread. */
final class ConnectionTransaction {
    private static final String ROLLED_BACK = "40000";

    private final Connection target;

    /** What the connection has changed since its last commit or rollback. */
    private final WriteSet pending = new WriteSet();

    /** The locks that outlast their calls, at most until the connection closes. */
    private final Set<HeldLocks> lasting = ConcurrentHashMap.newKeySet(1);

    /** While either is set, the driver's auto-commit flag may be wrong. */
    private boolean isBegunBySql;

    private boolean isModeSetBySql;

    /** Whether a JTA transaction has all pending changes. They stay pending too, because the connection may not be enlisted. */
    private boolean isInJta;

    private boolean hasEscaped;

    ConnectionTransaction(Connection target) {
        this.target = target;
    }

    /**
     * Runs one execution or batch.
     *
     * @param onResult receives what to run when the statement is closed or executed again, if its locks are still held
     */
    @Nullable
    Object execute(WriteSet writes, DriverCall call, Consumer<Runnable> onResult) throws SQLException {
        boolean isAutoCommit = target.getAutoCommit();
        isModeSetBySql |= writes.has(SqlTrait.SETS_AUTO_COMMIT);
        isBegunBySql |= writes.has(SqlTrait.BEGINS);
        boolean isInDoubt = isModeSetBySql || (isAutoCommit && isBegunBySql);
        JtaWrites jta = joinJta(writes);
        boolean isPending = !isAutoCommit || isInDoubt;
        if (isPending) {
            isInJta = jta != null && (isInJta || pending.isEmpty());
            pending.addAll(writes);
            if (!isInJta) { // a JTA transaction hides them itself, and knows when to stop
                pending.hide(target);
            }
        }
        boolean mayCommit = writes.has(SqlTrait.MAY_COMMIT);
        if (!isAutoCommit && !isInDoubt && !mayCommit) {
            return call.run();
        }
        WriteSet visible = mayCommit && isPending && !pending.isEmpty() ? pending : writes;
        HeldLocks locks = HeldLocks.acquire(mayCommit && isInJta && jta != null ? jta.writes() : visible, !isInDoubt);
        DriverCall recorded = !locks.needOutbox()
                ? call
                : isAutoCommit && jta == null
                        ? () -> inOwnTransaction(locks, call, mayCommit)
                        : () -> afterOutbox(locks, call);
        Object result = whileLocked(locks, recorded, isAutoCommit ? onResult : null);
        if (writes.has(SqlTrait.ENDS)) {
            end();
        }
        return result;
    }

    /** Does so in auto-commit mode too, because some drivers report that in a JTA transaction. */
    private static @Nullable JtaWrites joinJta(WriteSet writes) throws SQLException {
        for (Subscriber subscriber : writes.changes().keySet()) {
            JtaWrites jta = JtaWrites.current(subscriber);
            if (jta != null) {
                jta.add(writes);
                return jta;
            }
        }
        return null;
    }

    private @Nullable Object afterOutbox(HeldLocks locks, DriverCall call) throws SQLException {
        locks.writeOutbox(target);
        return call.run();
    }

    /** Commits a statement together with its outbox row. A statement that may commit by itself also has a row before it. */
    private @Nullable Object inOwnTransaction(HeldLocks locks, DriverCall call, boolean mayCommit) throws SQLException {
        target.setAutoCommit(false);
        try {
            Object result = mayCommit ? afterOutbox(locks, call) : call.run();
            locks.writeOutbox(target);
            target.commit();
            target.setAutoCommit(true);
            return result;
        } catch (SQLException | RuntimeException | Error e) {
            try {
                target.rollback();
                target.setAutoCommit(true);
            } catch (SQLException also) {
                e.addSuppressed(also);
            }
            throw e;
        }
    }

    /** @param onResult is given if the driver may commit only when the application has read the call's result */
    private @Nullable Object whileLocked(HeldLocks locks, DriverCall call, @Nullable Consumer<Runnable> onResult)
            throws SQLException {
        Object result;
        try {
            result = call.run();
        } catch (SQLException | RuntimeException | Error e) {
            locks.release(CommitFailures.isOutcomeUnknown(e));
            throw e;
        }
        if (onResult != null && (result instanceof ResultSet || Boolean.TRUE.equals(result))) {
            lasting.add(locks);
            onResult.accept(() -> releaseLasting(locks));
        } else {
            locks.release(false);
        }
        return result;
    }

    private void releaseLasting(HeldLocks locks) {
        if (lasting.remove(locks)) {
            locks.release(false);
        }
    }

    /** After a failure the changes stay pending, because the database may have kept them. */
    void commit(DriverCall call) throws SQLException {
        boolean mayDoNothing = isModeSetBySql || (isBegunBySql && target.getAutoCommit());
        mayCommit(call);
        if (!mayDoNothing) {
            end();
        }
    }

    /** Rolls the transaction back if its changes cannot be locked. */
    void mayCommit(DriverCall call) throws SQLException {
        var _ = whileLocked(lockOrRollBack(), call, null);
    }

    private HeldLocks lockOrRollBack() throws SQLException {
        HeldLocks locks = null;
        try {
            locks = HeldLocks.acquire(pending, true);
            locks.writeOutbox(target);
            return locks;
        } catch (SQLTransientException refusal) {
            if (locks != null) {
                locks.release(false);
            }
            SQLException failure =
                    new SQLTransactionRollbackException(refusal.getMessage(), ROLLED_BACK, refusal.getCause());
            try {
                target.rollback();
                end();
            } catch (SQLException also) {
                failure.addSuppressed(also);
            }
            throw failure;
        }
    }

    /** Closes the connection in any case. Closing is no promise of a commit, so a refused lock is no failure. */
    void close(DriverCall call) throws SQLException {
        try {
            HeldLocks locks = null;
            try {
                locks = isInJta ? null : lockOrRollBack();
            } catch (SQLTransactionRollbackException rolledBack) {
                end();
            }
            var _ = locks == null ? call.run() : whileLocked(locks, call, null);
        } finally {
            end();
            isModeSetBySql = false;
            endLoan();
        }
    }

    /** Keeps the transaction if the data source suppresses the call. */
    void closeSingle(DriverCall call) throws SQLException {
        var _ = call.run();
        if (target.isClosed()) {
            close(() -> null);
        } else {
            endLoan();
        }
    }

    private void endLoan() {
        hasEscaped = false;
        lasting.forEach(this::releaseLasting);
    }

    /** May run on any thread. */
    void afterAbort() {
        pending.reveal();
        lasting.forEach(this::releaseLasting);
    }

    void end() {
        pending.end();
        isBegunBySql = false;
        isInJta = false;
    }

    boolean hasEscaped() {
        return hasEscaped;
    }

    /** Locks everything until the connection closes, and until its JTA transaction ends. */
    void escape(WriteSet everything) throws SQLException {
        var _ = joinJta(everything);
        lasting.add(HeldLocks.acquire(everything, false));
        hasEscaped = true;
    }
}
