package io.concordcache.spring.cache;

import io.concordcache.spring.compat.SpringCheck;
import io.concordcache.spring.compat.TransactionNames;
import io.concordcache.transactions.AnnotatedCall;
import io.concordcache.transactions.CacheFailures;
import io.concordcache.transactions.CacheTarget;
import io.concordcache.transactions.CacheTransaction;
import io.concordcache.transactions.Eviction;
import io.concordcache.transactions.ExpectedChange;
import io.concordcache.transactions.GuardedLoad;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.cache.interceptor.CacheOperationInvoker;

/**
 * One call of an annotated method: decides which transaction its changes belong to, and whether it refreshes an entry. The changes of an
 * asynchronous result may come from other threads; these belong to that thread's transaction.
 */
final class InvocationScope {
    /** Spring resolves all caches of a call on its thread, before any method runs; {@link SpringCheck} verifies that. */
    private static final ThreadLocal<@Nullable InvocationScope> CURRENT = new ThreadLocal<>();

    /** What the method has returned to its transaction. */
    record Result(@Nullable Object value) {}

    /** The annotations of the method. */
    interface Annotations {
        /** Resolves the caches again, and makes the changes that follow the method. The result is null if it is not known. */
        void dryRun(ChangePredictor predictor, @Nullable Result result);

        /** Returns whether the method also caches its result in this cache. */
        default boolean loads(String cache) {
            return false;
        }

        /** Returns whether they declare that the entries are still right after this exception. */
        default boolean keepsEntriesAfter(Throwable failure) {
            return false;
        }
    }

    private enum Phase {
        BEFORE_METHOD,
        IN_METHOD,
        AFTER_METHOD,
        RETURNED
    }

    private final TransactionTracker transactions;
    private final Method method;
    private final Object target;
    private final @Nullable InvocationWrites writes;
    private final Annotations annotations;
    private final Thread caller = Thread.currentThread();
    private volatile Phase phase = Phase.BEFORE_METHOD;
    private volatile @Nullable AnnotatedCall call;
    private @Nullable ChangePredictor prediction;
    private @Nullable OffloadedLookup lastLookup;
    private volatile boolean hasReportedOutage;

    /** Tells whether the method has read from a replica; null if it changes no cache. */
    private volatile @Nullable Supplier<Duration> lag;

    private boolean hasPredicted;
    private boolean hasChanges;
    private boolean hasEarlyChanges;
    private boolean hasFailedRefresh;
    private boolean isRefreshing;
    private List<GuardedLoad> refreshes = List.of();

    /** @param writes null for an annotation of JSR-107, which has one cache and no asynchronous results */
    InvocationScope(
            TransactionTracker transactions,
            Method method,
            Object target,
            @Nullable InvocationWrites writes,
            Annotations annotations) {
        this.transactions = transactions;
        this.method = method;
        this.target = target;
        this.writes = writes;
        this.annotations = annotations;
    }

    static @Nullable InvocationScope current() {
        return CURRENT.get();
    }

    /** Returns the scope of a call of this bean whose annotations are being handled; null if Concord's interceptor has not seen that call. */
    static @Nullable InvocationScope outsideMethodOf(Object bean) {
        InvocationScope scope = CURRENT.get();
        return scope != null && scope.phase != Phase.IN_METHOD && scope.target.getClass() == bean.getClass()
                ? scope
                : null;
    }

    /** Returns the scope of a JSR-107 annotation; null with an interceptor that Concord could not replace. */
    static @Nullable InvocationScope ofJsr107() {
        InvocationScope scope = CURRENT.get();
        return scope != null && scope.writes == null ? scope : null;
    }

    /** Returns whether the thread is in Spring's code around a method with a JSR-107 annotation. Its {@code doPut} cannot be overridden. */
    static boolean isHandlingJsr107() {
        InvocationScope scope = ofJsr107();
        return scope != null && scope.phase != Phase.IN_METHOD;
    }

    @Nullable
    InvocationWrites writes() {
        return writes;
    }

    /** Returns what receives the changes during a dry run; otherwise null. */
    @Nullable
    ChangePredictor prediction() {
        return prediction;
    }

    /** Records that an annotation changes one of Concord's caches. */
    void expectChanges(Executor pool) {
        if (!hasChanges && writes != null) {
            writes.expectChanges(pool);
            if (writes.isAsynchronous()) {
                writes.releaseWithResult(call());
            }
        }
        hasChanges = true;
    }

