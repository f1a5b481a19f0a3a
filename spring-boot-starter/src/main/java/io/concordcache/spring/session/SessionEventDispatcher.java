package io.concordcache.spring.session;

import io.concordcache.raft.core.Change;
import io.concordcache.raft.log.DaemonThreads;
import io.concordcache.raft.log.Log;
import io.concordcache.raft.store.ChangeListener;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * Delivers session creations and deletions in log order, on its own thread, so that listeners never block the store.
 */
final class SessionEventDispatcher implements ChangeListener, AutoCloseable {
    private static final Logger LOG = Log.of(SessionEventDispatcher.class);

    private final Consumer<Change> consumer;
    private final Runnable onPossibleLoss;
    private final ExecutorService thread;

    /**
     * @param onPossibleLoss runs when the cache may have been destroyed; must not block
     * @param loader the context class loader for the application's listeners
     */
    SessionEventDispatcher(Consumer<Change> consumer, Runnable onPossibleLoss, ClassLoader loader) {
        this.onPossibleLoss = onPossibleLoss;
        this.consumer = consumer;
        this.thread = Executors.newSingleThreadExecutor(task -> {
            Thread made = DaemonThreads.newThread("concord-sessions", task);
            made.setContextClassLoader(loader);
            return made;
        });
    }

    @Override
    public void changed(Change change) {
        switch (change.kind()) {
            case CREATED, REMOVED, EXPIRED, EVICTED -> enqueue(change);
            case DESTROYED -> onPossibleLoss.run();
            case UPDATED, TOUCHED, CLEARED, ATTACHED, DETACHED, SLOTS_RELEASED, SLOTS_ACTIVATED, SLOTS_CLEARED -> {}
        }
    }

    @Override
    public Set<Change.Kind> kinds() {
        return EnumSet.of(
                Change.Kind.CREATED,
                Change.Kind.REMOVED,
                Change.Kind.EXPIRED,
                Change.Kind.EVICTED,
                Change.Kind.DESTROYED);
    }

    @Override
    public void missed() {
        onPossibleLoss.run();
    }

    private void enqueue(Change change) {
        try {
            thread.execute(() -> deliver(change));
        } catch (RejectedExecutionException e) {
            // the application is shutting down
        }
    }

    private void deliver(Change change) {
        try {
            consumer.accept(change);
        } catch (RuntimeException e) {
            if (!thread.isShutdown()) {
                LOG.warn("A session listener failed", e);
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
