package io.concordcache.spring.cache;

import io.concordcache.transactions.CacheTransaction;
import io.concordcache.transactions.TransactionCoordinator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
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
final class InvocationWrites {
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    private final Class<?> returnType;
    private final boolean isAsynchronous;

    /** Guarded by this. */
    private CompletableFuture<Void> writes = DONE;

    /** The number of caches that the annotations evict from, counted before any write. */
    private int evictions;

    private @Nullable Executor evictionPool;

    /** The evictions that hold their locks until all have been made. Guarded by this. */
    private @Nullable CacheTransaction group;

    /** Only used by the calling thread. */
    private boolean usesConcord;

    /** Lets a hit skip the lock. */
    private volatile boolean hasQueued;

    private volatile boolean hasQueuedEarlyWrite;
    private volatile boolean hasReturned;
    private volatile boolean isCancelled;

    InvocationWrites(Class<?> returnType) {
        this.returnType = returnType;
        this.isAsynchronous = isFuture() || (EventLoops.HAS_REACTOR && ReactorSupport.isSupported(returnType));
    }

    private boolean isFuture() {
        return returnType == CompletableFuture.class || returnType == CompletionStage.class;
    }

    /** Whether the result of the method can wait for writes. */
    boolean isAsynchronous() {
        return isAsynchronous;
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
        if (group == null && evictions > 1 && !isCancelled && (!hasReturned || isAsynchronous)) {
            group = coordinator.create(CacheTransaction.Mode.COMMITTED);
        }
        return group;
    }

    private synchronized @Nullable CacheTransaction takeGroup() {
        CacheTransaction open = group;
        group = null;
        return open;
    }

    /** Releases the locks of the evictions so far. */
    void endEvictions() {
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
    private void cancel() {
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
        return isAsynchronous && EventLoops.isCurrent();
    }

    /** Runs a write after those before it, even if they have failed. The first failure fails the call. */
    void write(Runnable write, Executor pool) {
        if (mustQueue()) {
            queue(write, pool);
        } else if (hasReturned && !isAsynchronous) {
            write.run(); // for a reactive type that only Spring knows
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
    private synchronized CompletableFuture<Void> drain() {
        CompletableFuture<Void> queued = writes;
        writes = queued == DONE ? DONE : idle();
        return queued;
    }

    /** Calls the method, after the writes that precede it. */
    @Nullable
    Object invoke(CacheOperationInvoker invoker) {
        endEvictions();
        if (!hasQueuedEarlyWrite) {
            return invoker.invoke();
        }
        CompletableFuture<@Nullable Object> invoked = drain().<@Nullable Object>thenApply(done -> {
            try {
                return invoker.invoke();
            } catch (CacheOperationInvoker.ThrowableWrapper e) {
                throw new CompletionException(e.getOriginal());
            }
        });
        return isFuture()
                ? invoked.thenCompose(result -> (result instanceof CompletionStage<?> stage ? stage : DONE)
                        .<@Nullable Object>thenApply(value -> value))
                : ReactorSupport.flatten(invoked, returnType);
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
        if (!isAsynchronous || result == null) {
            if (hasQueued) {
                throwFailure();
            }
            return result;
        }
        if (result instanceof CompletionStage<?> stage) {
            return stage.whenComplete((value, failure) -> endEvictions())
                    .thenCompose(value -> drain().<@Nullable Object>thenApply(done -> value));
        }
        return ReactorSupport.completingAfter(result, this::endEvictions, this::cancel, this::drain);
    }

    private void throwFailure() {
        try {
            drain().getNow(null);
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }
}
