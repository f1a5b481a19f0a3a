package io.concordcache.annotations;

import io.concordcache.transactions.AnnotatedCall;
import io.concordcache.transactions.CacheTarget;
import io.concordcache.transactions.CacheTransaction;
import io.concordcache.transactions.Eviction;
import io.concordcache.transactions.ExpectedChange;
import io.concordcache.transactions.ExpectedChange.Certainty;
import java.lang.annotation.Annotation;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import javax.cache.Cache;
import javax.cache.annotation.GeneratedCacheKey;
import org.jspecify.annotations.Nullable;

/** Handles the calls of one method that changes its cache: {@code @CachePut}, {@code @CacheRemove}, {@code @CacheRemoveAll} or {@code skipGet}. Thread-safe. */
final class PutRemoveHandler<A extends Annotation> {
    private final ResolvedMethod<A> resolved;
    private final CacheMethod<A> method;
    private final TransactionScopes transactions;
    private final AsyncCompletions completions;
    private final AsyncCalls<A> calls;

    PutRemoveHandler(ResolvedMethod<A> resolved, TransactionScopes transactions, AsyncCompletions completions) {
        this.resolved = resolved;
        this.method = resolved.method;
        this.transactions = transactions;
        this.completions = completions;
        this.calls = new AsyncCalls<>(resolved, transactions, completions.order);
    }

    @Nullable
    Object put(CallContext<A> context, Invocation invocation) throws Exception {
        return calls.call(context, invocation, this::handlePut);
    }

    @Nullable
    Object remove(CallContext<A> context, Invocation invocation) throws Exception {
        return calls.call(context, invocation, this::handleRemove);
    }

    @Nullable
    Object reload(CallContext<A> context, Invocation invocation) throws Exception {
        return calls.call(context, invocation, this::handleReload);
    }

    private @Nullable Object handlePut(CallContext<A> context, Invocation invocation) throws Exception {
        Object value = context.argument(method.valuePosition());
        Change change = new Change(context);
        return change.around(invocation, result -> {
            if (value == null) {
                change.invalidate();
                throw new NullPointerException(method
                        + ": the parameter marked @CacheValue is null, which a JSR-107 cache cannot store; "
                        + (method.afterInvocation() ? "the method has run" : "the method was not called"));
            }
            resolved.putValue(change.target, () -> change.put(value), value, "its @CacheValue");
        });
    }

    private @Nullable Object handleRemove(CallContext<A> context, Invocation invocation) throws Exception {
        Change change = new Change(context);
        return change.around(invocation, result -> {
            try {
                change.remove();
            } catch (RuntimeException e) {
                resolved.meter.error();
                throw e;
            }
            resolved.meter.removal();
        });
    }

    /** Such a method may itself update the data source, so a value that is cached concurrently may be older. */
    private @Nullable Object handleReload(CallContext<A> context, Invocation invocation) throws Exception {
        Change change = new Change(context);
        Cache<?, ?> exceptions = resolved.exceptionResolver == null
                ? null
                : resolved.cacheUnlessFull(resolved.exceptionResolver, context);
        if (change.cache == null) {
            resolved.meter.fallback();
        } else {
            resolved.meter.miss();
        }
        Supplier<Duration> lag = transactions.replicaLag.watch(System.nanoTime());
        Predicate<Object> storeResult = value -> change.reload(change.target, value, lag.get());
        Predicate<Object> storeException =
                value -> exceptions != null && change.reload(resolved.exceptionTarget(exceptions), value, lag.get());
        return change.around(
                () -> {
                    try {
                        return invocation.proceed();
                    } catch (Throwable e) {
                        if (exceptions != null && method.filter().accepts(e)) {
                            resolved.cacheException(exceptions, e, storeException);
                        }
                        throw e;
                    }
                },
                result -> resolved.cacheResult(change.target, result, storeResult));
    }

    /** The change that one call makes. */
    private final class Change {
        final @Nullable Cache<?, ?> cache;
        final CacheTarget target;

        /** Null for all entries, also in place of a key that cannot be generated, since an equal one may have been. */
        private final @Nullable GeneratedCacheKey key;

        private final AnnotatedCall call;

        Change(CallContext<A> context) {
            key = generateKey(context);
            cache = resolved.cacheToChange(context);
            target = resolved.target(context, cache);
            call = new AnnotatedCall(
                    transactions.coordinator,
                    cache == null ? transactions.join() : transactions.join(cache),
                    name -> false);
            if (context.hasRunUnlocked()) {
                call.distrustValues();
            }
        }

        private @Nullable GeneratedCacheKey generateKey(CallContext<A> context) {
            try {
                return method.kind() == Kind.REMOVE_ALL ? null : resolved.key(context);
            } catch (UnstorableKeyException e) {
                CacheTarget whole = resolved.target(context, null);
                if (whole.writesThrough()) {
                    throw e;
                }
                whole.warnOfUncacheable(e);
                return null;
            }
        }

        private AnnotatedCall.Work work() {
            return method.isAsynchronous() ? AnnotatedCall.Work.ASYNCHRONOUS : AnnotatedCall.Work.SYNCHRONOUS;
        }

