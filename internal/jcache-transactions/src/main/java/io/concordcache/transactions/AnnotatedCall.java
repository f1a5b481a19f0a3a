package io.concordcache.transactions;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A call of an annotated method, which holds the locks of its keys from before the method until {@link #complete}. Its caller's transaction holds them
 * if there is one. See docs/adr/0063-locks-before-methods.md. The steps of an asynchronous call may come from other threads. Methods block.
 */
public final class AnnotatedCall {
    /** How the method does its work. */
    public enum Work {
        /** Before it returns, and in its caller's transaction if there is one. */
        SYNCHRONOUS,

        /** Before it returns, in a transaction that it declares. */
        TRANSACTIONAL,

        /** Perhaps after it has returned, so that no transaction covers it. */
        ASYNCHRONOUS
    }

    private final TransactionCoordinator coordinator;
    private final Predicate<@Nullable String> isOwnTransaction;
    private final Precautions precautions = new Precautions();

    /** The puts and evictions that precede the method. Guarded by this, like {@link #precautions}. */
    private final List<TargetKey> earlyChanges = new ArrayList<>(0);

    /** The actions that undo {@link #hideResultsIn}. Guarded by this. */
    private final List<Runnable> reveals = new ArrayList<>(0);

    private volatile @Nullable CacheTransaction enclosing;
    private volatile @Nullable CacheTransaction own;
    private volatile boolean isRunning;
    private volatile boolean isRolledBack;
    private volatile boolean hasSilentRollback;
    private volatile boolean hasFailed;
    private volatile long enteredNanos;
    private boolean isLocked;
    private boolean isComplete;

    /** Whether the writes behind the call's puts may have happened outside of its present locks, or in another order. */
    private volatile boolean hasUnorderedValues;

    /** Whether a commit in the method has changed an entity, of which the method's result may have copied the earlier state. */
    private volatile boolean hasOutdatedCopies;

    /** Tests a DTO against the entities of the method's commits; null without one. */
    private @Nullable Predicate<VersionCopy> isOlderCopy;

    /** The method's own database transaction while it lasts. It borrows the locks, so that they do not refuse its values. */
    private @Nullable CacheTransaction borrower;

    /** The method's own database transaction once it is ending. */
    private @Nullable CacheTransaction ending;

    /** Whether the method may have written something that a rollback of its transaction does not undo. */
    private boolean mayHaveCommitted;

    /** Whether the method's last transaction has ended without a commit. */
    private boolean hasFailedTransaction;

    /** The method's last transaction, once its commit has begun. */
    private @Nullable CacheTransaction committing;

    /**
     * @param enclosing the transaction in which the method runs, or null
     * @param isOwnTransaction tests whether a transaction of this name is the one that the method itself declares
     */
    public AnnotatedCall(
            TransactionCoordinator coordinator,
            @Nullable CacheTransaction enclosing,
            Predicate<@Nullable String> isOwnTransaction) {
        this.coordinator = coordinator;
        this.enclosing = enclosing;
        this.isOwnTransaction = isOwnTransaction;
    }

    /** Returns the transaction that the call's changes belong to; null if they are immediate. */
    public @Nullable CacheTransaction transaction() {
        CacheTransaction outer = enclosing;
        return outer == null ? own : outer;
    }

    private synchronized CacheTransaction holder() {
        CacheTransaction outer = enclosing;
        if (outer != null) {
            return outer;
        }
        CacheTransaction held = own;
        if (held == null) {
            held = withoutDatabase();
            own = held;
        }
        return held;
    }

    private CacheTransaction withoutDatabase() {
        return new CacheTransaction(coordinator.mark(), CacheTransaction.Mode.COMMITTED, PersistenceContexts.UNKNOWN);
    }

    /** Returns the transaction for an eviction after the method; null if it is immediate, because the call has locked nothing in that cache. */
    public @Nullable CacheTransaction transactionOfEviction(CacheTarget target) {
        return enclosing == null && own instanceof CacheTransaction held && !held.hasChangesIn(target)
                ? null
                : transaction();
    }

    /**
     * Returns the transaction for a put; null if it is immediate. A transaction does not cache what it passes to a writer, so a call without one
     * unlocks that cache first.
     */
    public synchronized @Nullable CacheTransaction transactionOfPut(CacheTarget target) {
        CacheTransaction held = own;
        if (enclosing != null
                || held == null
                || isRolledBack()
                || hasOutdatedCopies
                || (target.hasSoftLocks() && (hasUnorderedValues || !target.writesThrough()))) {
            return transaction();
        }
        CacheTransaction part = withoutDatabase();
        part.adopt(held, target::equals);
        var _ = part.complete(true); // the put fails for the same reason
        return null;
    }

    /** Announces a change that is going to follow the method. */
    public synchronized void expect(ExpectedChange change) {
        precautions.add(change);
    }

    /**
     * Locks the expected changes, and throws the first failure that the application does not tolerate. The method must then not run.
     * Locks them again after {@link #complete}, for a publisher that repeats its work.
     */
    public synchronized void lock(Work work) {
        if (isComplete) {
            isComplete = false;
            hasUnorderedValues = true;
            hasFailed = false;
            own = null;
            earlyChanges.forEach(each -> holder().reserveResults(each.target(), each.key()));
        }
        if (isLocked || precautions.isEmpty()) {
            return;
        }
        isLocked = true;
        CacheTransaction holder = holder();
        try {
            precautions.lock(holder, work == Work.TRANSACTIONAL || (work == Work.SYNCHRONOUS && enclosing != null));
        } finally {
            if (enclosing == null) {
                holder.restartAt(coordinator.mark());
            }
        }
    }

    /** Applies an eviction that precedes the method, and keeps the key locked until the call ends. The key is null for all entries. */
    public synchronized void evictEarly(CacheTarget target, @Nullable Object key, Work work) {
        boolean isInTransaction = enclosing != null || work == Work.TRANSACTIONAL;
        if (!isInTransaction && !((target.mayHoldResults() || target.mayBeResult(key)) && target.hasSoftLocks())) {
            var _ = target.remove(key);
            return;
        }
        CacheTransaction holder = transactionOfEarlyChange(target, key);
        // The method's own loads are hidden and discarded, so those that a clear admits follow its writes.
        var _ = holder.evict(target, key, key == null ? Eviction.AFTER_WRITES : Eviction.ANY_TIME);
        if (!isInTransaction) {
            holder.spareLaterDirectPuts(target, key);
        }
    }

    /** Returns the transaction for a put that precedes the method; null if it is immediate. Its value is dropped if the method fails. */
    public synchronized @Nullable CacheTransaction transactionOfEarlyPut(CacheTarget target, Object key) {
        return enclosing == null && (!target.hasSoftLocks() || target.writesThrough())
                ? null
                : transactionOfEarlyChange(target, key);
    }

    private CacheTransaction transactionOfEarlyChange(CacheTarget target, @Nullable Object key) {
        earlyChanges.add(new TargetKey(target, key));
        return holder();
    }

    /** Call just before the method, and {@link #exit} just after it, on the same thread. */
    public void enter() {
        isRunning = true;
        enteredNanos = System.nanoTime();
        keepRenewing(transaction());
        if (enclosing instanceof CacheTransaction outer) {
            hideResultsIn(outer);
        }
        coordinator.push(this);
    }

    /** A method that clears a cache, or whose key is unknown, may outdate any result, and its transaction sees that write at once. */
    private synchronized void hideResultsIn(CacheTransaction transaction) {
        if (hasChanges()) {
            precautions.postponedTargets().forEach(target -> reveals.add(transaction.hideResults(target)));
            earlyChanges.stream()
                    .filter(change -> change.key() == null)
                    .forEach(change -> reveals.add(transaction.hideResults(change.target())));
        }
    }

    private void keepRenewing(@Nullable CacheTransaction holder) {
        if (holder != null && hasChanges()) {
            holder.renewWhile(() -> isRunning);
        }
    }

    private synchronized boolean hasChanges() {
        return !precautions.isEmpty() || !earlyChanges.isEmpty();
    }

    /** Call inside the method's advice. Takes the postponed locks if the transaction that the method declares is missing. */
    public synchronized void requireTransaction() {
        if (enclosing == null && borrower == null && precautions.hasPostponed()) {
            precautions.lockPostponed(holder());
        }
    }

    /** Returns whether the method is in its own transaction, which must not commit before {@link #lockBeforeCommit}. */
    public synchronized boolean needsResultBeforeCommit() {
        return borrower != null && precautions.isIncomplete();
    }

    /** Locks what the returned method is certain to change. Throws like {@link #lock}, which rolls its transaction back. */
    public synchronized void lockBeforeCommit(List<ExpectedChange> certain) {
        precautions.lockCertain(Objects.requireNonNull(borrower), certain);
    }

    public synchronized void exit() {
        isRunning = false;
        if (Providers.watchSilentRollbacks(enteredNanos).getAsBoolean()) {
            hasSilentRollback = true;
        }
        reveals.forEach(Runnable::run);
        reveals.clear();
        coordinator.pop();
        discardLoads(transaction());
    }

    /** What the method has loaded under its locks may precede its writes. */
    private synchronized void discardLoads(@Nullable CacheTransaction holder) {
        if (holder != null) {
            earlyChanges.forEach(each -> holder.discardLoads(each.target(), each.key()));
            precautions.discardLoads(holder);
        }
    }

    /** Follows an exception of the method, on its thread. Never fails. */
    public synchronized void afterFailure(Throwable failure) {
        invalidate(!mayHaveCommitted && (enclosing != null || isRolledBack));
        boolean mayAutoCommit = enclosing == null && !hasFailedTransaction;
        if (committing != null && DatabaseFailures.mayStillCommit(failure)) {
            coordinator.afterUnknownOutcome(committing);
        } else if (mayAutoCommit && DatabaseFailures.mayStillCommit(failure)) {
            afterUnknownOutcome();
        }
    }

    /** Follows the failure of an asynchronous result. Never fails. */
    public synchronized void afterLateFailure(Throwable failure) {
        afterInterruption();
        if (DatabaseFailures.mayStillRun(failure)) {
            afterUnknownOutcome();
        }
    }

    /** Records that the method may have made any of its writes, but that its result is not known or not valid. Never fails. */
    public synchronized void afterInterruption() {
        invalidate(false);
    }

    private void invalidate(boolean isCovered) {
        hasFailed = true;
        if (hasChanges()) {
            dropEarlyValues();
            precautions.invalidate(holder(), isCovered);
        }
    }

    /** Follows a failure of a method that may have modified the arguments from which its keys are computed. Never fails. */
    public synchronized void lockAlso(List<ExpectedChange> changes) {
        if (!isRolledBack || mayHaveCommitted) {
            changes.stream()
                    .filter(change -> change.key() != null)
                    .forEach(change -> holder().reserveResults(change.target(), change.key()));
        }
    }

    private void dropEarlyValues() {
        earlyChanges.forEach(each -> holder().dropValue(each.target(), each.key()));
    }

    /** Replaces {@link #afterFailure} for an exception after which, as the annotation declares, the entry is still right. */
    public synchronized void keepEntries() {
        hasFailed = true;
        if (hasChanges()) {
            precautions.undoAll(holder());
        }
    }

    /** Follows a method whose work is pending. If it outlasts its caller's transaction, the call locks its keys again. Does not block without one. */
    public void continueAsynchronously() {
        if (enclosing instanceof CacheTransaction outer && hasChanges()) {
            var _ = outer.completed().thenRun(this::leaveTransaction);
        }
    }

    private synchronized void leaveTransaction() {
        enclosing = null;
        if (!isComplete) {
            earlyChanges.forEach(each -> holder().reserveResults(each.target(), each.key()));
            precautions.relock(holder());
        }
    }

    /** Returns whether the method has returned after a rollback, so that its result must not be cached. */
    public boolean isRolledBack() {
        return isRolledBack || hasSilentRollback;
    }

    /** Follows a put of this call. Drops a value that the enclosing transaction would store although an inner one has rolled back. */
    public void dropIfRolledBack(CacheTarget target, Object key) {
        if (enclosing instanceof CacheTransaction outer && hasSilentRollback) {
            outer.dropValue(target, key);
        }
    }

    /** Keeps the values of a call without a transaction from being stored, because the time of their writes is not known. */
    public void distrustValues() {
        hasUnorderedValues = true;
    }

    /** Releases the call's own locks, and stores its values. See {@link CacheTransaction#complete}. */
    public synchronized @Nullable RuntimeException complete() {
        CacheTransaction holder = transaction();
        if (holder != null && isLocked && !hasFailed) {
            precautions.undo(holder, change -> change.certainty() == ExpectedChange.Certainty.IF_RESULT_MATCHES);
        }
        if (holder != null && hasOutdatedCopies) {
            holder.dropCopies();
        }
        if (holder != null && isOlderCopy != null) {
            holder.dropVersions(isOlderCopy);
        }
        isLocked = false;
        isComplete = true;
        CacheTransaction held = own;
        if (held != null && hasUnorderedValues) {
            held.dropValues();
        }
        if (held != null && hasSilentRollback && !isRolledBack) {
            held.rollBackTo(0);
        }
        return held == null ? null : held.complete(!isRolledBack);
    }

    // The events of the calling thread's transactions

    /** A transaction that has begun directly in this call. */
    synchronized void afterBegin(CacheTransaction inner, @Nullable String name) {
        committing = null;
        if (enclosing == null && borrower == null && isOwnTransaction.test(name)) {
            borrower = inner;
            hideResultsIn(inner);
            mayHaveCommitted |= ending != null && !isRolledBack;
            isRolledBack = false;
            if (own instanceof CacheTransaction held) {
                inner.adopt(held, target -> true);
                keepRenewing(inner);
            }
        }
    }

    void afterAnyBegin() {
        hasFailedTransaction = false;
    }

    void setCommitting(CacheTransaction inner) {
        committing = inner;
    }

    synchronized void beforeCommit(CacheTransaction inner) {
        if (hasChanges()) {
            inner.onFlushedChange(() -> hasOutdatedCopies = true);
            Predicate<VersionCopy> isOlder = inner.findOlderCopies();
            isOlderCopy = isOlderCopy == null ? isOlder : isOlderCopy.or(isOlder);
        }
        if (inner.equals(borrower)) {
            takeLocksBack(inner);
        } else {
            mayHaveCommitted = true;
            discardLoads(inner);
        }
        beforeDurableWrites();
    }

    private void beforeDurableWrites() {
        if (hasChanges()) {
            CacheTransaction holder = Objects.requireNonNullElseGet(borrower, this::holder);
            precautions.reservePostponed(holder);
            holder.renew();
        }
    }

    synchronized void beforeSuspension(CacheTransaction suspended) {
        if (suspended.equals(enclosing) || suspended.equals(borrower)) {
            mayHaveCommitted = true;
            beforeDurableWrites();
        }
    }

    private void takeLocksBack(CacheTransaction inner) {
        borrower = null;
        ending = inner;
        discardLoads(inner);
        if (hasChanges()) {
            holder().adopt(
                            inner,
                            target -> precautions.concerns(target)
                                    || earlyChanges.stream()
                                            .anyMatch(each -> each.target().equals(target)));
        }
    }

    synchronized void afterRollback(CacheTransaction inner) {
        hasFailedTransaction = true;
        if (inner.equals(borrower)) {
            takeLocksBack(inner);
        }
        if (inner.equals(ending)) {
            isRolledBack = true;
            holder().dropValues(); // the method may be retried
        }
    }

    void afterSilentRollback() {
        hasFailedTransaction = true;
        hasSilentRollback = true;
    }

    /** Leaves the keys locked, because the database may still commit. */
    synchronized void afterUnknownOutcome() {
        hasSilentRollback = true; // the method may catch the exception
        if (hasChanges()) {
            CacheTransaction holder = holder();
            precautions.reservePostponed(holder);
            if (precautions.hasLocks() || !earlyChanges.isEmpty()) {
                holder.markInDoubt();
            }
        }
    }
}
