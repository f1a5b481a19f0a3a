package io.concordcache.jcache.async;

import io.concordcache.raft.store.concurrent.LimitedExecutor;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/** The executors for the asynchronous calls of one cache manager. Each kind of wait has its own, so that it cannot starve the others. */
public final class AsyncThreads {
    private static final Duration STAGE_STALL_TIME = Duration.ofMillis(10);

    /** For steps that do not wait. */
    final Executor steps;

    /** For steps that wait only for the store. */
    final Executor store;

    /** The reserved executors of {@link Waiters}, by tier. */
    final List<Executor> awaitedStages;

    private final Executor threads;
    private final List<Executor> stagesByDepth;
    private final Duration operationTimeout;

    /** @param pool has a thread for each task, until the manager is closed */
    public AsyncThreads(Executor pool, Duration operationTimeout) {
        this.operationTimeout = operationTimeout;
        threads = pool;
        steps = new LimitedExecutor("asynchronous cache calls", threads, 2, Duration.ofMillis(250));
        store = blocking("asynchronous cache reads", 16);
        awaitedStages = forStages(pool);
        stagesByDepth = forStages(pool);
    }

    private static List<Executor> forStages(Executor pool) {
        return Stream.<Executor>generate(() ->
                        new LimitedExecutor("dependent stages of asynchronous cache calls", pool, 8, STAGE_STALL_TIME))
                .limit(Nesting.MAX_DEPTH + 1L)
                .toList();
    }

    /** Returns a new executor that does not grow while its tasks wait for the store, because they time out first. */
    Executor blocking(String subject, int limit) {
        return new LimitedExecutor(subject, threads, limit, operationTimeout.multipliedBy(2));
    }

    /** Returns an executor for dependent stages other than those of the outer calls, whose threads may all be waiting for such calls. */
    Executor stages(Nesting nesting) {
        return stagesByDepth.get(nesting.currentDepth());
    }
}
