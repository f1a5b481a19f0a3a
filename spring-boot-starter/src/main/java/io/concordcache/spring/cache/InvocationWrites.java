package io.concordcache.spring.cache;

import io.concordcache.spring.cache.AsyncType.Lookup;
import io.concordcache.transactions.CacheTransaction;
import io.concordcache.transactions.TransactionCoordinator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.interceptor.CacheOperationInvoker;

/**
 * Tracks the cache writes of one call of an annotated method. Spring stops at the first write that throws, which would
 * leave the other caches stale, and loses that exception for a {@code Flux}. So a failure is kept here and reported
 * with the result. On an event loop the writes of an asynchronous method are queued in order, and its result waits for
 * them. Thread-safe.
 */
final class InvocationWrites implements AsyncType.PendingWrites {
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    /** Null for a method that returns a plain value. */
    private final @Nullable AsyncType type;

    /** Set by the calling thread before the call continues on another. */
    private Lookup lookup = Lookup.IMMEDIATE;

    /** What an asynchronous method has returned after an immediate lookup. */
    private volatile @Nullable Object methodResult;

    /** Guarded by this. */
    private CompletableFuture<Void> writes = DONE;

    /** The number of caches that the annotations evict from, counted before any write. */
    private int evictions;

    private @Nullable Executor evictionPool;

    /** The evictions that hold their locks until all have been made. Guarded by this. */
    private @Nullable CacheTransaction group;

    /** Set while the calling thread resolves the caches. */
    private boolean usesConcord;

    /** Lets a hit skip the lock. */
    private volatile boolean hasQueued;

    private volatile boolean hasQueuedEarlyWrite;
    private volatile boolean hasReturned;
    private volatile boolean isCancelled;

    InvocationWrites(@Nullable AsyncType type) {
        this.type = type;
    }

    /** Whether the result of the method can wait for writes. */
    boolean isAsynchronous() {
        return type != null;
    }

    boolean isSuspending() {
        return type != null && type.isSuspending();
    }

    void recordLookup(Lookup made) {
        lookup = made;
    }

    boolean isLookupDeferred() {
        return lookup == Lookup.DEFERRED;
    }

    @Override
    public boolean hasQueued() {
        return hasQueued;
    }

    void usesConcord() {
        usesConcord = true;
    }

    void expectEviction(Executor pool) {
        evictions++;
        evictionPool = pool;
    }

    /**
     * Returns what makes the call's immediate evictions take effect together, so that one entry is not computed again from the old value of another.
     * Null if there is only one, or their end cannot be observed.
     */
    synchronized @Nullable CacheTransaction evictionGroup(TransactionCoordinator coordinator) {
        if (group == null && evictions > 1 && !isCancelled && (!hasReturned || isAsynchronous())) {
            group = coordinator.create(CacheTransaction.Mode.COMMITTED);
        }
        return group;
    }

    private synchronized @Nullable CacheTransaction takeGroup() {
        CacheTransaction open = group;
        group = null;
        return open;
    }

    @Override
    public void endEvictions() {
        if (evictions > 1 && evictionPool != null) {
            write(
                    () -> {
                        CacheTransaction open = takeGroup();
                        RuntimeException failure = open == null ? null : open.complete(true);
                        if (failure != null) {
                            throw failure;
                        }
                    },
                    evictionPool);
        }
    }

    /** Spring 7 evicts when the source completes, even if the subscriber has cancelled. No signal follows that could end a group. */
    @Override
    public void cancel() {
        if (evictions > 1 && evictionPool != null) {
            write(() -> isCancelled = true, evictionPool);
            endEvictions();
        }
    }

    /** Fails the call, unless an earlier write has. */
    void fail(RuntimeException failure) {
        queue(
                () -> {
                    throw failure;
                },
                Runnable::run);
    }

    /** Whether the calling thread must not wait for a write. */
    boolean mustQueue() {
        return isAsynchronous() && EventLoops.isCurrent();
    }

    /** Runs a write after those before it, even if they have failed. The first failure fails the call. */
    void write(Runnable write, Executor pool) {
        if (mustQueue()) {
            queue(write, pool);
        } else if (hasReturned && !isAsynchronous()) {
            write.run(); // for a reactive result that the return type does not announce
        } else {
            try {
                write.run();
            } catch (RuntimeException e) {
                fail(e);
            }
        }
    }

    /** Queues a write that precedes the method, and keeps it from running if it fails. */
    void queueEarly(Runnable write, Executor pool) {
        hasQueuedEarlyWrite = true;
        queue(write, pool);
    }

    private synchronized void queue(Runnable write, Executor executor) {
        hasQueued = true;
        writes = writes.whenCompleteAsync((done, failure) -> write.run(), executor);
    }

    /** Completes after the queued writes, and does not fail. */
    synchronized CompletableFuture<Void> idle() {
        return writes.exceptionally(failure -> null);
    }

    /** A failure is reported once: a publisher may be subscribed again. */
    @Override
    @SuppressWarnings("ReferenceEquality") // identity is meant
    public synchronized CompletableFuture<Void> drain() {
        CompletableFuture<Void> queued = writes;
        writes = queued == DONE ? DONE : idle();
        return queued;
    }

    /** Calls the method, after the writes that precede it. */
    @Nullable
    Object invoke(CacheOperationInvoker invoker) {
        endEvictions();
        if (type == null || !usesConcord) {
            return invoker.invoke();
        }
        if (hasQueuedEarlyWrite) {
            return type.forSpring(type.flatten(invokeAfterWrites(invoker)), lookup);
        }
        if (lookup == Lookup.IMMEDIATE) {
            Object result = invoker.invoke();
            methodResult = result;
            return result;
        }
        try {
            return type.forSpring(invoker.invoke(), lookup);
        } catch (CacheOperationInvoker.ThrowableWrapper e) { // Spring's pipeline would pass on the wrapper
            return type.forSpring(type.flatten(CompletableFuture.failedFuture(e.getOriginal())), lookup);
        }
    }

    private CompletableFuture<?> invokeAfterWrites(CacheOperationInvoker invoker) {
        return drain().<@Nullable Object>thenApply(done -> {
            try {
                return invoker.invoke();
            } catch (CacheOperationInvoker.ThrowableWrapper e) {
                throw new CompletionException(e.getOriginal());
            }
        });
    }

    /** Runs Spring's handling of the call, and returns the result for the caller. */
    @Nullable
    Object complete(Supplier<@Nullable Object> handling) {
        Object result;
        try {
            result = handling.get();
        } finally {
            endEvictions();
            hasReturned = true;
        }
        if (!usesConcord) {
            return result;
        }
        if (type == null || (result == null && !type.isSuspending())) {
            if (hasQueued) {
                throwFailure();
            }
            return result;
        }
        return isUntouched(result) ? result : type.forCaller(result, lookup, this);
    }

    /** Returns whether no write precedes or follows the result. A conversion would cost a {@code Flow} its coroutine context. */
    @SuppressWarnings("ReferenceEquality") // Spring wraps a result to write after it
    private boolean isUntouched(@Nullable Object result) {
        return result != null && result == methodResult && !hasQueued;
    }

    private void throwFailure() {
        try {
            drain().getNow(null);
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }
}
