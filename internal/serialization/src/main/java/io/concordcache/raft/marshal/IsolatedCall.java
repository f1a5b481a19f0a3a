package io.concordcache.raft.marshal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs application code with or without the thread-locals of the caller. */
public final class IsolatedCall {
    private IsolatedCall() {}

    /** Returns the result, or null if the call fails. */
    public static @Nullable Object onThisThread(Supplier<Object> call) {
        return resultOrNull(call, Runnable::run);
    }

    /** Returns the result, or null if the call fails or exceeds the time limit. The wait is uninterruptible. */
    public static @Nullable Object withoutThreadLocals(Supplier<Object> call) {
        return resultOrNull(call, task -> {
            Thread thread = new Thread(null, task, "concord-key-check", 0, false);
            thread.setContextClassLoader(Thread.currentThread().getContextClassLoader());
            thread.setDaemon(true);
            thread.start();
        });
    }

    private static @Nullable Object resultOrNull(Supplier<Object> call, Executor executor) {
        try {
            return CompletableFuture.supplyAsync(call, executor)
                    .orTimeout(GraphLimits.READING_NANOS, TimeUnit.NANOSECONDS)
                    .join();
        } catch (CompletionException e) {
            return null;
        }
    }
}
