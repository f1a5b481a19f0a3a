package io.concordcache.raft.commit;

import io.concordcache.raft.store.Traces;
import java.lang.ref.WeakReference;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Creates the threads of stores. Each reports an {@link Error} to the store that owns it, which is the owner of the
 * thread that created its factory. Code that runs on threads of the application or of gRPC must therefore create its
 * factory in its constructor.
 */
public final class StoreThreads {
    /**
     * Separate from the caller's group. A launcher that runs an application in its own group, as Maven does, interrupts
     * all its threads when the application returns, even if stores are still open, and Ratis' threads then fail.
     */
    private static final ThreadGroup THREADS = new ThreadGroup(outermostGroup(), "concord");

    /** Inherited, because Ratis constructs the log on pool threads that it starts itself. Weak, because the JDK's shared threads inherit it too. */
    private static final ThreadLocal<@Nullable WeakReference<FatalErrors>> OWNER = new InheritableThreadLocal<>();

    private StoreThreads() {}

    private static ThreadGroup outermostGroup() {
        ThreadGroup group = Thread.currentThread().getThreadGroup();
        while (group.getParent() != null) {
            group = group.getParent();
        }
        return group;
    }

    /**
     * Runs the construction or startup of a store, which owns the thread factories and timers that are created
     * meanwhile.
     */
    public static <T> T ownedBy(FatalErrors store, Supplier<T> work) {
        WeakReference<FatalErrors> outer = OWNER.get();
        OWNER.set(new WeakReference<>(store));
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

    /** Returns a factory of daemon threads. Threads that they start, mostly Ratis', are daemons too. */
    public static ThreadFactory daemon(String name) {
        return daemon(name, owner());
    }

    /** As {@link #daemon(String)}, for the store that owns this {@link #timer}; any thread may call it. */
    public static ThreadFactory daemon(String name, ScheduledExecutorService timer) {
        return daemon(name, timer instanceof StoreTimer owned ? owned.errors() : owner());
    }

    /** Returns a scheduler with one daemon thread. Unlike the JDK's, it reports an {@link Error} that aborts a task. */
    public static ScheduledThreadPoolExecutor timer(String name) {
        return timer(name, Traces.none());
    }

    /** As {@link #timer(String)}, for tasks that send commands or requests. They belong to no trace. */
    public static ScheduledThreadPoolExecutor timer(String name, Traces traces) {
        FatalErrors owner = owner();
        return new StoreTimer(daemon(name, owner), owner, traces);
    }

    /** Returns whether the thread was created here, or by such a thread. */
    public static boolean contains(Thread thread) {
        return THREADS.equals(thread.getThreadGroup());
    }

    /** Without a store, as for a CLI connection, errors are only logged. */
    private static FatalErrors owner() {
        WeakReference<FatalErrors> inherited = OWNER.get();
        FatalErrors owner = inherited == null ? null : inherited.get();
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
