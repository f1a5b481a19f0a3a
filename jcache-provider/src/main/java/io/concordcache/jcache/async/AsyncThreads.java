package io.concordcache.jcache.async;

import io.concordcache.raft.log.DaemonThreads;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/** The executors for the asynchronous calls of one cache manager. Each kind of wait has its own, so that it cannot starve the others. */
public final class AsyncThreads {
    private static final Duration STAGE_STALL_TIME = Duration.ofMillis(10);

    /** For steps that do not wait. */
    final Executor steps;

    /** For steps that wait only for the store. */
    final Executor store;

    private final Executor threads;
    private final Executor stages;
    private final Executor nestedStages;
    private final Duration operationTimeout;

    /** @param pool has a thread for each task, until the manager is closed */
    public AsyncThreads(Executor pool, Duration operationTimeout) {
        this.operationTimeout = operationTimeout;
        threads = task -> {
            try {
                pool.execute(task);
            } catch (RejectedExecutionException e) { // pending calls must still complete
                DaemonThreads.newThread("concord-manager-closing", task).start();
            }
        };
        steps = new LimitedExecutor(threads, 2, Duration.ofMillis(250));
        store = blocking(16);
        stages = new LimitedExecutor(threads, 8, STAGE_STALL_TIME);
        nestedStages = new LimitedExecutor(threads, 8, STAGE_STALL_TIME);
    }

    /** Returns a new executor that does not grow while its tasks wait for the store, because they time out first. */
    Executor blocking(int limit) {
        return new LimitedExecutor(threads, limit, operationTimeout.multipliedBy(2));
    }

    /** Returns an executor for dependent stages other than the caller's, whose threads may all be waiting for such calls. */
    Executor stagesOtherThan(@Nullable Executor callers) {
        return stages.equals(callers) ? nestedStages : stages;
    }
}
