package io.concordcache.annotations;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Resumes one call on the {@link FollowerThreads}, with its caller's context class loader, in a tier above those who wait for it. Thread-safe. */
final class Follower {
    private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();

    // Guarded by this.
    private int tier = FollowerThreads.nextTier();
    private @Nullable Runnable queued;

    /** Returns a copy of the stage that notices waits for it, and for the stages that depend on it. */
    CompletableFuture<@Nullable Object> follow(CompletionStage<?> leader) {
        CompletableFuture<@Nullable Object> copy = new Awaitable<>();
        Stages.relay(() -> leader, Runnable::run, copy);
        return copy;
    }

    /** Runs the rest of the call. To be called once. */
    synchronized void resume(Runnable task) {
        queued = task;
        FollowerThreads.execute(tier, this::runQueued);
    }

    private synchronized void onWait() {
        int needed = FollowerThreads.nextTier();
        if (needed > tier) {
            tier = needed;
            if (queued != null) {
                FollowerThreads.execute(tier, this::runQueued);
            }
        }
    }

    private synchronized @Nullable Runnable claim() {
        Runnable task = queued;
        queued = null;
        return task;
    }

    private void runQueued() {
        Runnable task = claim();
        if (task == null) {
            return;
        }
        Thread self = Thread.currentThread();
        ClassLoader before = self.getContextClassLoader();
        self.setContextClassLoader(loader);
        try {
            task.run();
        } finally {
            self.setContextClassLoader(before);
        }
    }

    private final class Awaitable<T extends @Nullable Object> extends CompletableFuture<T> {
        @Override
        public <U> CompletableFuture<U> newIncompleteFuture() {
            return new Awaitable<>();
        }

        @Override
        public T join() {
            onWait();
            return super.join();
        }

        @Override
        public T get() throws InterruptedException, ExecutionException {
            onWait();
            return super.get();
        }

        @Override
        public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
            onWait();
            return super.get(timeout, unit);
        }
    }
}
