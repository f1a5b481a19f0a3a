package io.concordcache.hibernate.transaction;

import io.concordcache.hibernate.compat.connection.ConnectionObserver;
import io.concordcache.hibernate.compat.event.CommitFlushDetector;
import io.concordcache.hibernate.compat.reflect.SessionInternals;
import io.concordcache.hibernate.store.ClearCause;
import io.concordcache.hibernate.store.RegionHandle;
import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.hibernate.store.RoleLock;
import io.concordcache.hibernate.store.StoreConnection;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.jdbc.CommitFailures;
import io.concordcache.raft.jdbc.DriverConnections;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.hibernate.SessionEventListener;
import org.hibernate.cache.CacheException;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.spi.EventSource;
import org.jspecify.annotations.Nullable;

/**
 * Tracks what one session changes, and decides when its soft lock is acquired and released. Confined to the session's
 * thread.
 *
 * <h2>The rule</h2>
 *
 * <p>The store must have acknowledged a lock on every changed key before the database commits the change. A locked key
 * has no entry and accepts no load, so a lock that comes early, covers too much or ends late costs only hits. All
 * states below exist because Hibernate announces a commit only in some kinds of session. This class collects the keys,
 * query spaces and roles; {@link TransactionLock} talks to the store.
 *
 * <h2>States</h2>
 *
 * <p>The {@link LockTiming} says what happens to a new key:
 *
 * <ul>
 *   <li>{@code PER_CHANGE}: no transaction is known, so each statement may commit. The key is locked before the
 *       statement, and released when Hibernate has reported all locked keys as finished.
 *   <li>{@code DEFERRED}: an ordinary session owns a transaction. The key is only recorded. On a cluster, an
 *       {@link EarlyLock} may leave with a statement, but nothing relies on it before the commit has claimed it.
 *   <li>{@code COMMITTING}: the commit has taken the lock. A key that a late callback adds is locked at once.
 *   <li>{@code SYNCHRONIZED}: a stateless or child session writes in a transaction whose commit it is not told of. The
 *       key is locked at the {@link CommitBarrier} if that is open, and otherwise at once.
 * </ul>
 *
 * <table>
 *   <caption>Transitions</caption>
 *   <tr><th>from<th>event<th>action<th>to
 *   <tr><td>any<td>{@link #onJoin} of a stateful session<td>releases a lock that is left over<td>{@code DEFERRED}
 *   <tr><td>{@code DEFERRED}<td>{@link #beforeCompletion}<td>locks everything with one command, makes the conflict
 *       checks, and locks more if one fails<td>{@code COMMITTING}
 *   <tr><td>{@code DEFERRED}<td>a statement or JDBC call that commits, such as DDL<td>holds a {@link RepairLock} while it
 *       runs<td>{@code DEFERRED}
 *   <tr><td>{@code DEFERRED}, {@code COMMITTING}<td>{@link #complete}, then {@link #onLeave}<td>see
 *       below<td>{@code PER_CHANGE}
 *   <tr><td>{@code PER_CHANGE}<td>a change while a transaction is in progress<td>registers a
 *       synchronization<td>{@code SYNCHRONIZED}
 *   <tr><td>{@code SYNCHRONIZED}<td>that synchronization's completion<td>{@link #complete}<td>{@code PER_CHANGE}
 *   <tr><td>{@code PER_CHANGE}<td>the last change or the flush ends<td>{@link #complete}<td>{@code PER_CHANGE}
 * </table>
 *
 * <p>{@link TransactionSync} creates this object at the session's first write. Until then it follows the transitions
 * between {@code PER_CHANGE}, {@code DEFERRED} and {@code COMMITTING} in a field of its own, and passes that on.
 *
 * <p>Independently, the {@link Purpose} moves from {@code READ} to {@code WRITE} with the first statement that changes
 * cached data, and back at the completion. Only a writer can fail because the store is unavailable. A dirty check does
 * not make a writer; it only adds to the {@link FlushPlan}.
 *
 * <h2>Completion</h2>
 *
 * <ul>
 *   <li>After a commit, the unlock caches the written state. If the store has lost the lock, the roles are cleared.
 *   <li>After a rollback, the unlock caches nothing. If there was no lock, but a statement may have committed, the keys
 *       are invalidated.
 *   <li>After a commit without an answer, the lock is left to expire, because the database may still commit.
 * </ul>
 *
 * <h2>Races</h2>
 *
 * <p>Two transactions may lock one key, and their unlocks need not arrive in the order of their commits. The store
 * then caches neither value. A load that began before an unlock is refused, so a reader cannot restore the old state.
 * ADR 12 has the argument, and ADR 52 the waits.
 */
