package io.concordcache.raft.log;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a limited number of tasks at a time on borrowed threads. A task that has stalled no longer counts against the limit, because it may be
 * waiting for a queued one. At most {@value #MAX_STALLED} threads are added for that. Beyond them, one is added only after a second in which no
 * task has begun or ended, which may be a deadlock. No more than {@value #MAX_THREADS} tasks ever run at a time, so a task that others wait for
 * needs another executor. Callers bound the queue. Thread-safe.
 */
public final class LimitedExecutor implements Executor {
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long STANDSTILL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_STALLED = 64;
    private static final int MAX_THREADS = 256;

    private final Executor threads;
    private final int limit;
    private final long stallNanos;

    // Guarded by this.
    private final Deque<Runnable> queue = new ArrayDeque<>();
    private final Set<Worker> counted = new HashSet<>();
    private final Set<Worker> workers = new HashSet<>();
    private long progressNanos;
    private boolean isWatched;

    /**
     * Creates an executor that holds no thread while it is idle.
     *
     * @param threads has a thread for each task, until it is shut down
     * @param stallTime the running time after which a task has stalled
     */
    public LimitedExecutor(Executor threads, int limit, Duration stallTime) {
        this.threads = threads;
        this.limit = limit;
        this.stallNanos = stallTime.toNanos();
    }

    @Override
    public synchronized void execute(Runnable task) {
        if (room() > 0) {
            start(new Worker(queue::pollFirst));
        }
        if (room() <= 0 && !isWatched) {
            borrowThread(this::watch);
            isWatched = true;
        }
        queue.add(task);
    }

    private int room() {
        return Math.min(limit - counted.size(), Math.min(limit + MAX_STALLED, MAX_THREADS) - workers.size());
    }

    private void start(Worker worker) {
        borrowThread(worker);
        counted.add(worker);
        workers.add(worker);
    }

    private void borrowThread(Runnable task) {
        try {
            threads.execute(task);
        } catch (RejectedExecutionException e) { // pending calls must still complete
            DaemonThreads.newThread("concord-closing", task).start();
        }
    }

    private void watch() {
        boolean hasWarned = false;
        do {
            LockSupport.parkNanos(CHECK_NANOS);
            var unused = Thread.interrupted(); // a shutdown must not make this loop spin
            Thread blocked = hasWarned ? null : blockedAtCeiling();
            if (blocked != null) {
                hasWarned = true;
                warn(blocked);
            }
        } while (replaceStalled());
    }

    /** Returns one of the threads if all are blocked and none may be added; otherwise null. */
    private synchronized @Nullable Thread blockedAtCeiling() {
        return workers.size() >= MAX_THREADS && isAtStandstill(System.nanoTime())
                ? workers.iterator().next().thread
                : null;
    }

    private static void warn(Thread blocked) {
        Exception where = new Exception("stack trace of " + blocked.getName());
        where.setStackTrace(blocked.getStackTrace());
        Log.of(LimitedExecutor.class)
                .warn(
                        "All {} threads of an executor are blocked, which is the limit; further tasks wait until one"
                                + " returns. If this stack trace shows application code, give it a timeout or an"
                                + " executor of its own",
                        MAX_THREADS,
                        where);
    }

    private boolean isAtStandstill(long now) {
        return counted.isEmpty() && !queue.isEmpty() && now - progressNanos >= STANDSTILL_NANOS;
    }

    /** Returns whether tasks are still queued. */
    private synchronized boolean replaceStalled() {
        isWatched = false; // in case no thread can be started
        long now = System.nanoTime();
        counted.removeIf(worker -> worker.thread != null && now - worker.taskStartNanos >= stallNanos);
        for (int i = Math.min(queue.size(), room()); i > 0; i--) {
            start(new Worker(queue::pollFirst));
        }
        if (workers.size() < MAX_THREADS && isAtStandstill(now)) {
            start(new Worker(queue::pollLast)); // the oldest tasks are likely to wait as their predecessors do
        }
        isWatched = !queue.isEmpty();
        return isWatched;
    }

    private synchronized @Nullable Runnable next(Worker worker) {
        Runnable task = counted.contains(worker) ? worker.source.get() : null;
        if (task == null) {
            counted.remove(worker);
            workers.remove(worker);
        }
        worker.thread = Thread.currentThread();
        progressNanos = System.nanoTime();
        worker.taskStartNanos = progressNanos;
        return task;
    }

    private final class Worker implements Runnable {
        private final Supplier<@Nullable Runnable> source;
        private @Nullable Thread thread;
        private long taskStartNanos;

        Worker(Supplier<@Nullable Runnable> source) {
            this.source = source;
        }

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
