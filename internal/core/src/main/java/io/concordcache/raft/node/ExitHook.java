package io.concordcache.raft.node;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Completes deferred writes at a normal exit of the JVM. The hook exists only while it has a task, because it references this library's class
 * loader. Thread-safe.
 */
public final class ExitHook {
    /** A source of deferred writes. It is referenced weakly. */
    public interface Task {
        /** Sends the writes, and returns a bounded wait for them. */
        Runnable finish();
    }

    private static final Set<Task> OPEN = Collections.newSetFromMap(new WeakHashMap<>());
    private static @Nullable Thread hook;

    private ExitHook() {}

    /** Returns false if the JVM is exiting already. */
    public static synchronized boolean add(Task task) {
        if (hook == null) {
            Thread thread = DetachedContext.thread("concord-exit", ExitHook::deliver);
            try {
                Runtime.getRuntime().addShutdownHook(thread);
            } catch (IllegalStateException exiting) {
                return false;
            }
            hook = thread;
        }
        OPEN.add(task);
        return true;
    }

    public static synchronized void remove(Task task) {
        OPEN.remove(task);
        if (hook != null && OPEN.isEmpty()) {
            try {
                Runtime.getRuntime().removeShutdownHook(hook);
            } catch (IllegalStateException exiting) {
                // the hook finds nothing to deliver
            }
            hook = null;
        }
    }

    private static synchronized List<Task> takeAll() {
        hook = null;
        return List.copyOf(OPEN);
    }

    private static void deliver() {
        List<Runnable> waits = takeAll().stream().map(Task::finish).toList();
        waits.forEach(Runnable::run);
    }
}
