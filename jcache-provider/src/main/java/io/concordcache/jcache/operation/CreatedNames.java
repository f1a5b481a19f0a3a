package io.concordcache.jcache.operation;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.store.ChangeListener;
import java.util.EnumSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/** Passes the stored keys of a cache's new entries to a consumer, which may be too slow for the store's thread. Thread-safe. */
final class CreatedNames implements ChangeListener {
    private static final int MAX_WAITING = 100_000;

    private final Consumer<Bytes> consumer;
    private final Runnable onGap;
    private final Executor executor;

    /** A name stays here until it has been consumed. */
    private final Queue<Bytes> waiting = new ConcurrentLinkedQueue<>();

    private final AtomicInteger count = new AtomicInteger();
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private final ReentrantLock consuming = new ReentrantLock();

    /** @param onGap runs when names were lost; must not block */
    CreatedNames(Consumer<Bytes> consumer, Runnable onGap, Executor executor) {
        this.consumer = consumer;
        this.onGap = onGap;
        this.executor = executor;
    }

    @Override
    public void changed(Change change) {
        if (change.kind() != Change.Kind.CREATED) {
            return;
        } else if (count.get() >= MAX_WAITING) {
            onGap.run();
            return;
        }
        waiting.add(change.key());
        count.incrementAndGet();
        if (isScheduled.compareAndSet(false, true)) {
            try {
                executor.execute(() -> {
                    isScheduled.set(false);
                    catchUp();
                });
            } catch (RejectedExecutionException e) {
                isScheduled.set(false); // the next lookup catches up
            }
        }
    }

    /** Returns once the names that have arrived so far are consumed. Does not use the store. */
    void catchUp() {
        for (int left = count.get(); left > 0; left--) {
            consuming.lock();
            try {
                Bytes name = waiting.peek();
                if (name == null) {
                    return;
                }
                try {
                    consumer.accept(name);
                } finally {
                    waiting.remove();
                    count.decrementAndGet();
                }
            } finally {
                consuming.unlock();
            }
        }
    }

    @Override
    public void missed() {
        onGap.run();
    }

    @Override
    public Set<Change.Kind> kinds() {
        return EnumSet.of(Change.Kind.CREATED);
    }

    @Override
    public boolean isAwaited() {
        return false;
    }

    @Override
    public boolean needsValues() {
        return false;
    }

    @Override
    public boolean needsEvictedKeys() {
        return false;
    }
}
