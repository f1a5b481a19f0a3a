package io.concordcache.spring.session;

import io.concordcache.raft.core.Change;
import io.concordcache.raft.log.DaemonThreads;
import io.concordcache.raft.log.Log;
import io.concordcache.raft.store.ChangeListener;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * Hands on which sessions began and ended, in the order of the log, on a thread of its own: the store waits for nobody.
 */
final class SessionEvents implements ChangeListener, AutoCloseable {
    private static final Logger LOG = Log.of(SessionEvents.class);

    private final Consumer<Change> hearer;
    private final Runnable onPossibleLoss;
    private final ExecutorService thread;

    /**
     * @param onPossibleLoss runs when the cache may be gone; must not block
     * @param loader of the application, whose listeners may ask the thread for it
     */
    SessionEvents(Consumer<Change> hearer, Runnable onPossibleLoss, ClassLoader loader) {
        this.onPossibleLoss = onPossibleLoss;
        this.hearer = hearer;
        this.thread = Executors.newSingleThreadExecutor(task -> {
            Thread made = DaemonThreads.newThread("concord-sessions", task);
            made.setContextClassLoader(loader);
            return made;
        });
    }

    @Override
    public void changed(Change change) {
        switch (change.kind()) {
            case CREATED, REMOVED, EXPIRED, EVICTED -> later(change);
            case DESTROYED -> onPossibleLoss.run();
            case UPDATED, TOUCHED, CLEARED -> {}
        }
    }

    @Override
    public void missed() {
        onPossibleLoss.run();
    }

    private void later(Change change) {
        try {
            thread.execute(() -> tell(change));
        } catch (RejectedExecutionException e) {
            // the application ends
        }
    }

    private void tell(Change change) {
        try {
            hearer.accept(change);
        } catch (RuntimeException e) {
            if (!thread.isShutdown()) {
                LOG.warn("A listener of sessions failed", e);
            }
        }
    }

    @Override
    public boolean isAwaited() {
        return false;
    }

    @Override
    public void close() {
        thread.shutdown();
    }
}
