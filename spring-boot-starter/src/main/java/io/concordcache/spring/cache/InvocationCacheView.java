package io.concordcache.spring.cache;

import io.concordcache.raft.marshal.inspect.ValueType;
import io.concordcache.spi.ReadMark;
import io.concordcache.transactions.CacheTransaction;
import io.concordcache.transactions.GuardedLoad;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;
import org.springframework.cache.interceptor.CacheOperationInvocationContext;
import org.springframework.cache.transaction.TransactionAwareCacheDecorator;

/**
 * A {@link SpringCache} as one annotation sees it during one call. Spring stores the result of a miss with a plain {@code put}; this
 * view connects the two, on whichever threads they run, and so guards the load.
 */
final class InvocationCacheView implements Cache {
    /** The meaning of an annotation's {@code put}. */
    enum Kind {
        /** It stores the result of a miss. */
        LOAD,
        /** The annotation changes the cache. */
        CHANGE
    }

    private final SpringCache cache;
    private final Kind kind;
    private final ErrorPolicy errors;

    /** Chosen on the calling thread, which may wait for the writes that an event loop submits later. */
    private final Executor pool;

    /** Null with an interceptor that Concord could not replace. */
    private final @Nullable InvocationScope scope;

    /** Null for an annotation of JSR-107, which has one cache and no asynchronous results. */
    private final @Nullable InvocationWrites invocation;

    /** The transaction in which an asynchronous load was called. */
    private final @Nullable CacheTransaction callerTransaction;

    /** When an asynchronous load was called. */
    private final @Nullable ReadMark began;

    /** Stores the result of the method; null if it must not be stored. */
    private volatile @Nullable Function<Object, GuardedLoad> load;

    /** The type that a hit must have. It is set on the calling thread, before any lookup. */
    private ValueType type = SpringCache.ANY;

    private InvocationCacheView(SpringCache cache, Kind kind, ErrorPolicy errors, @Nullable InvocationScope scope) {
        this.cache = cache;
        this.kind = kind;
        this.errors = errors;
        this.pool = cache.pool();
        this.scope = scope;
        this.invocation = scope == null ? null : scope.writes();
        if (scope != null && kind != Kind.LOAD) {
            scope.expectChanges(pool);
        }
        if (invocation != null) {
            invocation.usesConcord();
        }
        if (invocation != null
                && invocation.isAsynchronous()
                && kind == Kind.LOAD) { // Spring may look into the first of several caches only
            ReadMark mark = cache.mark();
            CacheTransaction transaction = cache.transaction();
            load = key -> cache.loadAsync(key, transaction, mark);
            began = mark;
            callerTransaction = transaction;
        } else {
            began = null;
            callerTransaction = null;
        }
    }

    /** Views of the caches that are Concord's or have one behind them, and the others as they are. */
    static Collection<? extends Cache> viewsOf(
            Collection<? extends Cache> caches,
            Kind kind,
            ErrorPolicy errors,
            Function<Cache, @Nullable SpringCache> behind,
            @Nullable InvocationScope scope) {
        ChangePredictor prediction = scope == null ? null : scope.prediction();
        if (prediction == null
                && caches instanceof List<? extends Cache> list
                && list.size() == 1
                && list.getFirst() instanceof SpringCache only) {
            return List.of(new InvocationCacheView(only, kind, errors, scope));
        }
        List<Cache> views = new ArrayList<>(caches.size());
        for (Cache each : caches) {
            // Spring's decorator would hide the load, and a SpringCache follows transactions by itself.
            Cache target = each instanceof TransactionAwareCacheDecorator aware ? aware.getTargetCache() : each;
            SpringCache ours = target instanceof SpringCache plain ? plain : behind.apply(target);
            if (prediction != null) {
                views.add(prediction.viewOf(target, ours, errors));
            } else if (ours == null) {
                views.add(each);
            } else {
                Cache view = new InvocationCacheView(ours, kind, errors, scope);
                views.add(
                        target instanceof SpringCache
                                ? view
                                : new DecoratedCache(target, view, kind == Kind.LOAD, ours.hasWrappedValues()));
            }
        }
        return views;
    }