    /** Chains the lookups of the call's annotations, in their order. */
    void addLookup(OffloadedLookup lookup) {
        if (lastLookup != null) {
            lastLookup.continueWith(lookup);
        }
        lastLookup = lookup;
    }

    private boolean isInCall() {
        return Thread.currentThread().equals(caller) && phase != Phase.RETURNED;
    }

    private AnnotatedCall call() {
        AnnotatedCall known = call;
        if (known == null) {
            Class<?> type = AopUtils.getTargetClass(target);
            CacheTransaction current = transactions.current();
            known = new AnnotatedCall(
                    transactions.coordinator(),
                    current == null || transactions.suspendsTransaction(method, type) ? null : current,
                    name -> TransactionNames.isOf(method, type, name));
            call = known;
        }
        return known;
    }

    private boolean isAsynchronous() {
        return writes != null && writes.isAsynchronous();
    }

    private AnnotatedCall.Work work() {
        if (isAsynchronous()) {
            return AnnotatedCall.Work.ASYNCHRONOUS;
        }
        return transactions.beginsTransaction(method, AopUtils.getTargetClass(target))
                ? AnnotatedCall.Work.TRANSACTIONAL
                : AnnotatedCall.Work.SYNCHRONOUS;
    }

    /** Returns whether the method is going to run in a transaction that covers all its work. */
    boolean isTransactional() {
        return !isAsynchronous() && (work() == AnnotatedCall.Work.TRANSACTIONAL || transactions.current() != null);
    }

    /** Runs Spring's handling of the call. */
    @Nullable
    Object run(Supplier<@Nullable Object> handling) {
        InvocationScope outer = CURRENT.get();
        CURRENT.set(this);
        Object returned;
        RuntimeException failure;
        try {
            returned = withRefreshes(handling);
        } catch (RuntimeException | Error e) {
            if (!(e instanceof CacheOperationInvoker.ThrowableWrapper) && phase == Phase.AFTER_METHOD) {
                call().afterInterruption(); // for example, a key expression has failed
            }
            throw e;
        } finally {
            CURRENT.set(outer);
            phase = Phase.RETURNED;
            failure = endCall();
        }
        if (failure != null && writes != null) {
            writes.fail(failure);
        } else if (failure != null) {
            throw failure;
        }
        return returned;
    }

    private @Nullable RuntimeException endCall() {
        AnnotatedCall made = call;
        if (made != null && writes != null && writes.changesCaches()) {
            made.continueAsynchronously();
            return null;
        }
        return made == null ? null : made.complete();
    }

    /** A refresh looks like a miss to Spring. If it fails, a second attempt hits, unless the failure may have marked a transaction for rollback. */
    private @Nullable Object withRefreshes(Supplier<@Nullable Object> handling) {
        Throwable failure = null;
        try {
            return handling.get();
        } catch (CacheOperationInvoker.ThrowableWrapper e) {
            failure = e.getOriginal();
            if (refreshes.isEmpty() || !isHidden(failure, transactions.current())) {
                throw e;
            }
        } finally {
            for (int i = 0; i < refreshes.size(); i++) {
                refreshes.get(i).endRefresh(failure);
            }
        }
        hasFailedRefresh = true;
        return handling.get();
    }

    /** Returns whether the caller gets the cached value after this failure of a refresh. */
    static boolean isHidden(@Nullable Throwable failure, @Nullable CacheTransaction transaction) {
        return transaction == null && failure instanceof Exception && !(failure instanceof InterruptedException);
    }

    /** Locks the keys that the annotations are going to change. Throws if the method must not run. */
    void lockAhead() {
        List<ExpectedChange> expected = hasPredicted ? List.of() : predict(null);
        hasPredicted = true;
        if (expected.isEmpty()) {
            return;
        }
        lag = transactions.noticedLag(isAsynchronous()).watch(System.nanoTime());
        AnnotatedCall locking = call();
        AnnotatedCall.Work work = work();
        Runnable lock = () -> {
            expected.forEach(locking::expect);
            locking.lock(work);
        };
        if (writes == null) {
            lock.run();
        } else {
            writes.lock(lock);
        }
    }

    /** Calls the method. */
    @Nullable
    Object invoke(CacheOperationInvoker invoker) {
        if (!isInCall()) {
            return invoker.invoke();
        }
        phase = Phase.IN_METHOD;
        AnnotatedCall running = call();
        running.enter();
        try {
            return invoker.invoke();
        } catch (CacheOperationInvoker.ThrowableWrapper e) {
            if (annotations.keepsEntriesAfter(e.getOriginal())) {
                running.keepEntries();
            } else {
                running.afterFailure(e.getOriginal());
                lockModifiedKeys(running, e.getOriginal());
            }
            throw e;
        } finally {
            phase = Phase.AFTER_METHOD;
            running.exit();
        }
    }

