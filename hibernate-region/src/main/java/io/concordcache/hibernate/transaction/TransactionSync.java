package io.concordcache.hibernate.transaction;

import io.concordcache.hibernate.compat.connection.ConnectionObserver;
import io.concordcache.hibernate.compat.reflect.SessionInternals;
import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.hibernate.store.StoreConnection;
import io.concordcache.hibernate.store.UnlockIndex;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Stamp;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.hibernate.cache.spi.CacheTransactionSynchronization;
import org.hibernate.context.spi.CurrentTenantIdentifierResolver;
import org.hibernate.engine.jdbc.spi.JdbcCoordinator;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.spi.EventSource;
import org.jspecify.annotations.Nullable;

/** Passes the begin and end of a session's transactions to its locks and its reads. Confined to the session's thread. */
public final class TransactionSync implements CacheTransactionSynchronization {
    private final SharedSessionContractImplementor session;

    private final SharedTransaction.JtaRegistry<SessionLocks> jtaTransactions;
    private final LoadOrigin origin;
    private final SessionReads reads;
    private final StoreConnection store;
    private final SessionConnection connection;
    private final UnlockWaits unlockWaits;
    private SharedTransaction<SessionLocks> own;
    private @Nullable StaleKeys evictedByRollback;
    private @Nullable TransactionSync owner;

    /** Null until the session writes, which most never do. It then starts from the two fields below. */
    private @Nullable SessionLocks locks;

    private LockTiming timing = LockTiming.PER_CHANGE;
    private long lastRollbackStart;

    public TransactionSync(
            SharedSessionContractImplementor session,
            StoreConnection store,
            SharedTransaction.JtaRegistry<SessionLocks> jtaTransactions,
            DatabaseTraits database) {
        this.session = session;
        this.store = store;

        this.jtaTransactions = jtaTransactions;
        ReadView view = new ReadView(session, store, database);
        unlockWaits = new UnlockWaits(store, view, this::shared);
        own = new SharedTransaction<>(unlockWaits.startTimestamp(
                UnlockIndex.isEmpty() || SessionIsolation.isReadCommittedByDefault(database)));
        connection = new SessionConnection(
                session,
                view,
                new CommitTracker(session, () -> own, database.rollbackMayKeepWrites(), this::failWriters),
                () -> own.writers().forEach(SessionLocks::discardFillsSoFar));
        origin = new LoadOrigin(session);
        reads = new SessionReads(session, store.loads(), () -> timing.ownsTransaction(), this::connection);
    }

    public static TransactionSync of(SharedSessionContractImplementor session) {
        return (TransactionSync) session.getCacheTransactionSynchronization();
    }

    /** Returns this instance or, for a child session, that of the connection's owner. */
    @SuppressWarnings("ReferenceEquality") // identity is meant
    private TransactionSync owner() {
        if (owner == null) {
            JdbcCoordinator jdbc = session.getJdbcCoordinator();
            if (jdbc == null) {
                return this; // the session is being constructed
            }
            Object first = jdbc.getJdbcSessionOwner();
            owner = first != session && first instanceof SharedSessionContractImplementor parent ? of(parent) : this;
        }
        return owner;
    }

    private SharedTransaction<SessionLocks> shared() {
        return owner().own;
    }

    public SessionConnection connection() {
        return owner().connection;
    }

    public ReadView view() {
        return connection().view();
    }

    public UnlockWaits unlockWaits() {
        return owner().unlockWaits;
    }

    /** Evicts a locked key if the current transaction is rolled back. Does nothing unless locks are deferred to the commit. */
    public void evictOnRollback(RoleHandle role, Bytes key) {
        if (!locks().isDeferred()) {
            return;
        }
        if (evictedByRollback == null) {
            evictedByRollback = new StaleKeys(store);
        }
        if (locks().isEscalated(role)) {
            evictedByRollback.addAll(role);
        } else {
            evictedByRollback.add(new LockTarget(role, key));
        }
    }

    /** Returns whether a load may show changes of this transaction, by a trigger or by JDBC. */
    public boolean mayReadOwnChanges() {
        return pending().exist() || connection().isExposed() || connection().hasImplicitWrites();
    }

    /** Returns whether the session's statements show no uncommitted data, apart from {@linkplain #mayReadOwnChanges its own}. */
    public boolean readsOnlyCommitsOfOthers() {
        return loadTimestamp() != Stamp.ZERO
                && (session.isTransactionInProgress() || !DeferredLoads.mayBeInUnjoinedTransaction(session));
    }