    /** Returns the view that a result of {@link #viewsOf} is or leads to; null for another provider's cache. */
    static @Nullable InvocationCacheView in(Cache cache) {
        Cache inner = cache instanceof DecoratedCache decorated ? decorated.view() : cache;
        return inner instanceof InvocationCacheView view ? view : null;
    }

    /** Returns the first view among the caches; null if none is Concord's. */
    static @Nullable InvocationCacheView firstOf(Collection<? extends Cache> caches) {
        for (Cache each : caches) {
            if (in(each) instanceof InvocationCacheView view) {
                return view;
            }
        }
        return null;
    }

    /** As {@link SpringCache#declare}, for each view among the caches. */
    static void declare(
            Collection<? extends Cache> caches,
            CacheOperationInvocationContext<?> context,
            BiFunction<Method, Class<?>, Type> valueType) {
        for (Cache each : caches) {
            if (in(each) instanceof InvocationCacheView view) {
                view.expect(
                        each,
                        view.cache.declare(
                                context.getMethod(), context.getTarget().getClass(), valueType));
            }
        }
    }

    /** Sets the type that a hit must have, for each view among the caches. */
    static void expect(Collection<? extends Cache> caches, ValueType type) {
        for (Cache each : caches) {
            if (in(each) instanceof InvocationCacheView view) {
                view.expect(each, type);
            }
        }
    }

    private void expect(Cache outermost, ValueType declared) {
        type = outermost instanceof DecoratedCache decorated && decorated.takeOverCheck(declared)
                ? SpringCache.ANY
                : declared;
    }

    @Override
    public String getName() {
        return cache.getName();
    }

    @Override
    public Object getNativeCache() {
        return cache.getNativeCache();
    }

    // Lookups

    @Override
    public @Nullable ValueWrapper get(Object key) {
        if (invocation != null && invocation.isLookupDeferred()) { // on the pool, for an OffloadedLookup
            return findOrRefresh(key, callerTransaction);
        }
        return findOrRefresh(key, cache.transaction());
    }

    private @Nullable ValueWrapper findOrRefresh(Object key, @Nullable CacheTransaction transaction) {
        ValueWrapper hit = find(key, transaction);
        if (hit == null || scope == null || !scope.mayRefresh()) {
            return hit;
        }
        GuardedLoad refresh = cache.beginRefresh(key, transaction);
        if (refresh != null) {
            scope.addRefresh(refresh);
            load = missed -> refresh;
        }
        return scope.isRefreshing() ? null : hit;
    }

    private boolean tolerates(Throwable failure, Object key) {
        return errors.tolerates(failure, cache) || cache.target().isUncacheable(key, failure);
    }

    private boolean isRolledBack() {
        return (scope != null && scope.isRolledBack()) || (invocation != null && invocation.mayBeRolledBack());
    }

    private @Nullable ValueWrapper find(Object key, @Nullable CacheTransaction transaction) {
        try {
            ValueWrapper hit = cache.find(key, type, transaction, errors.readTimeout());
            if (hit == null) {
                GuardedLoad begun = invocation != null && invocation.isAsynchronous()
                        ? cache.loadAsync(key, transaction, null)
                        : cache.load(key, transaction);
                load = missed -> begun;
            }
            errors.lookupSucceeded(cache);
            return hit;
        } catch (RuntimeException e) {
            load = null;
            if (tolerates(e, key)) {
                return null;
            }
            throw e;
        }
    }

    @Override
    public <T> @Nullable T get(Object key, @Nullable Class<T> required) {
        return cache.get(key, required);
    }

