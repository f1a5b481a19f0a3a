package io.concordcache.hibernate.transaction;

import io.concordcache.hibernate.compat.connection.ConnectionObserver;
import io.concordcache.hibernate.compat.connection.ConnectionUser;
import io.concordcache.hibernate.compat.connection.SqlObserver;
import io.concordcache.hibernate.compat.reflect.SessionInternals;
import io.concordcache.raft.jdbc.CommitFailures;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.hibernate.SessionEventListener;
import org.hibernate.dialect.Dialect;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.spi.EventSource;
import org.hibernate.resource.transaction.spi.TransactionStatus;
import org.jspecify.annotations.Nullable;

/**
 * Tells what the database may have committed on a session's connection, or may still commit. Hibernate reports each failure as a rollback. Confined to the
 * session's thread.
 */
final class CommitTracker {
    private enum Phase {
        RUNNING,
        /** If the commit fails, Hibernate reports the completion first, and then the exception. */
        COMMITTING,
        REFUSED,
        UNANSWERED
    }

    private final SharedSessionContractImplementor session;
    private final Supplier<SharedTransaction<?>> transaction;
    private final BooleanSupplier rollbackMayKeepWrites;
    private final Runnable onUnreportedEnd;
    private @Nullable Runnable undecided;
    private Phase phase = Phase.RUNNING;
    private boolean isObserving;

    /** @param onUnreportedEnd runs if the session closes after a possible commit, because its rollback may have failed or been omitted */
    CommitTracker(
            SharedSessionContractImplementor session,
            Supplier<SharedTransaction<?>> transaction,
            BooleanSupplier rollbackMayKeepWrites,
            Runnable onUnreportedEnd) {
        this.rollbackMayKeepWrites = rollbackMayKeepWrites;
        this.onUnreportedEnd = onUnreportedEnd;
        this.session = session;
        this.transaction = transaction;
    }

    void onJoin() {
        phase = Phase.RUNNING;
        undecided = null;
        if (transaction.get().hasWriters()) { // other sessions in JTA
            onWrite();
        }
    }

    /** A session that only reads is not observed. */
    void onWrite() {
        if (isObserving) {
            return;
        }
        isObserving = true;
        SqlObserver.observe(session, this::beforeSql);
        if (!SessionInternals.usesJta(session) && session instanceof EventSource) {
            session.getEventListenerManager().addListener(new SessionEventListener() {
                @Override
                public void end() {
                    // A session that closes with its commit does so before Hibernate reports that.
                    if (phase != Phase.COMMITTING && mayHaveCommitted()) {
                        onUnreportedEnd.run();
                    }
                }
            });
        }
    }

    void beforeSql(String sql) {
        if (transaction.get().hasWriters() && SqlEffect.of(sql, dialect()) != SqlEffect.NONE) {
            transaction.get().recordPossibleCommit();
        }
    }

    /** Nobody sees what the application runs, and it may keep the connection. On PostgreSQL only its own call of commit matters. */
    void onExposure(ConnectionUser user) {
        if (!SqlEffect.commitsOnlyExplicitly(dialect())
                || (user == ConnectionUser.APPLICATION && transaction.get().hasWriters())) {
            transaction.get().recordPossibleCommit();
        }
    }

    private Dialect dialect() {
        return session.getJdbcServices().getDialect();
    }

    /** Returns whether a rollback may leave flushed changes in the database. */
    boolean mayHaveCommitted() {
        return transaction.get().mayHaveCommitted()
                || ConnectionObserver.isProvided(session)
                || rollbackMayKeepWrites.getAsBoolean();
    }

    void beforeCommit() {
        phase = Phase.COMMITTING;
    }

    void onCommitFailure(Throwable failure) {
        phase = phase == Phase.COMMITTING && CommitFailures.isOutcomeUnknown(failure)
                ? Phase.UNANSWERED
                : Phase.REFUSED;
        Runnable due = undecided;
        undecided = null;
        if (due != null) {
            due.run();
        }
    }

    /** Runs one of two actions for a transaction that has not succeeded, as soon as it is known whether the database may still commit. */
    void afterFailure(Runnable ifEnded, Runnable ifUnknown) {
        if (SessionInternals.usesJta(session)) {
            SharedTransaction<?> jta = transaction.get();
            (jta.hasUnknownStatus() || jta.hasUnansweredCommit() ? ifUnknown : ifEnded).run();
        } else if (phase == Phase.COMMITTING) {
            Runnable earlier = Objects.requireNonNullElse(undecided, () -> {});
            undecided = () -> {
                earlier.run();
                afterFailure(ifEnded, ifUnknown);
            };
        } else {
            (phase == Phase.UNANSWERED || (mayHaveCommitted() && isLeftOpen()) ? ifUnknown : ifEnded).run();
        }
    }

    /** After a failed rollback a procedure may still be running, and a supplied connection outlives its session. */
    private boolean isLeftOpen() {
        TransactionStatus status = session.getTransactionCoordinator()
                .getTransactionDriverControl()
                .getStatus();
        return status == TransactionStatus.FAILED_ROLLBACK
                || (status == TransactionStatus.ACTIVE && ConnectionObserver.isProvided(session));
    }
}
