package io.concordcache.annotations;

import io.concordcache.spi.CacheAccess;
import io.concordcache.transactions.AnnotatedCall;
import io.concordcache.transactions.CacheTarget;
import io.concordcache.transactions.CacheTransaction;
import io.concordcache.transactions.Eviction;
import io.concordcache.transactions.Providers;
import java.lang.annotation.Annotation;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import javax.cache.Cache;
import javax.cache.CacheException;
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
        Predicate<Object> storeResult = change.beginReload(change.target, change.cache);
        Predicate<Object> storeException = exceptions == null
                ? value -> false
                : change.beginReload(resolved.exceptionTarget(exceptions), exceptions);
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
            GeneratedCacheKey generated = generateKey(context);
            key = generated;
            cache = resolved.cacheToChange(context);
            CacheTarget changed = resolved.target(context, cache);
            target = changed;
            call = new AnnotatedCall(
                    transactions.coordinator,
                    cache == null ? transactions.join() : transactions.join(cache),
                    changes -> {
                        // JTA has no read-only transactions, and most skipGet methods only read.
                        if (method.afterInvocation() && !method.skipGet()) {
                            changes.accept(changed, generated);
                        }
                    });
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

        /** An asynchronous method may complete in another transaction, or after that of its call. */
        private @Nullable CacheTransaction transaction() {
            CacheTransaction transaction = call.transaction();
            return transaction == null || transaction.hasEnded() ? transactions.join() : transaction;
        }

        void remove() {
            target.applyAnnotation(key, () -> remove(target, key), () -> remove(target, null));
        }

        private void remove(CacheTarget from, @Nullable Object removed) {
            CacheTransaction transaction = transaction();
            if (!method.afterInvocation()) {
                call.recordEarlyEviction(transaction, from, removed);
            }
            var _ = transaction == null
                    ? from.remove(removed)
                    : transaction.evict(
                            from, removed, method.afterInvocation() ? Eviction.AFTER_WRITES : Eviction.ANY_TIME);
        }

        void invalidate() {
            CacheTransaction transaction = transaction();
            if (transaction == null) {
                target.invalidate(key);
            } else {
                transaction.reserve(target, key);
            }
        }

        boolean put(Object value) {
            return store(target, known -> {
                CacheTransaction transaction = transaction();
                if (transaction == null) {
                    return target.putResult(known, value);
                }
                transaction.put(target, known, value);
                call.dropIfRolledBack(target, known);
                return true;
            });
        }

        private boolean store(CacheTarget into, Predicate<Object> put) {
            GeneratedCacheKey known = key;
            AtomicBoolean isStored = new AtomicBoolean();
            if (known == null) {
                remove(into, null);
            } else {
                transactions.coordinator.afterPut(into, known);
                into.applyAnnotation(known, () -> isStored.set(put.test(known)), () -> remove(into, null));
            }
            return isStored.get();
        }

        /** Returns what stores the value, or removes the key if the value is refused. */
        Predicate<Object> beginReload(CacheTarget into, @Nullable Cache<?, ?> opened) {
            CacheTransaction transaction = call.transaction();
            if (transaction != null) {
                return value -> store(into, known -> {
                    transaction.reload(into, known, value);
                    return true;
                });
            }
            CacheAccess.Load load = fence(into, opened);
            return value -> store(
                    into,
                    known -> into.putResult(
                            known,
                            value,
                            (access, prepared) -> load != null
                                    && load.prepare().apply(prepared).getAsBoolean()));
        }

        private CacheAccess.@Nullable Load fence(CacheTarget into, @Nullable Cache<?, ?> opened) {
            try {
                return opened == null || key == null
                        ? null
                        : Providers.access(opened).beginReload(key);
            } catch (CacheException e) {
                if (into.isUncacheable(key, e)) {
                    return null;
                }
                throw e;
            }
        }

        /** Runs the action before the call or, with {@code afterInvocation}, after it returns or throws an exception that the annotation lists. */
        @Nullable
        Object around(Invocation invocation, Consumer<@Nullable Object> action) throws Exception {
            Object result;
            RuntimeException failure;
            try {
                if (method.afterInvocation()) {
                    result = proceedThen(invocation, action);
                } else {
                    action.accept(null);
                    result = proceed(invocation);
                }
            } finally {
                failure = call.complete();
            }
            if (failure != null) {
                throw failure;
            }
            return result;
        }

        private @Nullable Object proceed(Invocation invocation) throws Exception {
            call.enter();
            try {
                return invocation.proceed();
            } catch (Exception e) {
                call.afterFailure(e);
                throw e;
            } finally {
                call.exit();
            }
        }

        private @Nullable Object proceedThen(Invocation invocation, Consumer<@Nullable Object> action)
                throws Exception {
            Object result;
            try {
                result = proceed(invocation);
            } catch (Throwable e) {
                afterFailure(e, action);
                throw e;
            }
            if (result != null && method.isAsynchronous()) {
                UnaryOperator<Executor> ordering =
                        threads -> completions.order.forChange(method.getCacheName(), key, threads);
                return completions.whenComplete(
                        result, method.getMethod().getReturnType(), ordering, (value, failure) -> {
                            if (failure == null) {
                                action.accept(value);
                            } else if (failure instanceof SingleFlight.AbandonedException) {
                                // A cancelled method may have changed the data source.
                                target.applyAnnotation(key, this::invalidate, () -> remove(target, null));
                            } else {
                                afterFailure(failure, action);
                            }
                        });
            }
            action.accept(result);
            return result;
        }

        /** Runs the action if the filter accepts the method's exception. A cache failure is added to that exception as suppressed. */
        private void afterFailure(Throwable failure, Consumer<@Nullable Object> action) {
            if (!method.skipGet() && method.filter().accepts(failure)) {
                try {
                    action.accept(null);
                } catch (RuntimeException e) {
                    failure.addSuppressed(e);
                }
            }
        }
    }
}
