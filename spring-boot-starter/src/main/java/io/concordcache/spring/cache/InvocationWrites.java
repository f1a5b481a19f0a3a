package io.concordcache.spring.cache;

import io.concordcache.spring.cache.AsyncType.Lookup;
import io.concordcache.transactions.AnnotatedCall;
import io.concordcache.transactions.CacheTransaction;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.interceptor.CacheOperationInvoker;
import reactor.util.context.ContextView;

/**
 * Tracks the cache writes of one call of an annotated method. Spring stops at the first write that throws, which would
 * leave the other caches stale, and loses that exception for a {@code Flux}. So a failure is kept here and reported
 * with the result. On an event loop the writes of an asynchronous method are queued in order, and its result waits for
 * them. Thread-safe.
 */
final class InvocationWrites implements AsyncType.PendingWrites {
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    /** How long the locks wait for the first subscriber of a publisher. A later one takes them again. */
    private static final Executor UNSUBSCRIBED = CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, Runnable::run);

    /** Null for a method that returns a plain value. */
    private final @Nullable AsyncType type;

    /** Null if no reactive transaction can concern the result. */
    private final ReactiveTransactions.@Nullable Subscribers subscribers;

    /** Set by the calling thread before the call continues on another. */
    private Lookup lookup = Lookup.IMMEDIATE;

    /** What an asynchronous method has returned after an immediate lookup. */
    private volatile @Nullable Object methodResult;

    /** Guarded by this. */
    private CompletableFuture<Void> writes = DONE;

    /** Where an event loop sends the steps of the locks; null unless an annotation changes one of Concord's caches. */
    private volatile @Nullable Executor lockPool;

    /** Null unless an asynchronous call has changes. */
    private volatile @Nullable CallLease lease;

    /** Set while the calling thread resolves the caches. */
    private boolean usesConcord;

    /** Whether Spring's lookup blocks even on an event loop, and so would overtake a queued write. Set by the calling thread. */
    private boolean hasBlockingLookup;

    /** Lets a hit skip the lock. */
    private volatile boolean hasQueued;

    private volatile boolean hasQueuedEarlyWrite;
    private volatile boolean hasReturned;

    InvocationWrites(@Nullable AsyncType type, @Nullable ReactiveTransactions reactive) {
        this.type = type;
        this.subscribers = type == null || reactive == null ? null : reactive.newCall();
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

    /** Declares that an interceptor which Concord cannot replace makes the lookup. */
    void expectSpringsLookup() {
        hasBlockingLookup = isSuspending();
    }

    void usesConcord() {
        usesConcord = true;
    }

    void expectChanges(Executor pool) {
        lockPool = pool;
    }

    /** Makes the asynchronous result release the locks of the call. */
    void releaseWithResult(AnnotatedCall call) {
        lease = new CallLease(call);
    }

    @Override
    public boolean changesCaches() {
        return lease != null;
    }

    /** Takes the locks that precede the method, and keeps it from running if that fails. */
    void lock(Runnable locking) {
        if (mustQueue()) {
            queueEarly(locking, Objects.requireNonNull(lockPool));
        } else if (isAsynchronous()) {
            try {
                locking.run();
            } catch (RuntimeException e) { // the result reports it
                hasQueuedEarlyWrite = true;
                fail(e);
            }
        } else {
            locking.run();
        }
    }

    @Override
    public AsyncType.Work beginWork() {
        CallLease held = lease;
        Runnable relock = held == null ? null : held.begin();
        if (relock != null) {
            write(relock, Objects.requireNonNull(lockPool));
        }
        return new Run(held, relock == null ? DONE : drain());
    }

    /** The transaction counts as a second piece of work, so a put stores no value. */
    @Override
    public void join(ContextView subscriber) {
        ReactiveTransactions.Completion completion = subscribers == null ? null : subscribers.add(subscriber);
        if (completion == null || lease == null) {
            return;
        }
        AsyncType.Work held = beginWork();
        boolean isRegistered = completion.register(isInDoubt -> {
            held.end(isInDoubt ? new CancellationException() : null);
            return drain();
        });
        if (!isRegistered) {
            held.end(null);
        }
    }

    /** See {@link ReactiveTransactions.Subscribers#transactions}. */
    List<CacheTransaction> subscriberTransactions() {
        return subscribers == null ? List.of() : subscribers.transactions();
    }

    /** See {@link ReactiveTransactions.Subscribers#mayBeRolledBack}. */
    boolean mayBeRolledBack() {
        return subscribers != null && subscribers.mayBeRolledBack();
    }

    private final class Run implements AsyncType.Work {
        private final AtomicReference<@Nullable CallLease> held;
        private final CompletableFuture<Void> locked;

        Run(@Nullable CallLease lease, CompletableFuture<Void> locked) {
            this.held = new AtomicReference<>(lease);
            this.locked = locked;
        }

        @Override
        public CompletableFuture<Void> locked() {
            return locked;
        }

        @Override
        public void end(@Nullable Throwable failure) {
            CallLease ending = held.getAndSet(null);
            if (ending != null) {
                if (mayBeRolledBack()) {
                    ending.distrustValues();
                }
                write(() -> ending.end(failure), Objects.requireNonNull(lockPool));
            }
        }

        @Override
        public void cancel() {
            end(new CancellationException());
        }
    }

    /** Releases the locks of a call whose result cannot do that. */
    private void endNow(@Nullable Throwable failure) {
        if (lease != null) {
            beginWork().end(failure);
        }
    }

    private void releaseUnlessSubscribed(CallLease held) {
        if (held.isUnused()) {
            UNSUBSCRIBED.execute(() -> {
                if (held.isUnused()) {
                    var _ = idle().thenRunAsync(held::expire, Objects.requireNonNull(lockPool));
                }
            });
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

    /** Like {@link #mustQueue}, for a write that precedes the lookup. */
    boolean mustQueueEarly() {
        return mustQueue() && !hasBlockingLookup;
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
        } catch (RuntimeException | Error e) {
            endNow(null); // the call knows how it has failed
            throw e;
        } finally {
            hasReturned = true;
        }
        if (!usesConcord) {
            return result;
        }
        if (type == null || (result == null && !type.isSuspending())) {
            endNow(null);
            if (hasQueued) {
                throwFailure();
            }
            return result;
        }
        CallLease held = lease;
        if (held == null) {
            return isUntouched(result) ? result : type.forCaller(result, lookup, this);
        }
        if (!canReleaseLocks(type, result)) {
            endNow(null);
            return isUntouched(result) ? result : type.forCaller(result, lookup, this);
        }
        Object forCaller = isUntouched(result)
                        && type instanceof ReactiveType reactive
                        && CoroutineResults.isCoroutine(reactive.adapter())
                ? CoroutineResults.locking(reactive.adapter(), Objects.requireNonNull(result), this)
                : type.forCaller(result, lookup, this);
        releaseUnlessSubscribed(held);
        return forCaller;
    }

    /** Returns false for the immediate hit of a suspending function. */
    private static boolean canReleaseLocks(AsyncType kind, @Nullable Object result) {
        if (result == null) {
            return false;
        }
        if (kind instanceof FutureType) {
            return result instanceof CompletionStage;
        }
        return ReactorSupport.isReactor(result) || !kind.isSuspending();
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
