package io.concordcache.raft.commit;

import io.concordcache.raft.log.Log;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Records the {@link Error}s that kill threads or tasks of one store. Such a thread may have left state half updated,
 * so the store stays unhealthy until it is closed. Thread-safe. Recording allocates nothing, so it works with a full
 * heap.
 */
public final class FatalErrors implements Thread.UncaughtExceptionHandler {
    static {
        // The JVM asks the class loader for each class at its first use here, and that call needs heap.
        var _ = List.of(Error.class, OutOfMemoryError.class, Thread.class);
    }

    private volatile @Nullable Error first;

    // Guarded by this.
    private @Nullable String threadName;
    private int count;
    private boolean isLogged;

    /** Records an {@link Error}, and passes every failure on to the application's default handler. */
    @Override
    public void uncaughtException(Thread thread, Throwable failure) {
        if (failure instanceof Error error) {
            record(thread, error);
        }
        thread.getThreadGroup().uncaughtException(thread, failure);
    }

    /** Records an {@link Error} that aborted a task on this thread. */
    public void record(Thread thread, Error error) {
        synchronized (this) {
            count++;
            if (first == null) {
                threadName = thread.getName();
                first = error;
            }
        }
        try {
            logOnce();
        } catch (OutOfMemoryError e) {
            // a later call logs it
        }
    }

    /** Logs the first error, unless that has succeeded before. */
    public synchronized void logOnce() {
        if (first != null && !isLogged) {
            Log.STORES.error("The store is unhealthy: {}", problem(), first);
            isLogged = true;
        }
    }

    /** Returns how many errors were recorded. */
    public synchronized int count() {
        return count;
    }

    /** Describes the first failure (thread, error and remedy); null if there was none. */
    public @Nullable String problem() {
        Error error = first;
        if (error == null) {
            return null;
        }
        String remedy = error instanceof OutOfMemoryError
                ? "restart the process, with a larger heap (-Xmx) or a lower memory.max if the heap was full"
                : "restart the process; its log has the stack trace";
        String what = error.toString().lines().findFirst().orElse("an Error");
        synchronized (this) {
            return "thread '" + Objects.requireNonNull(threadName) + "' failed with " + what + "; " + remedy;
        }
    }
}
