package io.concordcache.annotations;

import java.lang.annotation.Annotation;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.cache.annotation.GeneratedCacheKey;
import org.jspecify.annotations.Nullable;

/** Handles the calls of one {@code @CacheResult} method. Thread-safe. */
final class CacheResultHandler<A extends Annotation> {
    private static final System.Logger LOG = System.getLogger(CacheMethods.class.getName());

    /** The state shared by all methods of an application. */
    record Shared(
            TransactionScopes transactions,
            AsyncCompletions completions,
            SingleFlight flights,
            OutagePolicy outages,
            Duration snapshotAge) {}

    private final ResolvedMethod<A> resolved;
    private final CacheMethod<A> method;
    private final TransactionScopes transactions;
    private final AsyncCompletions completions;
    private final SingleFlight flights;
    private final OutagePolicy outages;
    private final Duration snapshotAge;
    private final AtomicBoolean loggedNull = new AtomicBoolean();

    CacheResultHandler(ResolvedMethod<A> resolved, Shared shared) {
        this.resolved = resolved;
        this.method = resolved.method;
        this.transactions = shared.transactions;
        this.completions = shared.completions;
        this.flights = shared.flights;
        this.outages = shared.outages;
        this.snapshotAge = shared.snapshotAge;
    }

    /** Records whether the method has been invoked. */
    private static final class TrackedInvocation implements Invocation {
        private final Invocation invocation;
        private volatile boolean hasRun;

        TrackedInvocation(Invocation invocation) {
            this.invocation = invocation;
        }

        @Override
        public @Nullable Object proceed() throws Exception {
            hasRun = true;
            return invocation.proceed();
        }
    }

    /**
     * Handles a call. Falls back to running the method only if the cache failed before the method ran. A
     * {@code skipGet} call is a write, and fails like a put.
     */
    @Nullable
    Object result(CallContext<A> call, Invocation invocation) throws Exception {
        GeneratedCacheKey key = resolved.key(call);
        if (method.skipGet()) {
            return result(call, key, invocation);
        }
        TrackedInvocation tracked = new TrackedInvocation(invocation);
        Object result;
        try {
            result = result(call, key, tracked);
        } catch (CacheException e) {
            if (tracked.hasRun || !outages.tolerates(e, resolved.meter)) {
                throw e;
            }
            return invocation.proceed();
        }
        if (tracked.hasRun || method.once() == null || !method.isAsynchronous() || result == null) {
            return result;
        }
        CompletionStage<?> following = (CompletionStage<?>) result;
        return SingleFlight.stage(() -> following)
                .exceptionallyCompose(failure ->
                        !tracked.hasRun && outages.tolerates(AsyncCompletions.unwrapped(failure), resolved.meter)
                                ? SingleFlight.stage(invocation::proceed)
                                : CompletableFuture.failedFuture(failure));
    }

    private @Nullable Object result(CallContext<A> call, GeneratedCacheKey key, Invocation invocation)
            throws Exception {
        Cache<GeneratedCacheKey, Object> cache =
                method.skipGet() ? resolved.cacheToChange(call) : resolved.cacheUnlessFull(resolved.resolver, call);
        if (cache == null) {
            return withoutCache(call, key, invocation);
        }
        Cache<GeneratedCacheKey, Throwable> exceptions =
                resolved.exceptionResolver == null ? null : resolved.cacheUnlessFull(resolved.exceptionResolver, call);
        TransactionScope.Change own = transactions.change(cache, key);
        if (!method.skipGet()) {
            Object cached = own == null ? cached(cache, key) : own.value();
            if (cached != null) {
                resolved.meter.hit();
                return method.isAsynchronous() ? CompletableFuture.completedFuture(cached) : cached;
            }
            Throwable exception = exceptions == null ? null : cached(exceptions, key);
            if (exception != null) {
                resolved.meter.hit();
                throw SingleFlight.asException(exception);
            }
        }
        resolved.meter.miss();
        Computation computation = new Computation(cache, exceptions, key, invocation);
        ComputeOnce once = method.once();
        if (once == null || own != null) { // a transaction's uncommitted changes must not be shared
            return computation.compute();
        }
        return method.isAsynchronous()
                ? flights.runStage(cache, key, once, computation)
                : flights.run(cache, key, once, computation);
    }

    private @Nullable Object withoutCache(CallContext<A> call, GeneratedCacheKey key, Invocation invocation)
            throws Exception {
        resolved.meter.fallback();
        Object result = invocation.proceed();
        if (!method.skipGet()) {
            return result;
        }
        TransactionScope transaction = transactions.join();
        if (result != null && method.isAsynchronous()) {
            return completions.whenComplete(
                    result,
                    method.getMethod().getReturnType(),
                    (value, failure) -> resolved.invalidateIfCreated(call, key, transaction));
        }
        resolved.invalidateIfCreated(call, key, transaction);
        return result;
    }

    private <V> @Nullable V cached(Cache<GeneratedCacheKey, V> cache, GeneratedCacheKey key) {
        try {
            V value = cache.get(key);
            outages.onLookupSucceeded(cache);
            return value;
        } catch (RuntimeException e) {
            resolved.meter.error();
            throw e;
        }
    }

    /** The computation for one cache miss. */
    private final class Computation implements SingleFlight.Loader {
        private final Cache<GeneratedCacheKey, Object> cache;
        private final @Nullable Cache<GeneratedCacheKey, Throwable> exceptions;
        private final GeneratedCacheKey key;
        private final Invocation invocation;

