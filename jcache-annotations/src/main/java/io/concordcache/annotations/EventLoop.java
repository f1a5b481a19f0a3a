package io.concordcache.annotations;

import io.concordcache.transactions.OffloadExecutor;
import io.concordcache.transactions.StandstillReporter;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** An event loop with the context of one caller. Moves blocking steps off it, and brings their results back. Thread-safe. */
final class EventLoop {
    private static final int MAX_THREADS = 64;
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private static final ThreadFactory THREADS = task -> {
        Thread thread = new Thread(null, task, "jcache-annotations-offload", 0, false);
        thread.setContextClassLoader(null);
        thread.setDaemon(true);
        return thread;
    };

    /** Not the application's workers, which may all be waiting for these steps. */
    private static final Executor POOL = new StandstillReporter(
            "cache calls from event loops",
            new OffloadExecutor(MAX_THREADS, Duration.ofSeconds(5), THREADS),
            MAX_THREADS,
            THREADS);

    /** The tasks that have been sent to event loops, and have not begun. */
    private static final Map<Runnable, VertxContext> SENT = new ConcurrentHashMap<>();

    private static final Executor WATCHDOG = CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS, POOL);

    private final Thread thread = Thread.currentThread();

    /** Whether the caller has returned control to the loop. */
    private volatile boolean hasYielded;

    private final VertxContext context;
    private final Executor withContexts = OptionalLibraries.HAS_MUTINY ? MutinyContexts.capture() : Runnable::run;
    private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();

    private EventLoop(VertxContext context) {
        this.context = context;
    }

    /** Returns null if the calling thread may block. */
    static @Nullable EventLoop current() {
        VertxContext context = OptionalLibraries.HAS_VERTX ? VertxContext.ofEventLoop() : null;
        return context == null ? null : new EventLoop(context);
    }

    void runOnPool(Runnable task) {
        POOL.execute(() -> {
            Thread.currentThread().setContextClassLoader(loader);
            try {
                withContexts.execute(task);
            } finally {
                Thread.currentThread().setContextClassLoader(null);
            }
        });
    }

    /** For application code that may both block and read the Vert.x context. */
    void runOnWorker(Runnable task) {
        try {
            context.runOnWorker(task);
        } catch (RejectedExecutionException e) {
            runOnPool(task);
        }
    }

    /** Runs a step that returns a stage on the executor. The result completes on this event loop. */
    CompletionStage<@Nullable Object> offload(Executor executor, Invocation step) {
        CompletableFuture<@Nullable Object> result = new LoopFuture<>();
        try {
            context.runOnEventLoop(() -> hasYielded = true);
        } catch (RejectedExecutionException e) {
            hasYielded = true;
        }
        executor.execute(() -> Stages.relay(step, this::resume, result));
        return result;
    }

    /** Runs a method that returns a stage on this event loop. */
    CompletionStage<@Nullable Object> invoke(Invocation method) {
        CompletableFuture<@Nullable Object> result = new CompletableFuture<>();
        resume(() -> Stages.relay(method, Runnable::run, result));
        return result;
    }

    private void resume(Runnable step) {
        Runnable task = () -> withContexts.execute(step);
        SENT.put(task, context);
        try {
            context.runOnEventLoop(() -> runOnce(task));
            watchForDeadlock(task);
        } catch (RejectedExecutionException e) {
            runOnce(task); // pending calls must still complete after a shutdown
        }
    }

    /** Runs the task elsewhere if the caller blocks the loop on a future that is no {@link LoopFuture}, such as that of {@code allOf}. */
    private void watchForDeadlock(Runnable task) {
        if (hasYielded || !SENT.containsKey(task)) {
            return;
        }
        WATCHDOG.execute(() -> {
            if (isJoining() && !hasYielded) {
                runOnPool(() -> runOnce(task));
            } else {
                watchForDeadlock(task);
            }
        });
    }

    private boolean isJoining() {
        Object blocker = LockSupport.getBlocker(thread);
        return thread.getState() == Thread.State.WAITING
                && blocker != null
                && blocker.getClass().getEnclosingClass() == CompletableFuture.class;
    }

    private static void runOnce(Runnable task) {
        if (SENT.remove(task) != null) {
            task.run();
        }
    }

    /**
     * A future that its event loop may wait for, as callers do that know a method to return a completed one. The wait runs the tasks that were
     * sent to the caller's context, since it would otherwise deadlock.
     */
    private final class LoopFuture<T extends @Nullable Object> extends CompletableFuture<T> {
        @Override
        public <U> CompletableFuture<U> newIncompleteFuture() {
            return new LoopFuture<>();
        }

        @Override
        public T join() {
            runSentTasks(() -> true);
            return super.join();
        }

        @Override
        public T get() throws InterruptedException, ExecutionException {
            runSentTasks(() -> !Thread.currentThread().isInterrupted());
            return super.get();
        }

        @Override
        public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
            long end = System.nanoTime() + unit.toNanos(timeout);
            runSentTasks(
                    () -> end - System.nanoTime() > 0 && !Thread.currentThread().isInterrupted());
            return super.get(end - System.nanoTime(), TimeUnit.NANOSECONDS);
        }

        private void runSentTasks(BooleanSupplier mayWait) {
            while (!isDone() && context.isCurrent() && mayWait.getAsBoolean()) {
                LockSupport.parkNanos(POLL_NANOS);
                SENT.forEach((task, target) -> {
                    if (target.equals(context)) {
                        runOnce(task);
                    }
                });
            }
        }
    }
}
