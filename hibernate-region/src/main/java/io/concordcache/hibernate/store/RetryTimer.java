package io.concordcache.hibernate.store;

import io.concordcache.raft.log.DaemonThreads;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.concurrent.BackgroundTimer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The background thread of a session factory's cache, started by the first task. Thread-safe. */
final class RetryTimer implements AutoCloseable {
    /** The delay between attempts at work that must not be lost. */
    static final Duration RETRY_DELAY = Duration.ofMillis(500);

    private final ScheduledThreadPoolExecutor executor;

    RetryTimer(CacheStore store) {
        executor = new BackgroundTimer(DaemonThreads.named("concord-hibernate"), store::tracing);
        executor.setRemoveOnCancelPolicy(true);
    }

    /** Schedules a task, or drops it if this timer is closed. */
    Future<?> schedule(Runnable task, Duration delay) {
        try {
            return executor.schedule(task, delay.toMillis(), TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Runs a task at once.
     *
     * @throws RejectedExecutionException if this timer is closed
     */
    void execute(Runnable task) {
        executor.execute(task);
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