        /** The loads that must still be current for a result or failure to be shared; empty until the method runs. */
        private final List<CacheAccess.Load> loads = new CopyOnWriteArrayList<>();

        Computation(
                Cache<GeneratedCacheKey, Object> cache,
                @Nullable Cache<GeneratedCacheKey, Throwable> exceptions,
                GeneratedCacheKey key,
                Invocation invocation) {
            this.cache = cache;
            this.exceptions = exceptions;
            this.key = key;
            this.invocation = invocation;
        }

        @Override
        public @Nullable Object lookUp() throws Exception {
            Object cached = cached(cache, key);
            Throwable exception = cached != null || exceptions == null ? null : cached(exceptions, key);
            if (exception != null) {
                throw SingleFlight.asException(exception);
            }
            return cached;
        }

        @Override
        public boolean isCurrent() {
            return !loads.isEmpty()
                    && loads.stream().allMatch(load -> load.isCurrent().getAsBoolean());
        }

        @Override
        public @Nullable Object compute() throws Exception {
            TransactionScope transaction = transactions.join();
            CacheAccess.Load ofResult = begin(cache, transaction);
            CacheAccess.Load ofException = exceptions == null ? null : begin(exceptions, transaction);
            loads.add(ofResult);
            Object result;
            try {
                result = invocation.proceed();
            } catch (Throwable e) {
                if (exceptions != null && ofException != null && method.filter().accepts(e)) {
                    loads.add(ofException);
                    cacheException(exceptions, ofException, e);
                }
                throw e;
            }
            if (result != null && method.isAsynchronous()) {
                return completions.whenComplete(result, method.getMethod().getReturnType(), (value, failure) -> {
                    if (failure == null) {
                        cacheResult(cache, ofResult, value);
                    }
                });
            }
            cacheResult(cache, ofResult, result);
            return result;
        }

        private CacheAccess.Load begin(Cache<GeneratedCacheKey, ?> into, @Nullable TransactionScope transaction) {
            CacheAccess access = CacheAccess.of(into);
            Duration age = transaction == null ? Duration.ZERO : snapshotAge;
            CacheAccess.Load begun = method.skipGet() ? access.beginReload(key, age) : access.beginLoad(key, age);
            return new CacheAccess.Load(
                    value -> {
                        BooleanSupplier store = begun.prepare().apply(value);
                        if (method.skipGet()) {
                            return () -> replace(into, transaction, value, store);
                        }
                        return () ->
                                storeOrSkip(transaction == null ? store : () -> transaction.store(into, key, store));
                    },
                    () -> (transaction == null || !transaction.isPrivate(into, key))
                            && begun.isCurrent().getAsBoolean());
        }

        private boolean storeOrSkip(BooleanSupplier store) {
            try {
                return store.getAsBoolean();
            } catch (CacheException e) {
                if (outages.tolerates(e, resolved.meter)) {
                    return false;
                }
                throw e;
            }
        }

        /**
         * Stores the result of a {@code skipGet} method. Such a method may itself update the data source, so a value
         * cached concurrently may be older.
         */
        private boolean replace(
                Cache<GeneratedCacheKey, ?> into,
                @Nullable TransactionScope transaction,
                Object value,
                BooleanSupplier store) {
            if (transaction != null && !CacheAccess.writesThrough(into)) {
                transaction.recordChange(into, key, new TransactionScope.Change(value, store));
                return true;
            }
            AtomicBoolean isStored = new AtomicBoolean();
            CacheAccess.change(into, key, () -> {
                isStored.set(store.getAsBoolean());
                if (!isStored.get() || transaction != null) {
                    CacheAccess.of(into).invalidate(key);
                }
            });
            if (transaction != null) {
                transaction.recordChange(into, key, TransactionScope.Change.REMOVAL);
            }
            return isStored.get();
        }
    }

    private void cacheResult(Cache<GeneratedCacheKey, Object> cache, CacheAccess.Load load, @Nullable Object result) {
        if (result == null) {
            resolved.meter.nullResult();
            if (loggedNull.compareAndSet(false, true)) {
                LOG.log(
                        System.Logger.Level.DEBUG,
                        "{0} returned null, which a JSR-107 cache cannot store; the method runs on every such call",
                        method);
            }
            return;
        }
        if (result instanceof Future || result instanceof CompletionStage) {
            throw new CacheException(method + " returned a " + result.getClass().getName()
                    + ", which cannot be cached; declare CompletionStage, CompletableFuture or Future, and the value"
                    + " is cached on completion");
        }
        var unused = resolved.putValue(cache, () -> load.prepare().apply(result).getAsBoolean(), result, "its result");
    }

    /** Caches the method's exception. A cache failure is logged and added to it as suppressed. */
    private void cacheException(Cache<GeneratedCacheKey, Throwable> cache, CacheAccess.Load load, Throwable exception) {
        try {
            if (load.prepare().apply(exception).getAsBoolean()) {
                resolved.meter.put();
            }
        } catch (RuntimeException e) {
            resolved.meter.error();
            exception.addSuppressed(new CacheException(
                    method + ": its " + exception.getClass().getName() + " could not be put into the cache '"
                            + cache.getName() + "'",
                    e));
            LOG.log(
                    System.Logger.Level.WARNING,
                    method + ": its " + exception.getClass().getName() + " could not be put into the cache '"
                            + cache.getName() + "'",
                    e);
        }
    }
}
