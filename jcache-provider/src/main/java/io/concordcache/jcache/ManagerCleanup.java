package io.concordcache.jcache;

import io.concordcache.raft.node.DetachedContext;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Releases the resources of a manager. Holds no reference to it, so it can run after the manager was garbage collected.
 */
final class ManagerCleanup {
    private static final Logger LOG = LoggerFactory.getLogger(ManagerCleanup.class);

    private final PendingStore store;
    private final ExecutorService executor;
    private final String uri;
    private final AtomicBoolean ended = new AtomicBoolean();

    ManagerCleanup(PendingStore store, ExecutorService executor, String uri) {
        this.store = store;
        this.executor = executor;
        this.uri = uri;
    }

    void close() {
        if (ended.compareAndSet(false, true)) {
            executor.shutdown();
            store.close();
        }
    }

    /** Called when the manager has been garbage collected. */
    void closeAbandoned() {
        if (!ended.get()) {
            LOG.warn(
                    "a cache manager of {} was never closed; closing it now because its application was unloaded", uri);
            DetachedContext.thread("concord-forgotten", this::close).start();
        }
    }
}