    private void lockModifiedKeys(AnnotatedCall failed, Throwable failure) {
        try {
            failed.lockAlso(predict(null));
        } catch (RuntimeException e) {
            failure.addSuppressed(e);
        }
    }

    /** Calls the method from inside its transaction, and locks what its result settles before that commits. */
    @Nullable
    Object capture(MethodInvocation invocation) throws Throwable {
        AnnotatedCall running = call;
        if (running == null || isAsynchronous() || !invocation.getMethod().equals(method)) {
            return invocation.proceed();
        }
        running.requireTransaction();
        Object value = invocation.proceed();
        if (running.needsResultBeforeCommit()) {
            running.lockBeforeCommit(predict(new Result(value)));
        }
        return value;
    }

    private List<ExpectedChange> predict(@Nullable Result result) {
        // Spring resolves the cache of a JSR-107 annotation only when it changes it.
        if (writes == null ? hasEarlyChanges : !hasChanges) {
            return List.of();
        }
        InvocationScope outer = CURRENT.get();
        ChangePredictor predictor = new ChangePredictor(() -> hasReportedOutage = true);
        CURRENT.set(this);
        prediction = predictor;
        try {
            annotations.dryRun(predictor, result);
        } finally {
            prediction = null;
            CURRENT.set(outer);
        }
        return predictor.changes();
    }

    /** An error handler that has tolerated the failure of a lock does not learn of the same outage again. The change is still deferred. */
    Runnable reportingOutagesOnce(Runnable change) {
        return () -> {
            try {
                change.run();
            } catch (RuntimeException e) {
                if (!hasReportedOutage || !CacheFailures.isOutage(e)) {
                    throw e;
                }
            }
        };
    }

    boolean isRolledBack() {
        return call instanceof AnnotatedCall made && made.isRolledBack();
    }

    /** Returns the transaction of the thread on which an asynchronous result arrives; null if the change belongs to the call. */
    private @Nullable CacheTransaction laterTransaction() {
        return isInCall() ? null : transactions.current();
    }

    /** Applies the put of an annotation. A value from a replica may precede an earlier change of its key, so it only evicts. */
    void put(SpringCache cache, Object key, @Nullable Object value) {
        if (lag instanceof Supplier<Duration> source
                && !source.get().isZero()
                && !cache.target().writesThrough()) {
            evict(cache.target(), key);
            return;
        }
        CacheTransaction transaction = laterTransaction();
        if (transaction == null && writes == null && phase == Phase.BEFORE_METHOD) {
            hasEarlyChanges = true;
            transaction = call().transactionOfEarlyPut(cache.target(), key);
        } else if (transaction == null) {
            transaction = call().transactionOfPut(cache.target());
        }
        cache.putGuarded(key, value, transaction);
        call().dropIfRolledBack(cache.target(), key);
    }

    /** Applies an eviction that follows the method; the key is null for all entries. */
    void evict(CacheTarget cache, @Nullable Object key) {
        CacheTransaction later = laterTransaction();
        CacheTransaction transaction = later == null ? call().transactionOfEviction(cache) : later;
        var _ = transaction == null ? cache.remove(key) : transaction.evict(cache, key, Eviction.AFTER_WRITES);
    }

    /** Applies an eviction that precedes the method. One that only forces a load is not kept locked, since that would refuse the load. */
    void evictEarly(CacheTarget cache, @Nullable Object key) {
        hasEarlyChanges = true;
        if (call().transaction() == null && annotations.loads(cache.name())) {
            var _ = cache.remove(key);
        } else {
            call().evictEarly(cache, key, work());
        }
    }

    /** A method that also changes a cache must not run twice. */
    boolean mayRefresh() {
        return !hasChanges && !hasFailedRefresh;
    }

    /** Returns whether the method is going to run for a refresh, so that no other cache may answer. */
    boolean isRefreshing() {
        return isRefreshing;
    }

    void addRefresh(GuardedLoad refresh) {
        isRefreshing = true;
        if (isInCall()) {
            refreshes = Stream.concat(refreshes.stream(), Stream.of(refresh)).toList();
        } else {
            refresh.endRefresh(null); // the caller's thread may have left already
        }
    }
}
