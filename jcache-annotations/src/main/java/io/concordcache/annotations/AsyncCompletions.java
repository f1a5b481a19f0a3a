package io.concordcache.annotations;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs actions when asynchronous results complete. Thread-safe. */
final class AsyncCompletions implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AsyncCompletions.class);
    private static final long MIN_POLL_MILLIS = 1;
    private static final long MAX_POLL_MILLIS = 50;
    private static final long CLOSE_TIMEOUT_SECONDS = 2;

    final OffloadOrder order = new OffloadOrder();

    private @Nullable ScheduledThreadPoolExecutor watcher;
    private boolean closed;

    /** Called with the value, or the exception as the method would have thrown it. */
    interface Action extends BiConsumer<@Nullable Object, @Nullable Throwable> {}

    /**
     * Runs the action when the result completes, but not on an event loop that completes a stage.
     *
     * @return the object to return instead of the result. For a stage, a stage that completes after the action and
     *     fails if the action throws. For a plain future, a future whose {@code get} returns after the action has run;
     *     since a plain future has no callback, it is also polled every 1 to 50 ms.
     */
    Object whenComplete(Object result, Class<?> declared, Action action) {
        return whenComplete(result, declared, UnaryOperator.identity(), action);
    }

    /** @param ordering decorates the executor of an action that leaves an event loop */
    @SuppressWarnings("FutureReturnValueIgnored") // it is returned
    Object whenComplete(Object result, Class<?> declared, UnaryOperator<Executor> ordering, Action action) {
        // The caller of a plain future blocks, which would keep its event loop from completing a stage.
        if (result instanceof CompletionStage<?> stage && (declared != Future.class || EventLoop.current() == null)) {
            CompletionStage<?> after = stage.handle((value, failure) -> act(ordering, action, value, failure))
                    .thenCompose(acted -> acted); // cancelling this stage does not skip the action
            return declared.isInstance(after) ? after : after.toCompletableFuture();
        }
        Future<?> future = (Future<?>) result;
        if (isValueHolder(future)) {
            action.accept(valueOf(future), null);
            return future;
        }
        PolledFuture<?> watched = new PolledFuture<>(future, action);
        if (!watched.isDone()) {
            watch(watched, MIN_POLL_MILLIS);
        }
        return watched;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // it is returned
    private static CompletionStage<@Nullable Object> act(
            UnaryOperator<Executor> ordering, Action action, @Nullable Object value, @Nullable Throwable failure) {
        CompletableFuture<?> outcome =
                failure == null ? CompletableFuture.completedFuture(value) : CompletableFuture.failedFuture(failure);
        Invocation step =
                () -> outcome.whenComplete((sameValue, sameFailure) -> action.accept(value, unwrapped(failure)));
        EventLoop loop = EventLoop.current();
        return loop == null ? Stages.of(step) : loop.offload(ordering.apply(loop::runOnPool), step);
    }

    /** Recognizes EJB's {@code AsyncResult}, which passes a value to the container and supports only {@code get()}. */
    private static boolean isValueHolder(Future<?> future) {
        try {
            var _ = future.isDone();
            return false;
        } catch (IllegalStateException e) {
            return true;
        }
    }

    private static @Nullable Object valueOf(Future<?> holder) {
        try {
            return holder.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CompletionException(e);
        } catch (ExecutionException e) {
            throw new CompletionException(unwrapped(e));
        }
    }

    static @Nullable Throwable unwrapped(@Nullable Throwable failure) {
        Throwable cause = failure instanceof CompletionException || failure instanceof ExecutionException
                ? failure.getCause()
                : null;
        return cause == null ? failure : cause;
    }

    private void watch(PolledFuture<?> watched, long delay) {
        ScheduledThreadPoolExecutor executor = executor();
        if (executor == null) {
            return;
        }
        var _ = executor.schedule(
                () -> {
                    if (!watched.isDone()) {
                        watch(watched, Math.min(MAX_POLL_MILLIS, delay * 2));
                    }
                },
                delay,
                TimeUnit.MILLISECONDS);
    }

    private synchronized @Nullable ScheduledThreadPoolExecutor executor() {
        if (closed) {
            return null;
        }
        if (watcher == null) {
            watcher = new ScheduledThreadPoolExecutor(1, task -> {
                Thread thread = new Thread(task, "jcache-annotations-futures");
                thread.setDaemon(true);
                return thread;
            });
            watcher.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        }
        return watcher;
    }

    @Override
    public void close() {
        ScheduledThreadPoolExecutor running;
        synchronized (this) {
            closed = true;
            running = watcher;
        }
        if (running != null) {
            running.shutdown();
            try {
                // A container reports the threads that outlive its application.
                var _ = running.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** A future that runs the action once, as soon as any thread observes its completion. */
    private static final class PolledFuture<T> implements Future<T> {
        private final Future<T> future;
        private final Action action;
        private final AtomicBoolean started = new AtomicBoolean();
        private final CompletableFuture<@Nullable Void> acted = new CompletableFuture<>();

        PolledFuture(Future<T> future, Action action) {
            this.future = future;
            this.action = action;
        }

        private void act() {
            if (!started.compareAndSet(false, true)) {
                return;
            }
            try {
                action.accept(future.get(), null);
                acted.complete(null);
            } catch (ExecutionException | CancellationException e) {
                failed(e);
                acted.complete(null);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                started.set(false);
            } catch (RuntimeException | Error e) {
                acted.completeExceptionally(e);
                LOG.warn("the cache update after an asynchronous result failed", e);
            }
        }

        private void failed(Exception failure) {
            try {
                action.accept(null, unwrapped(failure));
            } catch (RuntimeException | Error e) {
                LOG.warn("the cache update after an asynchronous method's exception failed", e);
            }
        }

        @Override
        public boolean cancel(boolean mayInterruptIfRunning) {
            return future.cancel(mayInterruptIfRunning);
        }

        @Override
        public boolean isCancelled() {
            return future.isCancelled();
        }

        @Override
        public boolean isDone() {
            boolean done = future.isDone();
            if (done) {
                act();
            }
            return done;
        }

        @Override
        public T get() throws InterruptedException, ExecutionException {
            try {
                var _ = future.get();
            } catch (ExecutionException | CancellationException e) {
                // thrown again after the action
            }
            act();
            var _ = acted.get();
            return future.get();
        }

        @Override
        public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
            long end = System.nanoTime() + unit.toNanos(timeout);
            try {
                var _ = future.get(timeout, unit);
            } catch (ExecutionException | CancellationException e) {
                // thrown again after the action
            }
            act();
            var _ = acted.get(Math.max(0, end - System.nanoTime()), TimeUnit.NANOSECONDS);
            return future.get();
        }
    }
}
