package io.concordcache.raft.commit;

import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Creates the threads of stores. Each reports an {@link Error} to the store that owns it, which is the owner of the thread that made
 * its factory. Code that runs on threads of the application or of gRPC must therefore make its factory in its constructor.
 */
public final class Threads {
    /**
     * Beside the caller's: who runs an application in a group of its own, as Maven does, interrupts all threads in it when the
     * application has ended, be its stores closed or not, and Ratis' threads then fail.
     */
    private static final ThreadGroup THREADS = new ThreadGroup(outermostGroup(), "concord");

    /** Inherited, because Ratis constructs the log on pool threads that it starts itself. */
    private static final ThreadLocal<@Nullable FatalErrors> OWNER = new InheritableThreadLocal<>();

    private Threads() {}

    private static ThreadGroup outermostGroup() {
        ThreadGroup group = Thread.currentThread().getThreadGroup();
        while (group.getParent() != null) {
            group = group.getParent();
        }
        return group;
    }

    /** Runs the construction or the start of a store, which then owns the thread factories and timers that are made meanwhile. */
    public static <T> T ownedBy(FatalErrors store, Supplier<T> work) {
        FatalErrors outer = OWNER.get();
        OWNER.set(store);
        try {
            return work.get();
        } finally {
            if (outer == null) {
                OWNER.remove();
            } else {
                OWNER.set(outer);
            }
        }
    }

    /** For threads that do not keep the JVM alive, nor do those that they start, Ratis' for the most part. */
    public static ThreadFactory daemon(String name) {
        return daemon(name, owner());
    }

    /** As {@link #daemon(String)}, for the store that owns this {@link #timer}; any thread may call it. */
    public static ThreadFactory daemon(String name, ScheduledExecutorService timer) {
        return daemon(name, timer instanceof StoreTimer owned ? owned.errors() : owner());
    }

    /** A scheduler with one daemon thread. Unlike those of the JDK it reports an {@link Error} that ends a task. */
    public static ScheduledThreadPoolExecutor timer(String name) {
        FatalErrors owner = owner();
        return new StoreTimer(daemon(name, owner), owner);
    }

    /** Without a store, as for a connection of the command line, errors are only logged. */
    private static FatalErrors owner() {
        FatalErrors owner = OWNER.get();
        return owner == null ? new FatalErrors() : owner;
    }

    private static ThreadFactory daemon(String name, FatalErrors owner) {
        return task -> {
            Thread thread = ownedBy(owner, () -> new Thread(THREADS, task, name));
            thread.setDaemon(true);
            thread.setUncaughtExceptionHandler(owner);
            return thread;
        };
    }
}
