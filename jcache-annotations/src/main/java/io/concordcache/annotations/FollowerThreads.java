package io.concordcache.annotations;

import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.TimeUnit;

/**
 * Resumes the calls that have waited for another's computation. The JDK's default executor would start a thread for each on one or two CPUs.
 * The pool exceeds its size only to replace a thread that waits for a future, which a queued call may have to complete.
 */
final class FollowerThreads {
    private static final int THREADS = 64;
    private static final long KEEP_ALIVE_MILLIS = 100;
    private static final Executor POOL = new ForkJoinPool(
            THREADS,
            FollowerThreads::newThread,
            null,
            true,
            0,
            Integer.MAX_VALUE,
            1,
            null,
            KEEP_ALIVE_MILLIS,
            TimeUnit.MILLISECONDS);

    private FollowerThreads() {}

    private static ForkJoinWorkerThread newThread(ForkJoinPool pool) {
        ForkJoinWorkerThread thread = ForkJoinPool.defaultForkJoinWorkerThreadFactory.newThread(pool);
        thread.setName("jcache-annotations-follower");
        return thread;
    }

    /** Returns an executor whose tasks have the context class loader of the current thread. */
    static Executor forCaller() {
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        return task -> POOL.execute(() -> {
            Thread self = Thread.currentThread();
            ClassLoader before = self.getContextClassLoader();
            self.setContextClassLoader(loader);
            try {
                task.run();
            } finally {
                self.setContextClassLoader(before);
            }
        });
    }
}
