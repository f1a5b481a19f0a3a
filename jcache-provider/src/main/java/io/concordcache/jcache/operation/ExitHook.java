package io.concordcache.jcache.operation;

import io.concordcache.raft.node.DetachedContext;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the TTL extensions of open caches at a normal exit of the JVM. The hook exists only while such a cache is open, because it
 * references this library's class loader. Thread-safe.
 */
final class ExitHook {
    private static final Set<AccessExpiry> OPEN = Collections.newSetFromMap(new WeakHashMap<>());
    private static @Nullable Thread hook;

    private ExitHook() {}

    /** Returns false if the JVM is exiting already. */
    static synchronized boolean add(AccessExpiry cache) {
        if (hook == null) {
            Thread thread = DetachedContext.thread("concord-exit", ExitHook::deliver);
            try {
                Runtime.getRuntime().addShutdownHook(thread);
            } catch (IllegalStateException exiting) {
                return false;
            }
            hook = thread;
        }
        OPEN.add(cache);
        return true;
    }

    static synchronized void remove(AccessExpiry cache) {
        OPEN.remove(cache);
        if (hook != null && OPEN.isEmpty()) {
            try {
                Runtime.getRuntime().removeShutdownHook(hook);
            } catch (IllegalStateException exiting) {
                // the hook finds nothing to deliver
            }
            hook = null;
        }
    }

    private static synchronized List<AccessExpiry> takeAll() {
        hook = null;
        return List.copyOf(OPEN);
    }

    private static void deliver() {
        List<Runnable> waits = takeAll().stream().map(AccessExpiry::finish).toList();
        waits.forEach(Runnable::run);
    }
}