public final class SessionLocks implements EarlyCommits.Writer {
    /** Why the session locks. */
    private enum Purpose {
        /** A refresh or a pessimistic lock, which commits even if the store is unavailable. */
        READ,
        /** A statement has changed cached data. */
        WRITE
    }

    private final SharedSessionContractImplementor session;
    private final StoreConnection store;
    private final TransactionLock lock;
    private final LockedEntries items = new LockedEntries();
    private final Supplier<SessionConnection> connection;

    private final RoleLocks roles;
    private final BatchLimiter batch;
    private final ConditionalLocks conditional = new ConditionalLocks();
    private final Precautions precautions = new Precautions();
    private final SessionRows rows;
    private final BulkCleanup cleanup = new BulkCleanup();
    private final WriteTrace trace = new WriteTrace();

    private final Set<LockTarget> spaces = new LinkedHashSet<>();
    /** The query spaces in whose place the session locks guards. */
    private final Set<Bytes> guarded = new HashSet<>();

    /** The spaces for which Hibernate has made the first of its two calls. */
    private final Set<LockTarget> reportedSpaces = new HashSet<>();
    /** Without a transaction: the locked keys whose change Hibernate has not yet reported as finished. */
    private final Set<LockTarget> unfinished = new HashSet<>();

    private final Supplier<SharedTransaction<SessionLocks>> transaction;
    private LockTiming timing;
    private Purpose purpose = Purpose.READ;

    /** Set while a statement commits the deferred changes, which Hibernate and the JDBC observer may both announce. */
    private boolean isLockedForCommit;

    /** Set while {@link #collect} runs. */
    private @Nullable LockRequest collected;

    private @Nullable SessionEventListener flushListener;
    private @Nullable CommitFlushDetector commitFlush;

    SessionLocks(
            SharedSessionContractImplementor session,
            StoreConnection store,
            Supplier<SharedTransaction<SessionLocks>> transaction,
            Supplier<SessionConnection> connection,
            LockTiming timing) {
        this.timing = timing;
        this.connection = connection;
        this.session = session;
        this.store = store;
        this.transaction = transaction;
        this.roles = new RoleLocks(store.clearer());
        this.batch = new BatchLimiter(session, items);
        this.rows = new SessionRows(session);
        this.lock = new TransactionLock(
                session,
                store,
                connection,
                this::allLocks,
                precautions,
                role -> roles.addAll(role, ClearCause.TOO_MANY_ROWS));
    }

    public SessionRows rows() {
        return rows;
    }

    public BulkCleanup cleanup() {
        return cleanup;
    }

    public WriteTrace trace() {
        return trace;
    }

    FlushPlan plan() {
        return lock.plan();
    }

    /** Returns whether locks are only collected until the commit. */
    public boolean isDeferred() {
        return timing == LockTiming.DEFERRED;
    }

    void onJoin() {
        if (lock.needsRelease()) {
            complete(true); // earlier work whose completion was never reported
        }
        if (isStateful()) {
            timing = LockTiming.DEFERRED;
        }
    }

    void beforeCompletion() {
        if (timing == LockTiming.DEFERRED) {
            cleanup.run(); // of a statement that has failed early
            rows.settle();
            conditional.decide(store.lease().allowsChecks());
            timing = LockTiming.COMMITTING;
            discardFillsIfAborted();
        }
        if (purpose == Purpose.WRITE && hasChanged()) {
            // Asked between the statements and the checks, which cannot see a commit that is still in the outbox.
            boolean areChecksValid = store.lease().allowsChecks();
            trace.publish();
            List<ConflictCheck> failed = lock.acquireOrProceed(allLocks());
            if (!conditional.isEmpty()) {
                collect(() -> conditional.resolve(areChecksValid ? failed : conditional.checks()));
            }
        } else if (hasChanged() && !lock.tryAcquire()) {
            complete(false);
        }
    }

    private LockRequest allLocks() {
        List<LockTarget> targets = new ArrayList<>(items.keys());
        targets.addAll(spaces);
        return new LockRequest(targets, roles.asMap(), conditional.checks());
    }

    /** Records a write of cached data, also one that needs no lock: the session must not cache its uncommitted inserts. */
    public void recordWrite() {
        if (purpose == Purpose.READ) {
            connection.get().commits().onWrite();
            EarlyCommits.add(this);
        }
        purpose = Purpose.WRITE;
        precautions.onWrite();
        transaction.get().addWriter(this);
    }

