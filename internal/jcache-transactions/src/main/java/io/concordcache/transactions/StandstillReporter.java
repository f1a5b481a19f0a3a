package io.concordcache.transactions;

import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes tasks to a bounded pool that runs application code, and logs a warning if the pool has a queue but finishes no task for
 * {@value #REPORT_SECONDS} seconds. Submitting takes no lock. Thread-safe.
 */
public final class StandstillReporter implements Executor {
    private static final Logger LOG = LoggerFactory.getLogger(StandstillReporter.class);
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long REPORT_SECONDS = 4;

    private final String subject;
    private final Executor pool;
    private final int poolSize;
    private final ThreadFactory factory;

    /** The tasks that are queued or running. */
    private final AtomicInteger pending = new AtomicInteger();

    /** The tasks that have not begun. A {@code ForkJoinPool} may run more than {@link #poolSize}. */
    private final AtomicInteger queued = new AtomicInteger();

    /** The thread that has begun a task last, while it runs that task. At a standstill it is a blocked one. */
    private final AtomicReference<@Nullable Thread> latest = new AtomicReference<>();

    private final AtomicBoolean isWatched = new AtomicBoolean();

    /** When the queue formed, or a task ended. */
    private volatile long progressNanos;

    private volatile long nextReportNanos = System.nanoTime();

    /**
     * Creates a reporter that holds no thread while the pool has no queue.
     *
     * @param subject names the tasks in the log, in the plural
     * @param poolSize the number of tasks that the pool runs without queuing
     * @param factory creates the thread that watches the queue
     */
    public StandstillReporter(String subject, Executor pool, int poolSize, ThreadFactory factory) {
        this.subject = subject;
        this.pool = pool;
        this.poolSize = poolSize;
        this.factory = factory;
    }

    @Override
    public void execute(Runnable task) {
        pending.incrementAndGet();
        queued.incrementAndGet();
        pool.execute(() -> run(task));
        watchIfNeeded();
    }

    private void run(Runnable task) {
        queued.decrementAndGet();
        latest.set(Thread.currentThread());
        try {
            task.run();
        } finally {
            latest.compareAndSet(Thread.currentThread(), null);
            progressNanos = System.nanoTime();
            pending.decrementAndGet();
        }
    }

    private boolean hasQueue() {
        return pending.get() > poolSize && queued.get() > 0;
    }

    private void watchIfNeeded() {
        if (hasQueue() && isWatched.compareAndSet(false, true)) {
            try {
                factory.newThread(this::watch).start();
            } catch (RuntimeException | Error e) {
                isWatched.set(false);
                throw e;
            }
        }
    }

    private void watch() {
        progressNanos = System.nanoTime();
        try {
            do {
                long now = System.nanoTime();
                if (now - progressNanos >= TimeUnit.SECONDS.toNanos(REPORT_SECONDS) && now - nextReportNanos >= 0) {
                    nextReportNanos = now + TimeUnit.MINUTES.toNanos(1);
                    report(latest.get());
                }
                LockSupport.parkNanos(CHECK_NANOS);
                var _ = Thread.interrupted(); // must not make this loop spin
            } while (hasQueue());
        } finally {
            isWatched.set(false);
        }
        watchIfNeeded(); // a task may have counted on this thread
    }

    private void report(@Nullable Thread blocked) {
        Exception where = null;
        if (blocked != null) {
            where = new Exception("stack trace of " + blocked.getName());
            where.setStackTrace(blocked.getStackTrace());
        }
        LOG.warn(
                "All threads for " + subject + " are blocked: none has finished for " + REPORT_SECONDS + " s, and "
                        + queued.get() + " tasks are queued. If this stack trace shows application code, give it a"
                        + " timeout or an executor of its own. Otherwise the threads wait for a slow loader,"
                        + " writer or listener, or for the store",
                where);
    }
}
