package io.concordcache.spring.cache;

import io.concordcache.jcache.LoadMark;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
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

    /** Null for an annotation of JSR-107, which has one cache and no asynchronous results. */
    private final @Nullable InvocationWrites invocation;

    /** Stores the result of the method; null if it must not be stored. */
    private volatile @Nullable Function<Object, GuardedLoad> load;

    private InvocationCacheView(
            SpringCache cache, Kind kind, ErrorPolicy errors, @Nullable InvocationWrites invocation) {
        this.cache = cache;
        this.kind = kind;
        this.errors = errors;
        this.invocation = invocation;
        if (invocation != null) {
            invocation.usesConcord();
        }
        if (invocation != null
                && invocation.isAsynchronous()
                && kind == Kind.LOAD) { // Spring may look into the first of several caches only
            LoadMark began = cache.mark();
            TransactionScope transaction = cache.transaction();
            load = key -> cache.beginLoad(key, transaction, began);
        }
    }

    /** Views of the caches that are Concord's, and the others as they are. */
    static Collection<? extends Cache> viewsOf(
            Collection<? extends Cache> caches, Kind kind, ErrorPolicy errors, @Nullable InvocationWrites invocation) {
        List<Cache> views = new ArrayList<>(caches.size());
        for (Cache each : caches) {
            // Spring's decorator would hide the load, and a SpringCache follows transactions by itself.
            Cache target = each instanceof TransactionAwareCacheDecorator aware ? aware.getTargetCache() : each;
            views.add(
                    target instanceof SpringCache ours
                            ? new InvocationCacheView(ours, kind, errors, invocation)
                            : each);
        }
        return views;
    }

    /** As {@link SpringCache#declare}, for each view among the caches. */
    static void declare(
            Collection<? extends Cache> caches,
            CacheOperationInvocationContext<?> context,
            BiFunction<Method, Class<?>, Type> valueType) {
        for (Cache each : caches) {
            if (each instanceof InvocationCacheView view) {
                view.cache.declare(context.getMethod(), context.getTarget().getClass(), valueType);
            }
        }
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
        return find(key, cache.transaction());
    }

    private @Nullable ValueWrapper find(Object key, @Nullable TransactionScope transaction) {
        try {
            ValueWrapper hit = cache.find(key, transaction);
            if (hit == null) {
                GuardedLoad begun = cache.beginLoad(key, transaction, null);
                load = missed -> begun;
            }
            errors.lookupSucceeded(cache);
            return hit;
        } catch (RuntimeException e) {
            load = null;
            if (errors.tolerates(e, cache)) {
                return null;
            }
            throw e;
        }
    }

    @Override
    public <T> @Nullable T get(Object key, @Nullable Class<T> type) {
        return cache.get(key, type);
    }

    /**
     * Calls the error handler itself, because Spring would run the method again after a failure to store its result.
     */
    @Override
    @SuppressWarnings("unchecked") // the caller says which type
    public <T> @Nullable T get(Object key, Callable<T> valueLoader) {
        MemoizedLoader loader = new MemoizedLoader(key, valueLoader);
        try {
            Object value = cache.get(key, loader);
            errors.lookupSucceeded(cache);
            return (T) value;
        } catch (ValueRetrievalException e) {
            throw e;
        } catch (RuntimeException e) {
            if (loader.hasValue()) {
                storeFailed(key, loader.get(), e);
            } else if (!errors.tolerates(e, cache)) {
                errors.handler().handleCacheGetError(e, cache, key);
            }
            return (T) loader.get();
        }
    }

    private void storeFailed(Object key, @Nullable Object value, RuntimeException failure) {
        if (!errors.tolerates(failure, cache)) {
            errors.handler().handleCachePutError(failure, cache, key, value);
        }
    }

    /** Blocks an ordinary thread, so that after a miss the method runs on it, with its transaction and security context. */
    @Override
    public @Nullable CompletableFuture<?> retrieve(Object key) {
        TransactionScope transaction = cache.transaction();
        if (!EventLoops.isCurrent()) {
            try {
                Object hit = cache.retrieved(find(key, transaction));
                return hit == null ? null : CompletableFuture.completedFuture(hit);
            } catch (RuntimeException e) {
                return CompletableFuture.failedFuture(e);
            }
        }
        CompletableFuture<Void> idle = invocation == null ? CompletableFuture.completedFuture(null) : invocation.idle();
        return AsyncLoadCoordinator.<@Nullable Object>compose(
                Runnable::run,
                () -> idle.<@Nullable Object>thenApplyAsync(
                        written -> cache.retrieved(find(key, transaction)), cache.pool()));
    }

    @Override
    @SuppressWarnings("unchecked") // the caller says which type
    public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> valueLoader) {
        AtomicBoolean hasRun = new AtomicBoolean();
        Supplier<CompletableFuture<T>> loader = () -> {
            hasRun.set(true);
            return valueLoader.get();
        };
        CompletableFuture<T> retrieved = (CompletableFuture<T>) cache.retrieve(new AsyncLoadCoordinator.Call(
                key,
                loader,
                cache.transaction(),
                EventLoops.offloadingTo(cache.pool()),
                (value, failure) -> storeFailed(key, value, failure)));
        var unused = retrieved.thenRun(() -> errors.lookupSucceeded(cache));
        return AsyncLoadCoordinator.compose(
                Runnable::run,
                () -> retrieved.exceptionallyCompose(failure -> !hasRun.get() && errors.tolerates(failure, cache)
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
                        cache.put(key, value);
                    }
                },
                e -> errors.handler().handleCachePutError(e, cache, key, value));
    }

    private void store(Object key, @Nullable Object value) {
        Function<Object, GuardedLoad> begun = load;
        try {
            if (begun != null) {
                begun.apply(key).store(value);
            }
        } catch (RuntimeException e) {
            if (!errors.tolerates(e, cache)) {
                throw e;
            }
        }
    }

    @Override
    public @Nullable ValueWrapper putIfAbsent(Object key, @Nullable Object value) {
        return cache.putIfAbsent(key, value);
    }

    @Override
    public void evict(Object key) {
        write(() -> cache.evict(key), e -> errors.handler().handleCacheEvictError(e, cache, key));
    }

    /** Spring calls this before the method, and ignores the result. */
    @Override
    public boolean evictIfPresent(Object key) {
        writeEarly(() -> cache.evict(key), e -> errors.handler().handleCacheEvictError(e, cache, key));
        return false;
    }

    @Override
    public void clear() {
        write(cache::clear, e -> errors.handler().handleCacheClearError(e, cache));
    }

    /** As {@link #evictIfPresent}. */
    @Override
    public boolean invalidate() {
        writeEarly(cache::clear, e -> errors.handler().handleCacheClearError(e, cache));
        return false;
    }

    /** @param handler called here, because Spring does not see the failure */
    private void write(Runnable write, Consumer<RuntimeException> handler) {
        if (invocation == null) {
            write.run();
        } else {
            invocation.write(handled(write, handler), cache.pool());
        }
    }

    /** If the write blocks, Spring sees the failure and calls the handler itself. */
    private void writeEarly(Runnable write, Consumer<RuntimeException> handler) {
        if (invocation != null && invocation.mustQueue()) {
            invocation.queueEarly(handled(write, handler), cache.pool());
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
