package io.concordcache.spring.cache;

import io.concordcache.jcache.AnnotationSupport;
import io.concordcache.jcache.ConcordCache;
import io.concordcache.raft.marshal.inspect.ValueType;
import io.concordcache.transactions.CacheTransaction;
import io.concordcache.transactions.GuardedLoad;
import java.time.Duration;
import javax.cache.integration.CacheLoaderException;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache.ValueRetrievalException;
import org.springframework.cache.interceptor.CacheOperationInvoker;

/** One call of {@code get(key, loader)}. Callers of one key run their loaders one at a time, each on its own thread, and share only cached values. */
final class SynchronizedLoad {
    /** After waiting through this many refused loads, as of a soft-locked key, callers stop taking turns. */
    private static final int MAX_REFUSALS = 2;

    private final SpringCache cache;
    private final ConcordCache<Object, Object> opened;
    private final GuardedLoad.Request request;
    private final ValueType type;
    private final MemoizedLoader loader;
    private boolean hasLed;

    SynchronizedLoad(
            SpringCache cache,
            ConcordCache<Object, Object> opened,
            GuardedLoad.Request request,
            ValueType type,
            MemoizedLoader loader) {
        this.cache = cache;
        this.opened = opened;
        this.request = request;
        this.type = type;
        this.loader = loader;
    }

    /** Returns the value as it is stored. */
    Object run(@Nullable Duration readTimeout) {
        CacheTransaction transaction = request.transaction();
        CacheTransaction.Lookup own = transaction == null ? null : transaction.lookUp(opened, request.key());
        Object stored = own == null ? getOrLoad(readTimeout) : own.valueOf(type);
        if (loader.hasValue()) {
            return stored == null ? cache.toStored(loader.get()) : stored;
        }
        if (stored == null && own == null) {
            stored = afterCommit();
        }
        if (stored == null) {
            return load(request.beginReadThrough());
        }
        GuardedLoad refresh = cache.beginRefresh(request.key(), transaction);
        return refresh == null ? stored : refresh(refresh, stored);
    }

    private @Nullable Object getOrLoad(@Nullable Duration readTimeout) {
        AnnotationSupport support = new AnnotationSupport(opened);
        long refusedBefore = support.refusedLoads();
        while (true) {
            try {
                return support.getOrLoad(
                        request.key(),
                        type,
                        readTimeout,
                        () -> support.refusedLoads() - refusedBefore >= MAX_REFUSALS ? null : loadForAll());
            } catch (CacheLoaderException e) {
                if (hasLed && e.getCause() instanceof Error error) {
                    throw error;
                } else if (hasLed) {
                    throw e.getCause() instanceof RuntimeException cause ? cause : e;
                }
                // another caller's loader has failed, possibly because of that caller
            }
        }
    }

    /** Returns null if the value is of no use to other callers. */
    private @Nullable Object loadForAll() {
        hasLed = true;
        if (request.awaitCommit()) {
            return null;
        }
        GuardedLoad load = request.beginReadThrough();
        Object value = cache.toStored(loader.get());
        if (loader.isRolledBack()) {
            return null;
        }
        if (load.isPrivate()) {
            if (load.store(value)) {
                load.announce();
            }
            return null;
        }
        Object prepared = request.target().prepare(request.access(), request.key(), value);
        if (prepared == null) {
            return null;
        }
        // The cache guards the time since the loader began, but not an older snapshot, persistence context or replica.
        return !load.mayLagBehind() && (!request.mayReadOlderData() || load.isStorable()) ? prepared : null;
    }

    private @Nullable Object afterCommit() {
        var _ = request.awaitCommit();
        return new AnnotationSupport(opened).peek(request.key(), type);
    }

    private Object load(GuardedLoad load) {
        Object value = loader.get();
        if (!loader.isRolledBack()) {
            cache.store(load, value);
        }
        return cache.toStored(value);
    }

    private Object refresh(GuardedLoad refresh, Object hit) {
        Throwable failure = null;
        try {
            return load(refresh);
        } catch (ValueRetrievalException e) {
            failure = e.getCause() instanceof CacheOperationInvoker.ThrowableWrapper wrapper
                    ? wrapper.getOriginal()
                    : e.getCause();
            if (InvocationScope.isHidden(failure, request.transaction())) {
                return hit;
            }
            throw e;
        } finally {
            refresh.endRefresh(failure);
        }
    }
}
