package io.concordcache.raft.node;

import java.util.function.Supplier;

/**
 * Creates objects that outlive their caller. A new thread inherits the context class loader of
 * its creator, and so would keep an undeployed application in memory.
 */
public final class DetachedContext {
    private DetachedContext() {}

    /** Calls the supplier on this thread, such that threads it creates inherit nothing from the caller. */
    public static <T> T call(Supplier<T> call) {
        Thread current = Thread.currentThread();
        ClassLoader before = current.getContextClassLoader();
        current.setContextClassLoader(DetachedContext.class.getClassLoader());
        try {
            return call.get();
        } finally {
            current.setContextClassLoader(before);
        }
    }

    /** Returns an unstarted daemon thread. */
    public static Thread thread(String name, Runnable task) {
        return call(() -> {
            Thread thread = new Thread(null, task, name, 0, false);
            thread.setDaemon(true);
            return thread;
        });
    }
}
