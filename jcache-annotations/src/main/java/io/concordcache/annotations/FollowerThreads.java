package io.concordcache.annotations;

import io.concordcache.transactions.StandstillReporter;
import java.util.List;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The pools for calls that have waited for another's computation. The JDK's default executor would start a thread for each on one or two CPUs.
 * A pool exceeds its size, up to {@value #MAX_THREADS} threads, only to replace a thread that waits for a future. The calls that its threads make
 * or wait for use the pool of the next tier, so they are not queued behind those threads.
 */
final class FollowerThreads {
    private static final int THREADS = 64;
    private static final int MAX_THREADS = 256;
    private static final int TIERS = 8;
    private static final long KEEP_ALIVE_MILLIS = 100;
    private static final List<ForkJoinPool> POOLS =
            Stream.generate(FollowerThreads::newPool).limit(TIERS).toList();
    private static final List<StandstillReporter> WATCHED_POOLS = POOLS.stream()
            .map(pool ->
                    new StandstillReporter("resumed @ComputeOnce calls", pool, THREADS, FollowerThreads::newWatcher))
            .toList();

    private FollowerThreads() {}

    private static ForkJoinPool newPool() {
        return new ForkJoinPool(
                THREADS,
                FollowerThreads::newThread,
                null,
                true,
                0,
                MAX_THREADS,
                1,
                saturated -> true, // the wait proceeds without a replacement
                KEEP_ALIVE_MILLIS,
                TimeUnit.MILLISECONDS);
    }

    private static ForkJoinWorkerThread newThread(ForkJoinPool pool) {
        ForkJoinWorkerThread thread = ForkJoinPool.defaultForkJoinWorkerThreadFactory.newThread(pool);
        thread.setName("jcache-annotations-follower");
        return thread;
    }

    private static Thread newWatcher(Runnable task) {
        Thread thread = new Thread(null, task, "jcache-annotations-follower", 0, false);
        thread.setContextClassLoader(null);
        thread.setDaemon(true);
        return thread;
    }

    /** Returns the tier for the calls that the current thread makes or waits for. */
    static int nextTier() {
        ForkJoinPool own = ForkJoinTask.getPool();
        return own == null ? 0 : Math.min(POOLS.indexOf(own) + 1, TIERS - 1);
    }

    static void execute(int tier, Runnable task) {
        WATCHED_POOLS.get(tier).execute(task);
    }
}
