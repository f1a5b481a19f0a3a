package io.concordcache.annotations;

import java.lang.annotation.Annotation;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import javax.cache.Cache;
import javax.cache.annotation.GeneratedCacheKey;
import org.jspecify.annotations.Nullable;

/** Handles the calls of one {@code @CachePut}, {@code @CacheRemove} or {@code @CacheRemoveAll} method. Thread-safe. */
final class PutRemoveHandler<A extends Annotation> {
    private final ResolvedMethod<A> resolved;
    private final CacheMethod<A> method;
    private final TransactionScopes transactions;
    private final AsyncCompletions completions;

    PutRemoveHandler(ResolvedMethod<A> resolved, TransactionScopes transactions, AsyncCompletions completions) {
        this.resolved = resolved;
        this.method = resolved.method;
        this.transactions = transactions;
        this.completions = completions;
    }

    @Nullable
    Object put(CallContext<A> call, Invocation invocation) throws Exception {
        Object value = call.argument(method.valuePosition());
        GeneratedCacheKey key = resolved.key(call);
        Cache<GeneratedCacheKey, Object> cache = resolved.cacheToChange(call);
        if (cache == null) {
            return withoutCache(call, key, invocation);
        }
        return around(invocation, () -> {
            if (value == null) {
                throw new NullPointerException(method
                        + ": the parameter marked @CacheValue is null, which a JSR-107 cache cannot store; "
                        + (method.afterInvocation() ? "the method has run" : "the method was not called"));
            }
            TransactionScope transaction = transactions.join();
            if (transaction == null) {
                CacheAccess.change(cache, key, () -> putNow(cache, key, value));
            } else {
                transaction.recordChange(
                        cache, key, new TransactionScope.Change(value, putLater(cache, key, value, transaction)));
            }
        });
    }

    private void putNow(Cache<GeneratedCacheKey, Object> cache, GeneratedCacheKey key, Object value) {
        var unused = resolved.putValue(cache, CacheAccess.plainPut(cache, key).apply(value), value, "its @CacheValue");
    }

    /** Removes the old value now, and returns the action that stores the new one after the commit. */
    private BooleanSupplier putLater(
            Cache<GeneratedCacheKey, Object> cache, GeneratedCacheKey key, Object value, TransactionScope transaction) {
        transaction.recordChange(cache, key, TransactionScope.Change.REMOVAL); // in case the cache fails here
        CacheAccess access = CacheAccess.of(cache);
        if (CacheAccess.writesThrough(cache)) {
            putNow(cache, key, value); // the writer takes part in the transaction, and must not run again
            access.invalidate(key);
            return () -> false;
        }
        Supplier<BooleanSupplier> prepare = () -> {
            access.invalidate(key);
            return access.beginReload(key, Duration.ZERO).prepare().apply(value);
        };
        BooleanSupplier store = resolved.withValue(cache, prepare, value, "its @CacheValue");
        return () -> resolved.putValue(cache, store, value, "its @CacheValue");
    }

    @Nullable
    Object remove(CallContext<A> call, Invocation invocation) throws Exception {
        GeneratedCacheKey key = resolved.key(call);
        Cache<GeneratedCacheKey, Object> cache = resolved.cacheToChange(call);
        if (cache == null) {
            return withoutCache(call, key, invocation);
        }
        return around(invocation, () -> {
            TransactionScope transaction = transactions.join();
            if (transaction != null) {
                transaction.recordChange(cache, key, TransactionScope.Change.REMOVAL);
            }
            runRemoval(() -> CacheAccess.change(cache, key, () -> cache.remove(key)));
        });
    }

    @Nullable
    Object removeAll(CallContext<A> call, Invocation invocation) throws Exception {
        Cache<GeneratedCacheKey, Object> cache = resolved.cacheToChange(call);
        if (cache == null) {
            return withoutCache(call, null, invocation);
        }
        return around(invocation, () -> {
            TransactionScope transaction = transactions.join();
            if (transaction != null) {
                transaction.recordRemoveAll(cache);
            }
            runRemoval(() -> CacheAccess.change(cache, null, cache::removeAll));
        });
    }

    private @Nullable Object withoutCache(CallContext<A> call, @Nullable GeneratedCacheKey key, Invocation invocation)
            throws Exception {
        return around(invocation, () -> resolved.invalidateIfCreated(call, key, transactions.join()));
    }

    private void runRemoval(Runnable removal) {
        try {
            removal.run();
        } catch (RuntimeException e) {
            resolved.meter.error();
            throw e;
        }
        resolved.meter.removal();
    }

    /**
     * Runs the action before the call or, with {@code afterInvocation}, after it returns or throws an exception that
     * the annotation lists.
     */
    private @Nullable Object around(Invocation invocation, Runnable action) throws Exception {
        if (!method.afterInvocation()) {
            action.run();
            return invocation.proceed();
        }
        Object result;
        try {
            result = invocation.proceed();
        } catch (Throwable e) {
            afterFailure(e, action);
            throw e;
        }
        if (result != null && method.isAsynchronous()) {
            return completions.whenComplete(result, method.getMethod().getReturnType(), (value, failure) -> {
                if (failure == null) {
                    action.run();
                } else {
                    afterFailure(failure, action);
                }
            });
        }
        action.run();
        return result;
    }

    /**
     * Runs the action if the filter accepts the method's exception. A cache failure is added to that exception as
     * suppressed.
     */
    private void afterFailure(Throwable failure, Runnable action) {
        if (method.filter().accepts(failure)) {
            try {
                action.run();
            } catch (RuntimeException e) {
                failure.addSuppressed(e);
            }
        }
    }
}