        /** An asynchronous method may complete in another transaction, or after that of its call. */
        private @Nullable CacheTransaction orCurrent(@Nullable CacheTransaction ofCall) {
            CacheTransaction current =
                    ofCall == null || ofCall.hasEnded() || method.isAsynchronous() ? transactions.join() : null;
            return current == null ? ofCall : current;
        }

        void remove() {
            target.applyAnnotation(key, () -> remove(target, key), () -> remove(target, null));
        }

        private void remove(CacheTarget from, @Nullable Object removed) {
            if (!method.afterInvocation()) {
                call.evictEarly(from, removed, work());
                return;
            }
            CacheTransaction transaction = orCurrent(call.transactionOfEviction(from));
            var _ = transaction == null
                    ? from.remove(removed)
                    : transaction.evict(from, removed, Eviction.AFTER_WRITES);
        }

        void invalidate() {
            CacheTransaction transaction = orCurrent(call.transactionOfEviction(target));
            if (transaction == null) {
                target.invalidate(key);
            } else {
                transaction.reserve(target, key);
            }
        }

        boolean put(Object value) {
            return store(target, value, (transaction, known) -> transaction.put(target, known, value));
        }

        /** Like {@link #put}, for a value that may only have been read. One from a replica may precede an earlier change of its key, so it only evicts. */
        boolean reload(CacheTarget into, Object value, Duration lag) {
            if (!lag.isZero() && !into.writesThrough()) {
                into.applyAnnotation(key, () -> remove(into, key), () -> remove(into, null));
                return false;
            }
            return store(into, value, (transaction, known) -> transaction.put(into, known, value));
        }

        private boolean store(CacheTarget into, Object value, BiConsumer<CacheTransaction, Object> inTransaction) {
            GeneratedCacheKey known = key;
            if (known == null) {
                remove(into, null);
                return false;
            }
            AtomicBoolean isStored = new AtomicBoolean();
            Runnable put = () -> {
                CacheTransaction transaction = orCurrent(
                        method.afterInvocation()
                                ? call.transactionOfPut(into)
                                : call.transactionOfEarlyPut(into, known));
                if (transaction != null) {
                    inTransaction.accept(transaction, known);
                    call.dropIfRolledBack(into, known);
                }
                isStored.set(transaction != null || into.putResult(known, value));
            };
            into.applyAnnotation(known, put, () -> remove(into, null));
            return isStored.get();
        }

        /** Runs the action before the call or, with {@code afterInvocation}, after it returns or throws an exception that the annotation lists. */
        @Nullable
        Object around(Invocation invocation, Consumer<@Nullable Object> action) throws Exception {
            Object result;
            try {
                if (method.afterInvocation()) {
                    lock();
                } else {
                    action.accept(null);
                }
                result = proceed(invocation, action);
            } catch (Throwable e) {
                var _ = call.complete();
                throw e;
            }
            if (result == null || !method.isAsynchronous()) {
                succeed(result, action);
                return result;
            }
            call.continueAsynchronously();
            UnaryOperator<Executor> ordering =
                    threads -> completions.order.forChange(method.getCacheName(), key, threads);
            return completions.whenComplete(result, method.getMethod().getReturnType(), ordering, (value, failure) -> {
                if (failure == null) {
                    succeed(value, action);
                    return;
                }
                try {
                    fail(failure, call::afterLateFailure, action);
                } finally {
                    var _ = call.complete();
                }
            });
        }

        private void lock() {
            calls.recordSoftLocks(target.hasSoftLocks());
            boolean mayKeepEntry = isRemoval() && !method.filter().excluded().isEmpty();
            call.expect(new ExpectedChange(
                    target, key, mayKeepEntry ? Certainty.UNLESS_EXCEPTION_MATCHES : Certainty.CERTAIN, failure -> {
                        resolved.meter.error();
                        throw failure;
                    }));
            call.lock(work());
        }

        private boolean isRemoval() {
            return method.kind() == Kind.REMOVE || method.kind() == Kind.REMOVE_ALL;
        }

        private @Nullable Object proceed(Invocation invocation, Consumer<@Nullable Object> action) throws Exception {
            call.enter();
            try {
                return invocation.proceed();
            } catch (Throwable e) {
                fail(e, call::afterFailure, action);
                throw e;
            } finally {
                call.exit();
            }
        }

        private void succeed(@Nullable Object result, Consumer<@Nullable Object> action) {
            RuntimeException failure;
            try {
                if (method.afterInvocation()) {
                    action.accept(result);
                }
            } finally {
                failure = call.complete();
            }
            if (failure != null) {
                throw failure;
            }
        }

        /** Runs the action if the filter accepts the method's exception. A cache failure is added to that exception as suppressed. */
        private void fail(Throwable failure, Consumer<Throwable> report, Consumer<@Nullable Object> action) {
            boolean isCancelled = failure instanceof SingleFlight.AbandonedException;
            if (!isCancelled && isRemoval() && method.filter().excludes(failure)) {
                call.keepEntries();
                return;
            }
            report.accept(failure);
            if (!isCancelled
                    && method.afterInvocation()
                    && !method.skipGet()
                    && method.filter().accepts(failure)) {
                try {
                    action.accept(null);
                } catch (RuntimeException e) {
                    failure.addSuppressed(e);
                }
            }
        }
    }
}
