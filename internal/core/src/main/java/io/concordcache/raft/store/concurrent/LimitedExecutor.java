package io.concordcache.raft.store.concurrent;

import io.concordcache.raft.log.DaemonThreads;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Runs a limited number of tasks at a time on borrowed threads. A task that has stalled no longer counts against the limit, because it may be
 * waiting for a queued one. At most {@value #MAX_STALLED} threads are added for that. Beyond them, one is added only after a second in which no
 * task has begun or ended, which may be a deadlock, up to {@value #MAX_THREADS} in all.
 * A lasting standstill is logged. Callers bound the queue. Thread-safe.
 */
public final class LimitedExecutor implements Executor {
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long STANDSTILL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long REPORT_SECONDS = 4;
    private static final int MAX_STALLED = 64;
    private static final int MAX_THREADS = 256;

    private final String subject;
    private final Executor threads;
    private final int limit;
    private final long stallNanos;

    // Guarded by this.
    private final Deque<Runnable> queue = new ArrayDeque<>();
    private final Set<Worker> counted = new HashSet<>();
    private final Set<Worker> workers = new LinkedHashSet<>();
    private long progressNanos;
    private boolean isWatched;
    private long nextReportNanos = System.nanoTime();

    /** When the queue formed, or a task from its head ended. Tasks that pass the queue must not hide a standstill. */
    private long advanceNanos;

    private record Standstill(Thread blocked, int threads, int queued) {}

    /** Creates an executor for tasks that run no application code. */
    public LimitedExecutor(Executor threads, int limit, Duration stallTime) {
        this("internal tasks", threads, limit, stallTime);
    }

    /**
     * Creates an executor that holds no thread while it is idle.
     *
     * @param subject names the tasks in the log, in the plural
     * @param threads has a thread for each task, until it is shut down
     * @param stallTime the running time after which a task has stalled
     */
    public LimitedExecutor(String subject, Executor threads, int limit, Duration stallTime) {
        this.subject = subject;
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
            advanceNanos = System.nanoTime();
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
        do {
            LockSupport.parkNanos(CHECK_NANOS);
            var _ = Thread.interrupted(); // a shutdown must not make this loop spin
            Standstill standstill = takeReport();
            if (standstill != null) {
                warn(standstill);
            }
        } while (replaceStalled());
    }

    /** Returns a standstill at most once a minute. */
    private synchronized @Nullable Standstill takeReport() {
        long now = System.nanoTime();
        if (queue.isEmpty()
                || now - advanceNanos < TimeUnit.SECONDS.toNanos(REPORT_SECONDS)
                || now - nextReportNanos < 0) {
            return null;
        }
        Thread oldest = workers.isEmpty() ? null : workers.iterator().next().thread;
        if (oldest == null) {
            return null;
        }
        nextReportNanos = now + TimeUnit.MINUTES.toNanos(1);
        return new Standstill(oldest, workers.size(), queue.size());
    }

    private void warn(Standstill standstill) {
        Exception where = new Exception("stack trace of " + standstill.blocked.getName());
        where.setStackTrace(standstill.blocked.getStackTrace());
        LoggerFactory.getLogger(LimitedExecutor.class)
                .warn(
                        "All {} threads for {} are blocked: none has finished for {} s, and {} tasks are queued. If"
                                + " this stack trace shows application code, give it a timeout or an executor of its"
                                + " own. Otherwise the threads wait for a slow loader,"
                                + " writer or listener, or for the store",
                        standstill.threads,
                        subject,
                        REPORT_SECONDS,
                        standstill.queued,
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

    @SuppressWarnings("ReferenceEquality") // a task's place in the queue
    private synchronized @Nullable Runnable next(Worker worker) {
        long now = System.nanoTime();
        progressNanos = now;
        if (worker.tookHead) {
            advanceNanos = now;
        }
        Runnable head = queue.peekFirst();
        Runnable task = counted.contains(worker) ? worker.source.get() : null;
        if (task == null) {
            counted.remove(worker);
            workers.remove(worker);
        }
        worker.tookHead = task == head;
        worker.thread = Thread.currentThread();
        worker.taskStartNanos = now;
        return task;
    }

    private final class Worker implements Runnable {
        private final Supplier<@Nullable Runnable> source;
        private @Nullable Thread thread;
        private boolean tookHead;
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
                var _ = Thread.interrupted(); // must not fail the next task
            }
        }
    }
}
