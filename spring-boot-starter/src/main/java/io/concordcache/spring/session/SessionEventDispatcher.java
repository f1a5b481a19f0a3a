package io.concordcache.spring.session;

import io.concordcache.jcache.event.EventQueue;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.log.DaemonThreads;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ChangeListener;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers session creations and deletions in log order, on its own thread, so that listeners never block the store.
 */
final class SessionEventDispatcher implements ChangeListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SessionEventDispatcher.class);

    private final Consumer<EventQueue.Item> consumer;
    private final Runnable onPossibleLoss;
    private final ExecutorService thread;
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private @Nullable EventQueue queue;

    /**
     * @param onPossibleLoss runs when the cache may have been destroyed; must not block
     * @param loader the context class loader for the application's listeners
     */
    SessionEventDispatcher(Consumer<EventQueue.Item> consumer, Runnable onPossibleLoss, ClassLoader loader) {
        this.onPossibleLoss = onPossibleLoss;
        this.consumer = consumer;
        this.thread = Executors.newSingleThreadExecutor(task -> {
            Thread made = DaemonThreads.newThread("concord-sessions", task);
            made.setContextClassLoader(loader);
            return made;
        });
    }

    /** Must precede the subscription. */
    synchronized void open(String cache, CacheStore store) {
        if (queue == null) {
            queue = new EventQueue(cache, store);
        }
    }

    private synchronized EventQueue queue() {
        return Objects.requireNonNull(queue);
    }

    @Override
    public void changed(Change change) {
        switch (change.kind()) {
            case CREATED, REMOVED, EXPIRED, EVICTED -> {
                var _ = queue().add(change);
                deliverSoon();
            }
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
        queue().addGap();
        deliverSoon();
        onPossibleLoss.run();
    }

    private void deliverSoon() {
        try {
            if (isScheduled.compareAndSet(false, true)) {
                thread.execute(this::deliverQueued);
            }
        } catch (RejectedExecutionException e) {
            queue().close(); // the application is shutting down
        }
    }

    private void deliverQueued() {
        isScheduled.set(false);
        for (EventQueue.Item item = queue().poll(); item != null; item = queue().poll()) {
            try {
                consumer.accept(item);
            } catch (RuntimeException e) {
                if (!thread.isShutdown()) {
                    LOG.warn("A session listener failed", e);
                }
            } catch (Error e) {
                deliverSoon(); // on the next thread
                throw e;
            } finally {
                Change change = item.change();
                if (change != null) {
                    queue().release(change);
                }
            }
        }
    }

    @Override
    public boolean isBacklogged() {
        return queue().isBacklogged();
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
