package io.concordcache.raft.store.concurrent;

import io.concordcache.raft.store.Tracing;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A single-threaded scheduler whose tasks belong to no trace. The OpenTelemetry agent runs a task in the context of the thread that scheduled it, so
 * a task that schedules itself again would stay in the trace of one request forever. Thread-safe.
 */
public class BackgroundTimer extends ScheduledThreadPoolExecutor {
    private final Supplier<@Nullable Tracing> tracing;

    /** @param tracing supplies the store's current tracing, or null */
    public BackgroundTimer(ThreadFactory thread, Supplier<@Nullable Tracing> tracing) {
        super(1, thread);
        this.tracing = tracing;
    }

    /** {@code execute} calls this method too. */
    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        Tracing now = tracing.get();
        return super.schedule(now == null ? task : () -> runDetached(now, task), delay, unit);
    }

    private static void runDetached(Tracing tracing, Runnable task) {
        try (Tracing.Scope detached = tracing.nowhere()) {
            task.run();
        }
    }
}
