package io.concordcache.annotations;

import io.concordcache.raft.marshal.inspect.ValueType;
import io.concordcache.transactions.CacheTarget;
import io.concordcache.transactions.CacheTransaction;
import io.concordcache.transactions.GuardedLoad;
import io.concordcache.transactions.Providers;
import java.lang.annotation.Annotation;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.cache.annotation.GeneratedCacheKey;
import org.jspecify.annotations.Nullable;

/** Handles the calls of one {@code @CacheResult} method without {@code skipGet}. Thread-safe. */
final class CacheResultHandler<A extends Annotation> {
    /** The state shared by all methods of an application. */
    record Shared(
            TransactionScopes transactions, AsyncCompletions completions, SingleFlight flights, OutagePolicy outages) {}

    private final ResolvedMethod<A> resolved;
    private final CacheMethod<A> method;
    private final TransactionScopes transactions;
    private final AsyncCompletions completions;
    private final SingleFlight flights;
    private final OutagePolicy outages;
    private final AsyncCalls<A> calls;
    private final ValueType exceptionType;
    private final AtomicBoolean warnedOfRefresh = new AtomicBoolean();

    CacheResultHandler(ResolvedMethod<A> resolved, Shared shared) {
        this.resolved = resolved;
        this.method = resolved.method;
        this.transactions = shared.transactions;
        this.completions = shared.completions;
        this.flights = shared.flights;
        this.outages = shared.outages;
        this.calls = new AsyncCalls<>(resolved, transactions, completions.order);
        this.exceptionType = ValueType.thrownBy(method.getMethod());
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

    @Nullable
    Object result(CallContext<A> call, Invocation invocation) throws Exception {
        if (method.isAsynchronous()) {
            return calls.call(call, invocation, this::handle);
        }
        calls.awaitOffloadedChanges(call);
        return handle(call, invocation);
    }

    /** Falls back to running the method only if the cache failed before the method ran. */
    private @Nullable Object handle(CallContext<A> call, Invocation invocation) throws Exception {
        GeneratedCacheKey key;
        try {
            key = resolved.key(call);
        } catch (UnstorableKeyException e) {
            resolved.target(call, null).warnOfUncacheable(e);
            return invocation.proceed();
        }
        TrackedInvocation tracked = new TrackedInvocation(invocation);
        Object result;
        try {
            result = result(call, key, tracked);
        } catch (CacheException e) {
            if (tracked.hasRun
                    || !(outages.tolerates(e, resolved.meter)
                            || resolved.target(call, null).isUncacheable(key, e))) {
                throw e;
            }
            return invocation.proceed();
        }
        if (tracked.hasRun || method.once() == null || !method.isAsynchronous() || result == null) {
            return result;
        }
        CompletionStage<?> following = (CompletionStage<?>) result;
        return Stages.of(() -> following)
                .exceptionallyCompose(failure ->
                        !tracked.hasRun && outages.tolerates(AsyncCompletions.unwrapped(failure), resolved.meter)
                                ? Stages.of(invocation)
                                : CompletableFuture.failedFuture(failure));
    }

    private @Nullable Object result(CallContext<A> call, GeneratedCacheKey key, Invocation invocation)
            throws Exception {
        Cache<GeneratedCacheKey, Object> cache = resolved.cacheUnlessFull(resolved.resolver, call);
        if (cache == null) {
            resolved.meter.fallback();
            return invocation.proceed();
        }
        Cache<GeneratedCacheKey, Throwable> exceptions =
                resolved.exceptionResolver == null ? null : resolved.cacheUnlessFull(resolved.exceptionResolver, call);
        CacheTransaction.Lookup own = transactions.lookUp(cache, key);
        ValueType type = resolved.resultType(call);
        Object cached = own == null ? cached(cache, key, type) : own.valueOf(type);
        if (cached != null) {
            resolved.meter.hit();
            if (own == null && Providers.access(cache).needsRefreshes()) {
                cached = new Computation(call, cache, exceptions, key, invocation).refresh(cached);
            }
            return method.isAsynchronous() ? CompletableFuture.completedFuture(cached) : cached;
        }
        if (exceptions != null) {
            CacheTransaction.Lookup ownException = transactions.lookUp(exceptions, key);
            if ((ownException == null ? cached(exceptions, key, exceptionType) : ownException.valueOf(exceptionType))
                    instanceof Throwable exception) {
                resolved.meter.hit();
                throw SingleFlight.asException(exception);
            }
        }
        resolved.meter.miss();
        Computation computation = new Computation(call, cache, exceptions, key, invocation);
        ComputeOnce once = method.once();
        // A waiter of an asynchronous method would have to run it again, without its caller's transaction.
        if (once == null || own != null || (method.isAsynchronous() && transactions.join() != null)) {
            return computation.run();
        }
        return method.isAsynchronous()
                ? flights.runStage(cache, key, once, computation)
                : flights.run(cache, key, once, computation);
    }

    private <V> @Nullable V cached(Cache<GeneratedCacheKey, V> cache, GeneratedCacheKey key, ValueType type) {
        try {
            V value = outages.lookUp(cache, key, type);
            outages.onLookupSucceeded(cache);
            return value;
        } catch (RuntimeException e) {
            resolved.meter.error();
            throw e;
        }
    }

    /** The computation for one cache miss or refresh. */
    private final class Computation implements Loader {
        private final CallContext<A> call;
        private final Cache<GeneratedCacheKey, Object> cache;
        private final @Nullable Cache<GeneratedCacheKey, Throwable> exceptions;
        private final GeneratedCacheKey key;
        private final Invocation invocation;

        /** The loads that must still be current for a result or failure to be shared; empty until the method runs. */
        private final List<GuardedLoad> loads = new CopyOnWriteArrayList<>();

        Computation(
                CallContext<A> call,
                Cache<GeneratedCacheKey, Object> cache,
                @Nullable Cache<GeneratedCacheKey, Throwable> exceptions,
                GeneratedCacheKey key,
                Invocation invocation) {
            this.call = call;
            this.cache = cache;
            this.exceptions = exceptions;
            this.key = key;
            this.invocation = invocation;
        }

        private GuardedLoad.Request request(Cache<?, ?> of) {
            return new GuardedLoad.Request(
                    resolved.target(call, of),
                    Providers.access(of),
                    key,
                    transactions.join(of),
                    transactions.replicaLag);
        }

        @Override
        public @Nullable Object lookUp() throws Exception {
            if (!method.isAsynchronous()) {
                request(cache).awaitCommit();
            }
            Object cached = cached(cache, key, resolved.resultType(call));
            Throwable exception = cached != null || exceptions == null ? null : cached(exceptions, key, exceptionType);
            if (exception != null) {
                throw SingleFlight.asException(exception);
            }
            return cached;
        }

        @Override
        public boolean hasBegun() {
            return !loads.isEmpty();
        }

        @Override
        public boolean isCurrent() {
            return !loads.isEmpty() && loads.stream().allMatch(GuardedLoad::isShareable);
        }

        @Override
        public @Nullable Object compute() throws Exception {
            Object result = run();
            loads.get(0).announce();
            return result;
        }

        @Nullable
        Object run() throws Exception {
            GuardedLoad ofResult = request(cache).begin(null);
            GuardedLoad ofException =
                    exceptions == null ? null : request(exceptions).begin(null);
            loads.add(ofResult);
            Object result;
            try {
                result = invocation.proceed();
            } catch (Throwable e) {
                if (exceptions != null && ofException != null && method.filter().accepts(e)) {
                    loads.add(ofException);
                    resolved.cacheException(
                            exceptions,
                            e,
                            value -> storeOrSkip(resolved.exceptionTarget(exceptions), ofException, value));
                }
                throw e;
            }
            if (result != null && method.isAsynchronous()) {
                return completions.whenComplete(result, method.getMethod().getReturnType(), (value, failure) -> {
                    if (failure == null) {
                        cacheResult(ofResult, value);
                    }
                });
            }
            cacheResult(ofResult, result);
            return result;
        }

        /** Runs the method if the entry is due. A failure is hidden only outside a transaction, which it may have marked for rollback. */
        @Nullable
        Object refresh(Object hit) throws Exception {
            if (method.isAsynchronous()) {
                GuardedLoad.warnOfAsynchronousRefresh(cache.getName(), warnedOfRefresh);
                return hit;
            }
            GuardedLoad.Request request = request(cache);
            GuardedLoad load = request.beginRefresh();
            if (load == null) {
                return hit;
            }
            try {
                Object result = invocation.proceed();
                cacheResult(load, result);
                if (result == null) {
                    request.target().invalidate(key);
                }
                load.endRefresh(null);
                return result;
            } catch (Exception e) {
                load.endRefresh(e);
                if (request.transaction() != null || e instanceof InterruptedException) {
                    throw e;
                }
                return hit;
            }
        }

        private void cacheResult(GuardedLoad load, @Nullable Object result) {
            CacheTarget target = resolved.target(call, cache);
            resolved.cacheResult(target, result, value -> storeOrSkip(target, load, value));
        }

        private boolean storeOrSkip(CacheTarget target, GuardedLoad load, Object value) {
            try {
                return load.store(value);
            } catch (CacheException e) {
                if (outages.tolerates(e, resolved.meter) || target.isUncacheable(key, e)) {
                    return false;
                }
                throw e;
            }
        }
    }
}