    /**
     * Takes the locks that {@code locking} requests for one statement, with one command at most.
     *
     * @return what to run after the statement: without a transaction, it releases the locks unless Hibernate holds others
     */
    public Runnable lockForStatement(Runnable locking) {
        if (timing == LockTiming.DEFERRED) {
            locking.run();
            beforeStatement();
            return () -> {};
        }
        if (isLeftOver()) {
            complete(true);
        }
        boolean wasIdle = !hasChanged();
        collect(locking);
        beforeStatement();
        return wasIdle && timing == LockTiming.PER_CHANGE ? () -> complete(true) : () -> {};
    }

    /** Takes locks that do not justify a rollback. If the store fails a transaction that needs no others, their roles are cleared afterwards. */
    public void lockAsPrecaution(Runnable locking) {
        precautions.take(locking);
    }

    private void beforeStatement() {
        if (purpose == Purpose.WRITE) {
            limitSize();
            lock.beforeStatement();
            lock.outbox().beforeStatement(spaces, roles);
        } else if (!lock.plan().isEmpty() && !hasChanged()) {
            lock.beforeStatement(); // a later statement of the flush may change cached data
        }
    }

    /** Waits for the end of {@link #collect}, which may revert a role's lock. Without a transaction, Hibernate's callbacks release the locks. */
    private void limitSize() {
        if (timing == LockTiming.PER_CHANGE || collected != null) {
            return;
        }
        while (batch.hasTooManyKeys(transaction.get())) {
            batch.escalate(role -> lockAll(role, ClearCause.TOO_MANY_ROWS));
        }
        if (batch.dropCallbacksIfDue()) {
            transaction.get().writers().forEach(each -> each.items.stopFilling());
        }
        lock.renew(batch.escalated());
    }

    /** Returns whether the transaction has so many keys that it locks the role instead. */
    public boolean isEscalated(RoleHandle role) {
        return batch.escalated().contains(role);
    }

    /** Returns false if the transaction is too large to cache what it writes. */
    public boolean acceptsFills() {
        return items.acceptsFills();
    }

    /** Acquires the locks that {@code locking} requests, with one command at most. */
    private void collect(Runnable locking) {
        if (timing == LockTiming.DEFERRED || collected != null) {
            locking.run();
            return;
        }
        Map<RoleHandle, RoleLock> before = Map.copyOf(roles.asMap());
        LockRequest locks = new LockRequest(new ArrayList<>(), new LinkedHashMap<>(), List.of());
        collected = locks;
        try {
            locking.run();
            trace.publish();
            lock.acquireSkippedIfNeeded();
            if (!locks.keys().isEmpty() || !locks.roleLocks().isEmpty()) {
                lock.acquireOrPostpone(locks);
            }
            if (purpose == Purpose.WRITE || hasChanged()) {
                registerForCompletion();
            }
        } catch (RuntimeException e) {
            revert(() -> {
                locks.keys().forEach(items::remove);
                locks.keys().forEach(spaces::remove);
                roles.restore(before);
            });
            throw e;
        } finally {
            collected = null;
        }
    }

    /** Without a transaction, releases the locks of statements when the flush ends, unless Hibernate holds others. */
    public void releaseAfterFlush() {
        if (timing.ownsTransaction() || flushListener != null) {
            return;
        }
        flushListener = new SessionEventListener() {
            @Override
            public void flushEnd(int entities, int collections) {
                if (timing == LockTiming.PER_CHANGE && unfinished.isEmpty() && reportedSpaces.isEmpty()) {
                    complete(true);
                }
            }
        };
        session.getEventListenerManager().addListener(flushListener);
    }

    /** Returns whether a stateless session without a transaction still has the lock of an earlier write, which may expire during the next. */
    private boolean isLeftOver() {
        return !isStateful() && timing != LockTiming.SYNCHRONIZED && lock.isHalfExpired();
    }

    void onLeave() {
        if (timing.ownsTransaction()) {
            timing = LockTiming.PER_CHANGE;
        }
    }

    private boolean hasChanged() {
        return !items.isEmpty() || !roles.asMap().isEmpty() || !conditional.isEmpty() || !spaces.isEmpty();
    }

    /** Avoids Hibernate's own {@code isEventSource} check, which joins the transaction; a join may be in progress. */
    private boolean isStateful() {
        return session instanceof EventSource;
    }