    /**
     * Calls the error handler itself, because Spring would run the method again after a failure to store its result.
     */
    @Override
    @SuppressWarnings("unchecked") // the caller says which type
    public <T> @Nullable T get(Object key, Callable<T> valueLoader) {
        MemoizedLoader loader = new MemoizedLoader(key, valueLoader, this::isRolledBack);
        try {
            Object value = cache.get(key, type, loader, errors.readTimeout());
            errors.lookupSucceeded(cache);
            return (T) value;
        } catch (ValueRetrievalException e) {
            throw e;
        } catch (RuntimeException e) {
            if (loader.hasValue()) {
                storeFailed(key, loader.get(), e);
            } else if (!tolerates(e, key)) {
                errors.handler().handleCacheGetError(e, cache, key);
            }
            return (T) loader.get();
        }
    }

    private void storeFailed(Object key, @Nullable Object value, RuntimeException failure) {
        if (!tolerates(failure, key)) {
            errors.handler().handleCachePutError(failure, cache, key, value);
        }
    }

    /** Blocks an ordinary thread, so that after a miss the method runs on it, with its transaction and security context. */
    @Override
    public @Nullable CompletableFuture<?> retrieve(Object key) {
        if (invocation != null && invocation.isSuspending()) { // only on an event loop
            return offload(() -> findOrRefresh(key, callerTransaction));
        }
        cache.warnIfRefreshed();
        CacheTransaction transaction = cache.transaction();
        if (EventLoops.isCurrent()) {
            return offload(() -> cache.retrieved(find(key, transaction)));
        }
        CompletableFuture<?> answer;
        try {
            Object hit = cache.retrieved(find(key, transaction));
            if (hit == null) {
                return null;
            }
            answer = CompletableFuture.completedFuture(hit);
        } catch (RuntimeException e) {
            answer = CompletableFuture.failedFuture(e);
        }
        recordLookup(AsyncType.Lookup.DEFERRED);
        return answer;
    }

    /** Runs a lookup on the pool, after the writes that precede it. */
    CompletableFuture<?> offload(Supplier<@Nullable Object> lookup) {
        recordLookup(AsyncType.Lookup.DEFERRED);
        CompletableFuture<Void> idle = invocation == null ? CompletableFuture.completedFuture(null) : invocation.idle();
        return AsyncLoadCoordinator.<@Nullable Object>compose(
                Runnable::run, () -> idle.<@Nullable Object>thenApplyAsync(written -> lookup.get(), pool));
    }

    private void recordLookup(AsyncType.Lookup lookup) {
        if (invocation != null) {
            invocation.recordLookup(lookup);
        }
    }

