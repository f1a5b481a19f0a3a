package io.concordcache.spring.cache;

import java.lang.reflect.Method;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * One call of an annotated method with an asynchronous result. Spring writes to caches on the thread that completes the result. On an
 * event loop those writes are queued here instead, in order, and the caller's result waits for them. Thread-safe.
 */
final class Invocation {
    private CompletableFuture<Void> writes = CompletableFuture.completedFuture(null);
    private volatile boolean usesConcord;

    /** Whether the result of a method can wait for writes. */
    static boolean isAsynchronous(Method method) {
        Class<?> type = method.getReturnType();
        return type == CompletableFuture.class
                || type == CompletionStage.class
                || (EventLoops.HAS_REACTOR && ReactorSupport.isSupported(type));
    }

    void usesConcord() {
        usesConcord = true;
    }

    /** Runs a write after the queued ones, even if they fail; the first failure fails the result. */
    synchronized void queue(Runnable write, Executor pool) {
        writes = writes.whenCompleteAsync((done, failure) -> write.run(), pool);
    }

    /** Completes after the queued writes, and does not fail. */
    synchronized CompletableFuture<Void> idle() {
        return writes.exceptionally(failure -> null);
    }

    /** A failure is reported once: a publisher may be subscribed again. */
    private synchronized CompletableFuture<Void> drain() {
        CompletableFuture<Void> queued = writes;
        writes = idle();
        return queued;
    }

    /** The result for the caller. */
    @Nullable
    Object completingAfterWrites(@Nullable Object result) {
        if (!usesConcord || result == null) {
            return result;
        }
        if (result instanceof CompletableFuture<?> future) {
            return future.thenCompose(value -> drain().<@Nullable Object>thenApply(done -> value));
        }
        return EventLoops.HAS_REACTOR ? ReactorSupport.completingAfter(result, this::drain) : result;
    }
}