    private boolean isClosed() {
        return !session.isOpenOrWaitingForAutoClose();
    }

    boolean hasLocked(LockTarget key) {
        return items.contains(key);
    }

    boolean hasLockedSpace(LockTarget space) {
        return spaces.contains(space) || hasGuardsFor(space.key());
    }

    public boolean hasGuardsFor(Bytes space) {
        return guarded.contains(space);
    }

    long changedSince(RoleHandle role) {
        return Math.min(roles.lockedSince(role), conditional.atRiskSince(role));
    }

    public boolean isCleared(RoleHandle role) {
        return precautions.hasOtherLock() && roles.isCleared(role);
    }

    /** Locks keys whose change Hibernate does not know of. */
    public void lockUnreported(RoleHandle role, List<Bytes> keys) {
        items.discardFills(role);
        lockAliases(role, keys);
    }

    /** Locks further keys for a change, which Hibernate will not report as finished. */
    public void lockAliases(RoleHandle role, List<Bytes> keys) {
        collect(() -> keys.forEach(key -> lock(role, key)));
    }

    public void lock(RoleHandle role, Bytes key) {
        if (!mayWrite()) {
            // A refresh outside a transaction, whose completion is never reported.
            try {
                role.region().invalidate(key);
            } catch (CacheException e) {
                store.clearLater(Set.of(role));
            }
            return;
        }
        LockTarget target = new LockTarget(role, key);
        guarded.addAll(role.guardedSpaces());
        precautions.onLock();
        transaction.get().addWriter(this);
        trace.add(target);
        boolean isNew = !isEscalated(role) && items.add(target);
        if (isNew && connection.get().isExposed() && !isFlushingForCommit()) {
            discardFillsSoFar();
        }
        if (isNew) {
            requestKey(target);
        } else {
            lock.outbox().onRepeatedKey(target);
        }
        limitSize();
    }

    private boolean isFlushingForCommit() {
        if (commitFlush == null) {
            commitFlush = CommitFlushDetector.of(session);
        }
        return commitFlush.isCommit();
    }

    /** Returns false for a stateful session without a transaction, which locks only to refresh. */
    public boolean mayWrite() {
        return session.isTransactionInProgress()
                || !session.isEventSource()
                || session.getFactory().getSessionFactoryOptions().isAllowOutOfTransactionUpdateOperations();
    }

    public void lockAll(RoleHandle role, ClearCause cause) {
        trace.add(role, RoleLock.ALL);
        collect(() -> request(role, roles.addAll(role, cause)));
    }

    public void lockPart(RoleHandle role, RoleLock part) {
        trace.add(role, part);
        collect(() -> request(role, roles.addPart(role, part)));
    }

    private void request(RoleHandle role, @Nullable RoleLock grown) {
        precautions.onLock();
        transaction.get().addWriter(this);
        if (grown != null && collected != null) {
            collected.roleLocks().put(role, grown);
        }
    }

    /**
     * Runs {@code locking} before the commit if one of the checks fails, or at once if they cannot be made. They must follow the statements,
     * whose row locks keep later writers out.
     *
     * @param since without a conflict, nothing has changed; with one, the role's entries from before this timestamp are still valid
     */
    public void lockOnConflict(List<ConflictCheck> checks, RoleHandle role, long since, Runnable locking) {
        precautions.onLock();
        if (!detectsConflicts() || !conditional.add(checks, role, since, locking)) {
            locking.run();
        }
    }

    /**
     * As {@link #lockOnConflict}, for a session that {@linkplain #detectsConflicts detects conflicts}.
     *
     * @param isRuledOut is asked after all statements, and returns true if the checks are not needed
     */
    public void lockOnConflictUnless(
            BooleanSupplier isRuledOut, List<ConflictCheck> checks, RoleHandle role, long since, Runnable locking) {
        precautions.onLock();
        conditional.addUnless(isRuledOut, checks, role, since, locking);
    }

    /** Keeps the commit from caching the written state of a role. */
    public void discardFills(RoleHandle role) {
        items.discardFills(role);
    }

    /** The same for all keys that are locked by now, because their statements may be rolled back although the transaction commits. */
    void discardFillsSoFar() {
        items.discardFillsSoFar();
    }

    private void discardFillsIfAborted() {
        if (!items.isEmpty() && !connection.get().canCommit()) {
            discardFillsSoFar();
        }
    }

    public boolean detectsConflicts() {
        return timing == LockTiming.DEFERRED && store.detectsConflicts();
    }

