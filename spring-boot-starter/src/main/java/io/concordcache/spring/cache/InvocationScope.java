package io.concordcache.spring.cache;

import io.concordcache.spring.compat.SpringCheck;
import io.concordcache.spring.compat.TransactionNames;
import io.concordcache.transactions.AnnotatedCall;
import io.concordcache.transactions.CacheTarget;
import io.concordcache.transactions.CacheTransaction;
import io.concordcache.transactions.Eviction;
import io.concordcache.transactions.GuardedLoad;
import java.lang.reflect.Method;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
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
final class InvocationScope implements AnnotatedCall.Description {
    /** Spring resolves all caches of a call on its thread, before any method runs; {@link SpringCheck} verifies that. */
    private static final ThreadLocal<@Nullable InvocationScope> CURRENT = new ThreadLocal<>();

    /** What the method has returned to its transaction. */
    record Result(@Nullable Object value) {}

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
    private final Consumer<@Nullable Result> dryRun;
    private final Thread caller = Thread.currentThread();
    private Phase phase = Phase.BEFORE_METHOD;
    private @Nullable AnnotatedCall call;
    private @Nullable Result result;
    private @Nullable BiConsumer<CacheTarget, @Nullable Object> prediction;
    private @Nullable OffloadedLookup lastLookup;
    private boolean hasThrown;
    private boolean mayOwnTransaction;
    private boolean hasChanges;
    private boolean hasEarlyChanges;
    private boolean hasFailedRefresh;
    private boolean isRefreshing;
    private List<GuardedLoad> refreshes = List.of();

    /**
     * @param writes null for an annotation of JSR-107, which has one cache and no asynchronous results
     * @param dryRun resolves the caches again, and evicts what the call will change; receives null if the result is not known
     */
    InvocationScope(
            TransactionTracker transactions,
            Method method,
            Object target,
            @Nullable InvocationWrites writes,
            Consumer<@Nullable Result> dryRun) {
        this.transactions = transactions;
        this.method = method;
        this.target = target;
        this.writes = writes;
        this.dryRun = dryRun;
    }

    static @Nullable InvocationScope current() {
        return CURRENT.get();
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
    BiConsumer<CacheTarget, @Nullable Object> prediction() {
        return prediction;
    }

    /** Records that an annotation changes one of Concord's caches. */
    void expectChanges() {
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
        if (call == null) {
            CacheTransaction enclosing = transactions.current();
            mayOwnTransaction =
                    enclosing == null || transactions.suspendsTransaction(method, AopUtils.getTargetClass(target));
            call = new AnnotatedCall(transactions.coordinator(), enclosing, this);
        }
        return call;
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
        } finally {
            CURRENT.set(outer);
            phase = Phase.RETURNED;
            failure = call == null ? null : call.complete();
        }
        if (failure != null && writes != null) {
            writes.fail(failure);
        } else if (failure != null) {
            throw failure;
        }
        return returned;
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
            hasThrown = false; // its writes may take effect all the same
            running.afterFailure(e.getOriginal());
            throw e;
        } finally {
            phase = Phase.AFTER_METHOD;
            running.exit();
        }
    }

    /** Calls the method from inside its transaction, and records how it ended. */
    @Nullable
    Object capture(MethodInvocation invocation) throws Throwable {
        if (!invocation.getMethod().equals(method)) {
            return invocation.proceed();
        }
        hasThrown = false; // it may be retried
        try {
            Object value = invocation.proceed();
            result = new Result(value);
            return value;
        } catch (Throwable e) {
            hasThrown = true;
            throw e;
        }
    }

    @Override
    public void predictChanges(BiConsumer<CacheTarget, @Nullable Object> changes) {
        // Spring resolves the cache of a JSR-107 annotation only when it changes it.
        if (writes == null ? hasEarlyChanges : !hasChanges || hasThrown) {
            return;
        }
        InvocationScope inner = CURRENT.get();
        CURRENT.set(this);
        prediction = changes;
        try {
            dryRun.accept(result);
        } finally {
            prediction = null;
            CURRENT.set(inner);
        }
    }

    @Override
    public boolean owns(@Nullable String transactionName) {
        return mayOwnTransaction && TransactionNames.isOf(method, AopUtils.getTargetClass(target), transactionName);
    }

    boolean isRolledBack() {
        return call != null && call.isRolledBack();
    }

    /** Returns the transaction of a change; null if it is immediate. */
    private @Nullable CacheTransaction transactionOfChange() {
        if (!isInCall()) {
            return transactions.current();
        }
        CacheTransaction transaction = call().transaction();
        if (phase != Phase.BEFORE_METHOD) {
            return transaction;
        }
        hasEarlyChanges = true;
        return transaction == null && transactions.beginsTransaction(method, AopUtils.getTargetClass(target))
                ? call().upcomingTransaction()
                : transaction;
    }

    /** Applies the put of an annotation. */
    void put(SpringCache cache, Object key, @Nullable Object value) {
        cache.putGuarded(key, value, transactionOfChange());
        if (isInCall()) {
            call().dropIfRolledBack(cache.target(), key);
        }
    }

    /** Applies the eviction of an annotation; the key is null for all entries. */
    void evict(CacheTarget cache, @Nullable Object key) {
        CacheTransaction transaction = transactionOfChange();
        boolean isEarly = isInCall() && phase == Phase.BEFORE_METHOD;
        if (isEarly) {
            call().recordEarlyEviction(transaction, cache, key);
        }
        if (transaction == null && writes != null) {
            transaction = writes.evictionGroup(transactions.coordinator());
        }
        var _ = transaction == null
                ? cache.remove(key)
                : transaction.evict(cache, key, isEarly ? Eviction.ANY_TIME : Eviction.AFTER_WRITES);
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