    @Override
    @SuppressWarnings("unchecked") // the caller says which type
    public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> valueLoader) {
        cache.warnIfRefreshed();
        recordLookup(AsyncType.Lookup.SYNCHRONIZED);
        AtomicBoolean hasRun = new AtomicBoolean();
        Supplier<CompletableFuture<T>> loader = () -> {
            hasRun.set(true);
            return valueLoader.get();
        };
        CompletableFuture<T> retrieved = (CompletableFuture<T>) cache.retrieve(new AsyncLoadCoordinator.Call(
                key,
                type,
                loader,
                cache.transaction(),
                errors.readTimeout(),
                this::isRolledBack,
                pool,
                EventLoops::offloadingTo,
                (value, failure) -> storeFailed(key, value, failure)));
        var _ = retrieved.thenRun(() -> errors.lookupSucceeded(cache));
        return AsyncLoadCoordinator.compose(
                Runnable::run,
                () -> retrieved.exceptionallyCompose(failure -> !hasRun.get() && tolerates(failure, key)
                        ? valueLoader.get()
                        : CompletableFuture.failedFuture(failure)));
    }

    // Writes

    @Override
    public void put(Object key, @Nullable Object value) {
        write(
                () -> {
                    if (kind == Kind.LOAD) {
                        store(key, value);
                    } else {
                        replace(key, value);
                    }
                },
                e -> errors.handler().handleCachePutError(e, cache, key, value));
    }

    private void replace(Object key, @Nullable Object value) {
        InvocationScope call = scope;
        Runnable put = call == null
                ? () -> cache.putGuarded(key, value, cache.transaction())
                : () -> call.put(cache, key, value);
        cache.target().applyAnnotation(key, put, () -> remove(null));
    }

    private void store(Object key, @Nullable Object value) {
        Function<Object, GuardedLoad> begun = load;
        try {
            if (begun != null
                    && !isRolledBack()
                    && inSubscriberTransaction(begun.apply(key)) instanceof GuardedLoad guarded) {
                cache.store(guarded, value);
            }
        } catch (RuntimeException e) {
            if (!tolerates(e, key)) {
                throw e;
            }
        }
    }

    /** Returns null if the result may come from any of several transactions. */
    private @Nullable GuardedLoad inSubscriberTransaction(GuardedLoad ofCall) {
        List<CacheTransaction> around = invocation == null ? List.of() : invocation.subscriberTransactions();
        if (around.isEmpty()) {
            return ofCall;
        }
        return around.size() == 1 && callerTransaction == null
                ? cache.loadAsync(ofCall.key(), around.getFirst(), began)
                : null;
    }

    @Override
    public @Nullable ValueWrapper putIfAbsent(Object key, @Nullable Object value) {
        return cache.putIfAbsent(key, value);
    }

    @Override
    public void evict(Object key) {
        write(() -> remove(key), e -> errors.handler().handleCacheEvictError(e, cache, key));
    }

    /** Spring calls this before the method, and ignores the result. */
    @Override
    public boolean evictIfPresent(Object key) {
        writeEarly(() -> removeEarly(key), e -> errors.handler().handleCacheEvictError(e, cache, key));
        return false;
    }

    @Override
    public void clear() {
        write(() -> remove(null), e -> errors.handler().handleCacheClearError(e, cache));
    }

    /** As {@link #evictIfPresent}. */
    @Override
    public boolean invalidate() {
        writeEarly(() -> removeEarly(null), e -> errors.handler().handleCacheClearError(e, cache));
        return false;
    }

    /** @param key null for all entries */
    private void remove(@Nullable Object key) {
        InvocationScope call = scope;
        cache.target()
                .applyAnnotation(
                        key,
                        call == null ? () -> cache.remove(key) : () -> call.evict(cache.target(), key),
                        () -> remove(null));
    }

    private void removeEarly(@Nullable Object key) {
        InvocationScope call = scope;
        cache.target()
                .applyAnnotation(
                        key,
                        call == null ? () -> cache.remove(key) : () -> call.evictEarly(cache.target(), key),
                        () -> removeEarly(null));
    }

    /** Records that a resolver has chosen the cache, unless the annotation names it. */
    static void expectResultsIfResolved(Collection<? extends Cache> caches, Set<String> named) {
        for (Cache each : caches) {
            if (in(each) instanceof InvocationCacheView view && !named.contains(view.getName())) {
                view.cache.target().expectResults();
            }
        }
    }

    /** @param handler called here, because Spring does not see the failure */
    private void write(Runnable write, Consumer<RuntimeException> handler) {
        Runnable once = scope == null ? write : scope.reportingOutagesOnce(write);
        if (invocation == null) {
            once.run();
        } else {
            invocation.write(handled(once, handler), pool);
        }
    }

    /** If the write blocks, Spring sees the failure and calls the handler itself. */
    private void writeEarly(Runnable write, Consumer<RuntimeException> handler) {
        if (invocation != null && invocation.mustQueueEarly()) {
            invocation.queueEarly(handled(write, handler), pool);
        } else {
            write.run();
        }
    }

    private static Runnable handled(Runnable write, Consumer<RuntimeException> handler) {
        return () -> {
            try {
                write.run();
            } catch (RuntimeException e) {
                handler.accept(e);
            }
        };
    }
}