    /**
     * Marks a query space as changed. Called once before and once after the change. Without a transaction, a space that
     * is reported only once stays locked until the lock expires.
     */
    public void markSpaceChanged(RegionHandle timestamps, Bytes space) {
        LockTarget target = LockTarget.ofSpace(timestamps, space);
        if (timing == LockTiming.DEFERRED && cleanup.isPending() && session.isTransactionInProgress()) {
            cleanup.add(() -> markSpaceChanged(timestamps, space));
            return;
        }
        if (reportedSpaces.contains(target)) {
            finishChange(target);
            return;
        }
        if (timing == LockTiming.COMMITTING && !session.isTransactionInProgress()) {
            return; // the second call for a child session's change, which that session has locked, or for a discarded
            // cleanup
        }
        lockSpace(timestamps, space);
        reportedSpaces.add(target);
        if (timing == LockTiming.PER_CHANGE) {
            unfinished.add(target);
        }
    }

    public void lockSpace(RegionHandle timestamps, Bytes space) {
        LockTarget target = LockTarget.ofSpace(timestamps, space);
        precautions.onLock();
        recordWrite();
        trace.add(target);
        if (spaces.add(target)) {
            requestKey(target);
        }
    }

    private void requestKey(LockTarget target) {
        if (timing == LockTiming.DEFERRED) {
            lock.defer(target);
            return;
        }
        if (collected != null) {
            collected.keys().add(target);
            return;
        }
        try {
            lock.acquireOrPostpone(new LockRequest(List.of(target), Map.of(), List.of()));
        } catch (CacheException e) {
            revert(() -> {
                items.remove(target);
                spaces.remove(target);
            });
            throw e;
        }
        registerForCompletion();
        if (timing == LockTiming.PER_CHANGE) {
            unfinished.add(target);
        }
    }

    /** Reverts a rejected change, so that the session requests the lock again if it retries. */
    private void revert(Runnable removal) {
        removal.run();
        if (!hasChanged() && timing != LockTiming.SYNCHRONIZED) {
            transaction.get().removeWriter(this);
        }
    }

    /**
     * Records the value to cache when the key is unlocked, or null for none, and returns whether it may be cached.
     * Hibernate also reports a child session's writes to its parent.
     */
    public boolean fill(RoleHandle role, Bytes key, @Nullable Bytes value) {
        LockTarget target = new LockTarget(role, key);
        if (!items.contains(target)) {
            SessionLocks holder = transaction.get().findWriter(each -> each.items.contains(target));
            return holder != null && holder.fill(role, key, value);
        }
        boolean isFilled = items.fill(target, value);
        finishChange(target);
        return isFilled;
    }

    /**
     * Records the refreshed state of an entity that this transaction inserted. It is cached unless the entity changes
     * again.
     */
    public void recordRefresh(RoleHandle role, Bytes key, Bytes value) {
        items.recordRefresh(new LockTarget(role, key), value);
    }

    public void recordFlush(RoleHandle role, Bytes key, Bytes value) {
        items.recordFlush(new LockTarget(role, key), value);
    }

    /** Returns whether the value was recorded for the key's last change. */
    public boolean wasFlushed(RoleHandle role, Bytes key, Bytes value) {
        LockTarget target = new LockTarget(role, key);
        return transaction.get().findWriter(each -> each.items.wasFlushed(target, value)) != null;
    }

    public void recordVersion(RoleHandle role, Bytes key, long rowVersion) {
        items.recordVersion(new LockTarget(role, key), rowVersion);
    }

    /** Evicts the keys and query spaces that the transaction has changed so far, because the database has contradicted one of them. */
    public void evictChanged() {
        StaleKeys stale = new StaleKeys(store);
        batch.escalated().forEach(stale::addAll);
        allLocks().keys().forEach(stale::add);
        if (session.getFactory().getCache().getTimestampsCache().getRegion() instanceof RegionHandle timestamps) {
            guarded.forEach(space -> stale.add(LockTarget.ofSpace(timestamps, space)));
        }
        stale.evict();
    }

    /** Marks the change of a key as finished, and discards any value that the transaction wrote to it earlier. */
    public void release(RoleHandle role, Bytes key) {
        LockTarget target = new LockTarget(role, key);
        items.fill(target, null);
        finishChange(target);
    }

    private void finishChange(LockTarget target) {
        if (unfinished.remove(target) && unfinished.isEmpty()) {
            complete(true);
        }
    }

