package io.concordcache.transactions;

import java.util.Arrays;
import java.util.Deque;
import java.util.Iterator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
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
 * Guards a bounded pool that runs application code, which may be waiting for a queued task. While the pool finishes no task, each kind of queued
 * task gets one of {@value #MAX_RESERVED} reserved threads, and a lasting standstill is logged. Submitting takes no lock. Thread-safe.
 */
public final class StarvationGuard implements Executor {
    private static final Logger LOG = LoggerFactory.getLogger(StarvationGuard.class);
    private static final long STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long STANDSTILL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long REPORT_SECONDS = 4;
    private static final int MAX_RESERVED = 64;
    private static final int UNKNOWN = 0;

    private final String subject;
    private final Executor pool;
    private final int poolSize;
    private final ThreadFactory factory;

    /** The tasks that the pool has queued or is running. */
    private final AtomicInteger pending = new AtomicInteger();

    private final Deque<Job> waiting = new ConcurrentLinkedDeque<>();
    private final Set<Integer> reservedKinds = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isWatched = new AtomicBoolean();
    private volatile long progressNanos = System.nanoTime();
    private volatile long nextReportNanos = System.nanoTime();

    /** The job that the pool has begun last. At a standstill it is a blocked one. */
    private volatile @Nullable Job latest;

    /**
     * Creates a guard that holds no thread while the pool has no queue.
     *
     * @param subject names the tasks in the log, in the plural
     * @param poolSize the number of tasks that the pool runs without queuing
     */
    public StarvationGuard(String subject, Executor pool, int poolSize, ThreadFactory factory) {
        this.subject = subject;
        this.pool = pool;
        this.poolSize = poolSize;
        this.factory = factory;
    }

    /** Submits a task whose kind is the caller's stack trace. That is too expensive to take unless the pool has stalled; until then it is the task's class. */
    @Override
    public void execute(Runnable task) {
        boolean hasStalled = pending.get() >= poolSize && System.nanoTime() - progressNanos >= STALL_NANOS;
        execute(task, hasStalled ? Arrays.hashCode(Thread.currentThread().getStackTrace()) : UNKNOWN);
    }

    /** Submits a task that is likely to block if others of its kind do. */
    public void execute(Runnable task, int kind) {
        Job job = new Job(task, kind);
        if (pending.getAndIncrement() == 0) {
            progressNanos = job.queuedNanos;
        }
        pool.execute(job);
        if (pending.get() > poolSize) {
            waiting.add(job);
            watchIfNeeded();
        }
    }

    private void watchIfNeeded() {
        if (!waiting.isEmpty() && isWatched.compareAndSet(false, true)) {
            start(this::watch, () -> isWatched.set(false));
        }
    }

    private void start(Runnable work, Runnable undo) {
        try {
            factory.newThread(work).start();
        } catch (RuntimeException | Error e) {
            undo.run();
            throw e;
        }
    }

    private void watch() {
        try {
            while (!waiting.isEmpty()) {
                LockSupport.parkNanos(CHECK_NANOS);
                var unused = Thread.interrupted(); // must not make this loop spin
                waiting.removeIf(job -> job.task.get() == null);
                check(System.nanoTime());
            }
        } finally {
            isWatched.set(false);
        }
        watchIfNeeded(); // a job may have counted on this thread
    }

    private void check(long now) {
        Job oldest = waiting.peekFirst();
        Job blocked = latest;
        if (oldest == null || blocked == null || now - progressNanos < STANDSTILL_NANOS) {
            return;
        }
        if (Math.min(now - progressNanos, now - oldest.queuedNanos) >= TimeUnit.SECONDS.toNanos(REPORT_SECONDS)
                && now - nextReportNanos >= 0) {
            nextReportNanos = now + TimeUnit.MINUTES.toNanos(1);
            report(blocked.thread);
        }
        for (Iterator<Job> jobs = waiting.descendingIterator();
                jobs.hasNext() && reservedKinds.size() < MAX_RESERVED; ) {
            Job job = jobs.next();
            if (job.kind != blocked.kind) {
                reserve(job.kind, () -> runAll(job.kind));
            }
            // One class may stand for different code. These guesses must leave threads for known kinds.
            if (job.isKindVague && reservedKinds.size() < MAX_RESERVED / 4) {
                reserve(System.identityHashCode(job), job::runOnce);
            }
        }
    }

    private void runAll(int kind) {
        for (Job job : waiting) {
            if (job.kind == kind) {
                job.runOnce();
                var unused = Thread.interrupted(); // must not fail the next task
            }
        }
    }

    private void reserve(int kind, Runnable work) {
        if (reservedKinds.add(kind)) {
            Runnable release = () -> reservedKinds.remove(kind);
            start(
                    () -> {
                        try {
                            work.run();
                        } finally {
                            release.run();
                        }
                    },
                    release);
        }
    }

    private void report(@Nullable Thread blocked) {
        Exception where = null;
        if (blocked != null) {
            where = new Exception("stack trace of " + blocked.getName());
            where.setStackTrace(blocked.getStackTrace());
        }
        LOG.warn(
                "All threads for " + subject + " are blocked: none has finished for " + REPORT_SECONDS + " s, and "
                        + waiting.size() + " tasks are queued. If this stack trace shows application code, give it a"
                        + " timeout or an executor of its own. Otherwise the threads wait for a slow loader,"
                        + " writer or listener, or for the store",
                where);
    }

    /** A task that runs on the pool or on a reserved thread, whichever is first. */
    private final class Job implements Runnable {
        private final AtomicReference<@Nullable Runnable> task;
        private final int kind;
        private final boolean isKindVague;
        private final long queuedNanos = System.nanoTime();
        private volatile @Nullable Thread thread;

        Job(Runnable task, int kind) {
            this.task = new AtomicReference<>(task);
            this.isKindVague = kind == UNKNOWN;
            this.kind = isKindVague ? task.getClass().hashCode() : kind;
        }

        @Override
        public void run() {
            thread = Thread.currentThread();
            latest = this;
            try {
                runOnce();
            } finally {
                thread = null;
                progressNanos = System.nanoTime();
                pending.decrementAndGet();
            }
        }

        void runOnce() {
            Runnable claimed = task.getAndSet(null);
            if (claimed != null) {
                claimed.run();
            }
        }
    }
}
