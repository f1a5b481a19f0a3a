package io.concordcache.raft.ratis.log;

import io.concordcache.raft.access.RateLimitedLogger;
import io.concordcache.raft.commit.StoreThreads;
import java.io.File;
import java.io.IOException;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The fsync thread of a log. One fsync covers all earlier writes. It starts immediately if writes wait for durability,
 * and otherwise after 100 ms. The thread also closes files, so that writers never block on the disk.
 */
final class LogSyncer {
    private static final Logger LOG = LoggerFactory.getLogger(LogSyncer.class);
    private static final RateLimitedLogger FAILED = new RateLimitedLogger(LOG);
    private static final long PERIOD_MILLIS = 100;
    private static final long CLOSE_SECONDS = 3;

    /** The log to fsync. */
    interface Target {
        /**
         * Called when an fsync begins, which covers all writes so far.
         *
         * @return the current file at that instant, or null for none; all earlier files have been passed to
         *     {@link LogSyncer#syncAndClose}
         */
        @Nullable
        LogFile beginSync();

        /** Returns whether a write waits for the fsync that has begun, although writes in general do not. */
        default boolean hasWaiters() {
            return false;
        }

        /** Called when all files written before {@link #beginSync} are fsynced. An exception fails the fsync. */
        void done() throws IOException;

        /** Called when an fsync fails. All writes since the last successful one may be lost. */
        void failed(IOException cause);
    }

    private final Target target;
    private final boolean isAwaited;
    private final boolean movesOpenFiles;
    private final ScheduledThreadPoolExecutor thread;
    private final AtomicBoolean due = new AtomicBoolean();
    private final AtomicBoolean dueNow = new AtomicBoolean();
    private final Queue<LogFile> ended = new ConcurrentLinkedQueue<>();
    /** A failed fsync may have dropped its pages, so no later one proves that the log is durable. */
    private volatile @Nullable IOException failure;

    /** @param isAwaited whether writes wait for their fsync */
    LogSyncer(Target target, boolean isAwaited) {
        this(target, isAwaited, File.separatorChar == '/');
    }

    /** @param movesOpenFiles whether the platform can rename and delete open files; Windows cannot */
    LogSyncer(Target target, boolean isAwaited, boolean movesOpenFiles) {
        this.target = target;
        this.movesOpenFiles = movesOpenFiles;
        this.isAwaited = isAwaited;
        this.thread = StoreThreads.timer("concord-disk");
    }

    /** Schedules an fsync after a write. */
    void scheduleSync() {
        if (!due.get() && due.compareAndSet(false, true)) {
            schedule(isAwaited ? 0 : PERIOD_MILLIS);
        }
    }

    /** Schedules an immediate fsync after a write that waits for it, although writes in general do not. */
    void scheduleAwaitedSync() {
        if (dueNow.compareAndSet(false, true)) {
            schedule(0);
        }
    }

    private void schedule(long delayMillis) {
        try {
            var _ = thread.schedule(this::sync, delayMillis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("fsync not scheduled: the log is closing and runs a final one", e);
        }
    }

    /** Fsyncs and closes a file that is no longer written. The caller may rename or delete it afterwards. */
    void syncAndClose(LogFile file) throws IOException {
        if (!movesOpenFiles) {
            try {
                file.syncAndCloseUninterruptibly();
            } catch (IOException e) {
                failure = e;
                throw e;
            }
            return;
        }
        ended.add(file);
        scheduleSync();
    }

    private void sync() {
        due.set(false); // later writes schedule another fsync
        dueNow.set(false);
        LogFile file = target.beginSync();
        boolean hasWaiters = isAwaited || target.hasWaiters();
        try {
            for (LogFile last = ended.poll(); last != null; last = ended.poll()) {
                last.syncAndClose();
            }
            if (file != null) {
                file.sync();
            }
            IOException earlier = failure;
            if (hasWaiters && earlier != null) {
                throw earlier;
            }
            target.done();
        } catch (IOException | RuntimeException e) {
            IOException cause = e instanceof IOException io ? io : new IOException(e);
            failure = cause;
            if (hasWaiters) {
                target.failed(cause);
            } else if (FAILED.tryAcquire()) {
                LOG.warn(
                        "fsync of the log failed; a power failure may lose its newest entries{}",
                        FAILED.suppressedSuffix(),
                        e);
            }
        }
    }

    /** Runs a final fsync, and waits a few seconds at most for it. */
    void close() {
        try {
            thread.execute(this::sync);
        } catch (RejectedExecutionException e) {
            return; // already closed
        }
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        thread.shutdown();
        try {
            if (!thread.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn("the final fsync of the log did not finish within {} s", CLOSE_SECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    boolean isTerminated() {
        return thread.isTerminated();
    }
}
