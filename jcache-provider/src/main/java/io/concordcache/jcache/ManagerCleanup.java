package io.concordcache.jcache;

import io.concordcache.raft.log.Log;
import io.concordcache.raft.node.Detached;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;

/** What must end with a manager, and does not know it. */
final class ManagerCleanup {
    private static final Logger LOG = Log.of(ManagerCleanup.class);

    private final PendingStore store;
    private final ExecutorService executor;
    private final String uri;
    private final AtomicBoolean ended = new AtomicBoolean();

    ManagerCleanup(PendingStore store, ExecutorService executor, String uri) {
        this.store = store;
        this.executor = executor;
        this.uri = uri;
    }

    void end() {
        if (ended.compareAndSet(false, true)) {
            executor.shutdown();
            store.end();
        }
    }

    /** The application has ended, and has not closed its manager. */
    void forgotten() {
        if (!ended.get()) {
            LOG.warn("a cache manager of {} was never closed; its application is gone, and it ends now", uri);
            Detached.thread("concord-forgotten", this::end).start();
        }
    }
}