    /** Arranges to release the locks when a transaction that this session does not own completes. */
    private void registerForCompletion() {
        if (timing != LockTiming.PER_CHANGE || !session.isTransactionInProgress()) {
            return;
        }
        session.getTransactionCoordinator().getLocalSynchronizations().registerSynchronization(new Synchronization() {
            @Override
            public void beforeCompletion() {
                if (lock.outbox().mayHaveLostRows()) { // a JDBC batch may run only now
                    lock.outbox().write(allLocks());
                }
                discardFillsIfAborted();
            }

            @Override
            public void afterCompletion(int status) {
                if (timing == LockTiming.SYNCHRONIZED) {
                    timing = LockTiming.PER_CHANGE;
                }
                if (isStateful() && !isClosed()) {
                    return; // Hibernate notifies this session itself, after reporting its writes
                }
                complete(status == Status.STATUS_COMMITTED);
            }
        });
        timing = LockTiming.SYNCHRONIZED;
    }

    /** Releases the locks, and caches the written state if the changes were committed. */
    void complete(boolean successful) {
        if (lock.needsRelease()) {
            trace.publish();
        }
        if (timing == LockTiming.PER_CHANGE && purpose == Purpose.WRITE) {
            connection.get().afterWriteWithoutTransaction();
        }
        if (!successful) {
            releaseAfterFailure();
        } else if (lock.needsRelease() && transaction.get().hasUnansweredCommit()) {
            repair().holdUntilExpiry();
        } else if (lock.isHeld()) {
            if (timing == LockTiming.PER_CHANGE && connection.get().hasImplicitWrites()) {
                discardFillsSoFar();
            }
            roles.asMap().keySet().forEach(items::discardFills);
            lock.releaseWith(items).run();
            roles.countClears();
        }
        reset();
    }

    private void releaseAfterFailure() {
        rows.recordRollback(transaction.get().startTimestamp());
        lock.beforeRollbackRelease();
        discardFillsSoFar();
        CommitTracker commits = connection.get().commits();
        boolean mayHaveCommitted = purpose == Purpose.WRITE && hasChanged() && commits.mayHaveCommitted();
        if (!lock.needsRelease() && !mayHaveCommitted) {
            return;
        }
        RepairLock repair = repair();
        Runnable release = () -> {};
        if (lock.isHeld() || mayHaveCommitted) {
            release = lock.isHeld() ? lock.releaseWith(items) : repair::invalidate;
            roles.countClears();
        }
        commits.afterFailure(release, purpose == Purpose.WRITE ? repair::holdUntilExpiry : release);
    }

    /** Without a transaction, each statement is a commit. */
    public void onStatementFailure(RuntimeException failure) {
        if (timing == LockTiming.PER_CHANGE && lock.needsRelease() && CommitFailures.isOutcomeUnknown(failure)) {
            repair().holdUntilExpiry();
            reset();
        }
    }

    /** Locks the deferred changes while a statement commits them, and returns what to run after it. */
    Runnable lockForImplicitCommit() {
        if (!defersLocks() || !hasChanged() || isLockedForCommit) {
            return () -> {};
        }
        Runnable release = repair().acquire(lock.outbox()::beforeImplicitCommit);
        isLockedForCommit = true;
        return () -> {
            isLockedForCommit = false;
            release.run();
        };
    }

    @Override
    public boolean defersLocks() {
        return timing == LockTiming.DEFERRED && purpose == Purpose.WRITE;
    }

    /** In JTA, the session may have released its handle of the transaction's connection. */
    @Override
    @SuppressWarnings("ReferenceEquality") // one connection
    public Runnable lockIfOn(Connection other) {
        boolean mayBeOwn = !isClosed()
                && (SessionInternals.usesJta(session)
                        || (ConnectionObserver.isConnected(session)
                                && DriverConnections.of(ConnectionObserver.connectionOf(session))
                                        == DriverConnections.of(other)));
        return mayBeOwn ? lockForImplicitCommit() : () -> {};
    }

    private RepairLock repair() {
        return lock.repairOf(new LockRequest(allLocks().keys(), conditional.addTo(roles.asMap()), List.of()));
    }

    private void reset() {
        lock.reset();
        trace.end(store);
        items.clear();
        batch.reset();

        roles.restore(Map.of());
        conditional.clear();
        precautions.clear();

        rows.afterCompletion();
        cleanup.discard();
        spaces.clear();
        guarded.clear();
        reportedSpaces.clear();
        purpose = Purpose.READ;
        unfinished.clear();
        transaction.get().removeWriter(this);
    }
}
