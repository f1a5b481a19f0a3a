package io.concordcache.raft.commit;

import io.concordcache.raft.store.Traces;
import io.concordcache.raft.store.concurrent.BackgroundTimer;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A single-threaded scheduler that records the {@link Error}s of its tasks, which would otherwise vanish in their futures. */
final class StoreTimer extends BackgroundTimer {
    private final FatalErrors errors;

    StoreTimer(ThreadFactory thread, FatalErrors errors, Traces traces) {
        super(thread, traces::get);
        this.errors = errors;
    }

    FatalErrors errors() {
        return errors;
    }

    /** The task is repeated after an {@link Error} too: an unhealthy store keeps serving as well as it can. */
    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long initialDelay, long delay, TimeUnit unit) {
        Runnable guarded = () -> {
            try {
                task.run();
            } catch (Error e) {
                errors.record(Thread.currentThread(), e);
            }
        };
        return super.scheduleWithFixedDelay(guarded, initialDelay, delay, unit);
    }

    /** If the heap is too full to unwrap the error, this thread dies, which is recorded as well. */
    @Override
    protected void afterExecute(Runnable task, @Nullable Throwable thrown) {
        if (task instanceof Future<?> result && result.isDone() && !result.isCancelled()) {
            try {
                var _ = result.get();
            } catch (ExecutionException e) {
                if (e.getCause() instanceof Error error) {
                    errors.record(Thread.currentThread(), error);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
