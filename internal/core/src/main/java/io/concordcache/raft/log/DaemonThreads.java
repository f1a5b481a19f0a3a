package io.concordcache.raft.log;

import java.util.concurrent.ThreadFactory;

/**
 * Creates plain daemon threads, which inherit the thread group and context class loader of their creator. A store's own threads
 * come from {@code raft.commit.StoreThreads} instead, which also reports their errors to the store.
 */
public final class DaemonThreads {
    private DaemonThreads() {}

    /** Returns a factory whose threads all have this name. */
    public static ThreadFactory named(String name) {
        return task -> newThread(name, task);
    }

    /** Returns an unstarted thread. */
    public static Thread newThread(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }
}
