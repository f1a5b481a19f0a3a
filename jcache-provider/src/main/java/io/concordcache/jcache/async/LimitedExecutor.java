package io.concordcache.jcache.async;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Runs a limited number of tasks at a time on borrowed threads. A task that has stalled no longer counts against the limit, because it may be
 * waiting for a queued one. Thread-safe.
 */
final class LimitedExecutor implements Executor {
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final Executor threads;
    private final int limit;
    private final long stallNanos;

    // Guarded by this.
    private final Queue<Runnable> queue = new ArrayDeque<>();
    private final Set<Worker> counted = new HashSet<>();
    private boolean isWatched;

    /** @param stallTime the running time after which a task has stalled */
    LimitedExecutor(Executor threads, int limit, Duration stallTime) {
        this.threads = threads;
        this.limit = limit;
        this.stallNanos = stallTime.toNanos();
    }

    @Override
    public synchronized void execute(Runnable task) {
        if (counted.size() < limit) {
            startWorker();
        }
        if (counted.size() == limit && !isWatched) {
            threads.execute(this::watch);
            isWatched = true;
        }
        queue.add(task);
    }

    private void startWorker() {
        Worker worker = new Worker();
        threads.execute(worker);
        counted.add(worker);
    }

    private void watch() {
        do {
            LockSupport.parkNanos(CHECK_NANOS);
        } while (replaceStalled());
    }

    /** Returns whether tasks are still queued. */
    private synchronized boolean replaceStalled() {
        isWatched = false; // in case no thread can be started
        long now = System.nanoTime();
        counted.removeIf(worker -> worker.hasStarted && now - worker.taskStartNanos >= stallNanos);
        for (int i = Math.min(queue.size(), limit - counted.size()); i > 0; i--) {
            startWorker();
        }
        isWatched = !queue.isEmpty();
        return isWatched;
    }

    private synchronized @Nullable Runnable next(Worker worker) {
        Runnable task = counted.contains(worker) ? queue.poll() : null;
        if (task == null) {
            counted.remove(worker);
        }
        worker.hasStarted = true;
        worker.taskStartNanos = System.nanoTime();
        return task;
    }

    private final class Worker implements Runnable {
        private boolean hasStarted;
        private long taskStartNanos;

        @Override
        public void run() {
            Thread self = Thread.currentThread();
            for (Runnable task = next(this); task != null; task = next(this)) {
                try {
                    task.run();
                } catch (Throwable e) {
                    self.getUncaughtExceptionHandler().uncaughtException(self, e);
                }
                var unused = Thread.interrupted(); // must not fail the next task
            }
        }
    }
}