    /** Sends a loaded value when the transaction has committed, or without one at once. Returns false if it was dropped. */
    public boolean sendAfterCommit(Bytes value, BooleanSupplier send) {
        // A savepoint from before the load may undo a trigger's change.
        boolean mayBeUndone = (pending().exist() && connection().isExposed())
                || connection().hasImplicitWrites()
                || view().mayBeInForeignTransaction();
        return !mayBeUndone && reads.sendAfterCommit(value, send);
    }

    /** Returns the {@link System#nanoTime} at which the transaction began, or else the session. */
    public long startNanos() {
        return shared().startNanos();
    }

    /** As {@link #loadTimestamp}, for what the running query loads, if there is one. Hibernate stores this with the query's result. */
    @Override
    public long getCachingTimestamp() {
        SessionReads.Query query = reads.query();
        return view().loadTimestamp(
                        Math.max(shared().startTimestamp(), query == null ? Stamp.ZERO : query.timestamp()));
    }

    /** Returns the timestamp before which all statements of the transaction show all commits. */
    public long loadTimestamp() {
        return view().loadTimestamp(shared().startTimestamp());
    }

    /**
     * Returns whether the session sees the rows of all tenants. Its keys contain its own tenant id, so they do not
     * identify the entries that it reads and writes. Hibernate 7.4 also locks the owning tenant's keys; 6.6 does not.
     */
    public boolean isRootTenant() {
        CurrentTenantIdentifierResolver<Object> resolver = session.getFactory().getCurrentTenantIdentifierResolver();
        return resolver != null && resolver.isRoot(session.getTenantIdentifierValue());
    }

    public PendingWrites pending() {
        return PendingWrites.of(shared());
    }

    /** Only for writes, because it builds their state. */
    public SessionLocks locks() {
        if (locks == null) {
            locks = new SessionLocks(session, store, this::shared, this::connection, timing);
            locks.rows().recordRollback(lastRollbackStart);
        }
        return locks;
    }

    /** Returns null unless the next flush may lock early. */
    public @Nullable FlushPlan flushPlan() {
        return timing == LockTiming.DEFERRED && store.store().isClustered() ? locks().plan() : null;
    }

    public LoadOrigin origin() {
        return origin;
    }

    public SessionReads reads() {
        return reads;
    }

    @Override
    public void transactionJoined() {
        reads.reset();
        ConnectionObserver.onTransactionBegin(session);
        if (locks != null) {
            locks.onJoin();
        }
        if (session instanceof EventSource) {
            timing = LockTiming.DEFERRED;
        }
        connection.barrier().onJoin();
        own = jtaTransactions.join(session, unlockWaits::joinTimestamp);
        connection.commits().onJoin();
        connection.view().onJoin(own.startTimestamp());
    }

    @Override
    public void transactionCompleting() {
        connection.barrier().close();
        reads.beforeCompletion();
        if (timing == LockTiming.DEFERRED) {
            timing = LockTiming.COMMITTING;
        }
        if (locks != null) {
            locks.beforeCompletion();
        }
        connection.commits().beforeCommit();
    }

    @Override
    public void transactionCompleted(boolean successful) {
        // The store would refuse most loads of a batch job.
        boolean sendsLoads = successful && (locks == null || locks.acceptsFills());
        if (locks != null) {
            locks.complete(successful);
        } else if (!successful) {
            lastRollbackStart = shared().startTimestamp();
        }
        reads.afterCompletion(sendsLoads);
        if (!successful && evictedByRollback != null) {
            evictedByRollback.evict();
        }
        evictedByRollback = null;
        timing = LockTiming.PER_CHANGE;
        if (locks != null) {
            locks.onLeave();
        }
        connection.afterCompletion();
        reads.reset();
    }

    /** Receives the exception that a commit is about to throw. */
    public void onCommitFailure(Throwable failure) {
        if (SessionInternals.usesJta(session)) {
            return;
        }
        TransactionSync owner = owner();
        owner.connection.commits().onCommitFailure(failure);
        // Older versions of Hibernate report no completion.
        if (owner.own.hasWriters() && !owner.session.isTransactionInProgress()) {
            owner.transactionCompleted(false);
            owner.failWriters();
        }
    }

    private void failWriters() {
        own.writers().forEach(each -> each.complete(false));
    }

    /** Locks the transaction's changes for a statement that commits them, such as DDL. Returns what to run after it. */
    public Runnable lockIfCommitting(String sql) {
        if (SqlEffect.of(sql, session.getJdbcServices().getDialect()) != SqlEffect.COMMITS) {
            return () -> {};
        }
        List<Runnable> releases = shared().writers().stream()
                .map(SessionLocks::lockForImplicitCommit)
                .toList();
        return () -> releases.forEach(Runnable::run);
    }
}
