package io.concordcache.hibernate.transaction;

import io.concordcache.hibernate.compat.connection.ConnectionObserver;
import io.concordcache.hibernate.compat.reflect.SessionInternals;
import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.hibernate.store.Outbox;
import io.concordcache.hibernate.store.StoreConnection;
import io.concordcache.raft.store.StoreUnavailableException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.hibernate.cache.CacheException;
import org.hibernate.engine.jdbc.connections.spi.JdbcConnectionAccess;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.engine.transaction.jta.platform.spi.JtaPlatform;
import org.jspecify.annotations.Nullable;

/** Decides when one session writes to the outbox, and does so. Confined to the session's thread. */
final class OutboxWriter {
    private final SharedSessionContractImplementor session;
    private final StoreConnection store;
    private final Supplier<SessionConnection> connection;

    /** The keys of the next statement that the session has changed before. Null until the transaction relies on the outbox and its lease. */
    private @Nullable Set<LockTarget> repeated;

    OutboxWriter(
            SharedSessionContractImplementor session, StoreConnection store, Supplier<SessionConnection> connection) {
        this.session = session;
        this.store = store;
        this.connection = connection;
    }

    /** Returns whether the failure policy can wait for the barrier. With a lease it should, because the outbox blocks all renewals. */
    @SuppressWarnings("ReferenceEquality") // identity is meant
    boolean mayWaitFor(CommitBarrier barrier) {
        return store.lease().coversCommits()
                || (store.store().outage() == null && (store.outbox() == null || barrier.committer() == session));
    }

    /** Returns whether to stop waiting for a soft lock. Without a transaction the outbox would reject the change. */
    boolean isPreferred() {
        return store.lease().bypassesStore(this::hasSnapshot)
                && (writingSession().isTransactionInProgress() || isClosedInJta());
    }

    private boolean hasSnapshot() {
        return connection.get().view().isolation().actualRule().hasSnapshot();
    }

    /** A child session may be closed by the commit. */
    private SharedSessionContractImplementor writingSession() {
        return store.lease().coversCommits()
                ? Objects.requireNonNullElse(connection.get().barrier().committer(), session)
                : session;
    }

    /**
     * Records changes in place of the transaction's soft lock, if the policy has an outbox.
     *
     * @throws CacheException if the transaction must be rolled back
     */
    void write(LockRequest changes) {
        insert(changes);
        if (repeated == null && store.lease().coversCommits()) {
            repeated = new LinkedHashSet<>();
        }
    }

    /**
     * Applies the failure policy to changes that a statement is about to commit without a lock.
     *
     * @throws CacheException if the statement must not run
     */
    void beforeImplicitCommit(LockRequest changes) {
        store.locks().checkMayCommitUnlocked(new StoreUnavailableException("a statement may commit these changes"));
        insert(changes);
    }

    /** Returns whether a savepoint or a commit that Hibernate does not know of may have taken the rows written so far, and the lock on the lease. */
    boolean mayHaveLostRows() {
        return repeated != null
                && writingSession().isOpenOrWaitingForAutoClose()
                && (connection.get().isExposed() || connection.get().commits().mayHaveCommitted());
    }

    void onRepeatedKey(LockTarget key) {
        if (repeated != null) {
            repeated.add(key);
        }
    }

    /** Records again what the next statement may change, if its rows may be lost. */
    void beforeStatement(Set<LockTarget> spaces, RoleLocks roles) {
        if (repeated == null) {
            return;
        }
        if (mayHaveLostRows()
                && !(repeated.isEmpty() && spaces.isEmpty() && roles.asMap().isEmpty())) {
            repeated.addAll(spaces);
            insert(new LockRequest(List.copyOf(repeated), roles.asMap(), List.of()));
        }
        repeated.clear();
    }

    private void insert(LockRequest changes) {
        Outbox outbox = store.outbox();
        if (outbox == null) {
            if (store.lease().coversCommits()) {
                throw new CacheException(
                        "the second-level cache did not acknowledge this change, and the outbox has not started yet; retry after the startup");
            }
            return;
        }
        if (store.lease().coversCommits() && isClosedInJta()) {
            insertThroughPool(outbox, changes);
        } else if (!writingSession().isTransactionInProgress()) {
            throw noTransaction();
        } else if (store.lease().coversCommits()) {
            insertUnderLease(outbox, changes);
        } else {
            outbox.write(ConnectionObserver.connectionForOwnSql(session), changes.toOutboxItems());
        }
    }

    private void insertUnderLease(Outbox outbox, LockRequest changes) {
        Connection jdbc = ConnectionObserver.connectionForOwnSql(writingSession());
        if (!SessionInternals.usesJta(session) && SessionInternals.isAutoCommit(jdbc)) {
            throw noTransaction();
        }
        try {
            outbox.write(jdbc, changes.toOutboxItems());
        } catch (CacheException e) {
            writingSession().markForRollbackOnly(); // MariaDB may have rolled back, and would begin a new transaction
            throw e;
        }
    }

    /** Returns whether the session has been closed, and this thread is still in its JTA transaction. */
    private boolean isClosedInJta() {
        return !session.isOpenOrWaitingForAutoClose()
                && SessionInternals.usesJta(session)
                && !ConnectionObserver.isProvided(session)
                && session.getFactory()
                        .getServiceRegistry()
                        .requireService(JtaPlatform.class)
                        .canRegisterSynchronization();
    }

    /** The data source returns the transaction's connection, as it does for each statement of a session. */
    private void insertThroughPool(Outbox outbox, LockRequest changes) {
        JdbcConnectionAccess pool = session.getJdbcServices().getBootstrapJdbcConnectionAccess();
        try {
            Connection jdbc = pool.obtainConnection();
            try {
                outbox.write(jdbc, changes.toOutboxItems());
            } finally {
                pool.releaseConnection(jdbc);
            }
        } catch (SQLException e) {
            throw new CacheException(
                    "the second-level cache did not acknowledge this transaction's changes, and there is no connection for the outbox; retry the transaction: "
                            + e.getMessage(),
                    e);
        }
    }

    private static CacheException noTransaction() {
        return new CacheException(
                "the second-level cache did not acknowledge this change, and the outbox cannot record it without a"
                        + " transaction; retry in a transaction (setting " + RegionSettings.PREFIX + "on-unavailable)");
    }

    void reset() {
        repeated = null;
    }
}
