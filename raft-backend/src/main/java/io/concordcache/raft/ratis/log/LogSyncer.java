package io.concordcache.raft.ratis.log;

import io.concordcache.raft.access.RateLimitedLogger;
import io.concordcache.raft.commit.Threads;
import io.concordcache.raft.log.Log;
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

/**
 * The thread that has the disk keep what was written to the log. One force serves all that was written before it: where
 * somebody waits for the disk it begins at once, else a tenth of a second later. It closes files, too, so that nobody who writes
 * waits for the disk.
 */
final class LogSyncer {
    private static final Logger LOG = Log.of(LogSyncer.class);
    private static final RateLimitedLogger FAILED = new RateLimitedLogger(LOG);
    private static final long PERIOD_MILLIS = 100;
    private static final long END_SECONDS = 3;

    /** What is forced. */
    interface Target {
        /**
         * A force begins, which covers what was written until now.
         *
         * @return the current file at that instant, null for none; all earlier files have been passed to {@link LogSyncer#ended}
         */
        @Nullable
        LogFile begins();

        /** The content of all files written before {@link #begins} is fsynced. An exception counts as a failed fsync. */
        void done() throws IOException;

        /** The disk may have kept nothing since the last force that was done. */
        void failed(IOException cause);
    }

    private final Target target;
    private final boolean isAwaited;
    private final boolean movesOpenFiles;
    private final ScheduledThreadPoolExecutor thread;
    private final AtomicBoolean due = new AtomicBoolean();
    private final Queue<LogFile> ended = new ConcurrentLinkedQueue<>();
    /** A failed fsync may have dropped its pages, so no later one proves that the log is durable. */
    private volatile @Nullable IOException failure;

    /** @param isAwaited whether somebody waits for the disk */
    LogSyncer(Target target, boolean isAwaited) {
        this(target, isAwaited, File.separatorChar == '/');
    }

    /** @param movesOpenFiles whether the platform can rename and delete open files; Windows cannot */
    LogSyncer(Target target, boolean isAwaited, boolean movesOpenFiles) {
        this.target = target;
        this.movesOpenFiles = movesOpenFiles;
        this.isAwaited = isAwaited;
        this.thread = Threads.timer("concord-disk");
    }

    /** Something was written. */
    void wrote() {
        if (!due.get() && due.compareAndSet(false, true)) {
            try {
                var unused = thread.schedule(this::force, isAwaited ? 0 : PERIOD_MILLIS, TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException e) {
                LOG.debug("the log is closing, and forces its file then", e);
            }
        }
    }

    /** Nothing more is written to this file, which may be moved then. */
    void ended(LogFile file) throws IOException {
        if (!movesOpenFiles) {
            try {
                file.forceAndCloseUninterruptibly();
            } catch (IOException e) {
                failure = e;
                throw e;
            }
            return;
        }
        ended.add(file);
        wrote();
    }

    private void force() {
        due.set(false); // what comes from here on is for the next time
        LogFile file = target.begins();
        try {
            for (LogFile last = ended.poll(); last != null; last = ended.poll()) {
                last.forceAndClose();
            }
            if (file != null) {
                file.force();
            }
            IOException earlier = failure;
            if (isAwaited && earlier != null) {
                throw earlier;
            }
            target.done();
        } catch (IOException | RuntimeException e) {
            if (isAwaited) {
                IOException cause = e instanceof IOException io ? io : new IOException(e);
                failure = cause;
                target.failed(cause);
            } else if (FAILED.isDue()) {
                LOG.warn(
                        "the log was not forced to the disk, so its end may be lost with the power{}",
                        FAILED.others(),
                        e);
            }
        }
    }

    /** Forces what is left, and waits for that a few seconds at most. */
    void close() {
        try {
            thread.execute(this::force);
        } catch (RejectedExecutionException e) {
            return; // closed before
        }
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        thread.shutdown();
        try {
            if (!thread.awaitTermination(END_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn("the disk has not taken the end of the log within {} s", END_SECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    boolean hasEnded() {
        return thread.isTerminated();
    }
}
