package io.concordcache.hibernate.store;

import io.concordcache.raft.core.LoadCommand;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.Slot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Collects the state that sessions load, to put it into the store in batches. A delay is safe, because the store rejects a load if
 * its key was written after the transaction began. Thread-safe.
 */
public final class LoadQueue {
    /** With this many loads queued, the background thread sends them. */
    private static final int BATCH_SIZE = 512;

    /** With this many, it has fallen behind, and the caller does. */
    private static final int MAX_QUEUED = 2_048;

    /** How long a load waits for the end of its transaction. */
    private static final Duration MAX_DELAY = Duration.ofMillis(50);

    record Load(
            RegionHandle region,
            LoadCommand.PutFromLoad command,
            RecentLoads.Origin origin,
            CompletableFuture<List<Outcome>> outcomes) {}

    private final RetryTimer timer;
    private final Consumer<List<Load>> sender;

    /** Held while a batch is submitted, so that what follows a flush also follows all earlier loads. */
    private final ReentrantLock sending = new ReentrantLock();

    // Guarded by this.
    private List<Load> queued = new ArrayList<>();
    private boolean isFlushDue;
    private @Nullable Future<?> delayedFlush;

    /** @param sender submits loads, and completes their outcomes later */
    LoadQueue(RetryTimer timer, Consumer<List<Load>> sender) {
        this.timer = timer;
        this.sender = sender;
    }

    /** Queues a load. The caller must then request one of the flushes. */
    public CompletableFuture<List<Outcome>> add(
            RegionHandle region, LoadCommand.PutFromLoad command, RecentLoads.Origin origin) {
        Load load = new Load(region, command, origin, new CompletableFuture<>());
        int size;
        synchronized (this) {
            queued.add(load);
            size = queued.size();
        }
        if (size >= MAX_QUEUED) {
            flush();
        } else if (size >= BATCH_SIZE) {
            flushInBackground();
        }
        return load.outcomes;
    }

    /** Submits the queued loads, without waiting for their outcomes. */
    public void flush() {
        List<Load> batch = List.of();
        sending.lock();
        try {
            batch = takeAll();
            if (!batch.isEmpty()) {
                sender.accept(batch);
            }
        } catch (RuntimeException | Error e) {
            batch.forEach(load -> load.outcomes.completeExceptionally(e));
            throw e;
        } finally {
            sending.unlock();
        }
    }

    /** Drops the queued loads of keys that are about to be locked. The store would refuse them, and the unlock would queue behind them. */
    public void discard(List<Slot> locked) {
        List<Outcome> refused = List.of(new Outcome(Outcome.Status.LOCKED, 0, null, 0));
        take(locked).forEach(load -> load.outcomes.complete(refused));
    }

    private synchronized List<Load> take(List<Slot> slots) {
        if (queued.isEmpty()) {
            return List.of();
        }
        Set<Slot> wanted = new HashSet<>(slots);
        Predicate<Load> isWanted = load -> wanted.contains(load.command.slot());
        List<Load> taken = queued.stream().filter(isWanted).toList();
        queued.removeIf(isWanted);
        return taken;
    }

    private synchronized List<Load> takeAll() {
        List<Load> all = queued;
        queued = new ArrayList<>();
        isFlushDue = false;
        if (delayedFlush != null) {
            delayedFlush.cancel(false);
            delayedFlush = null;
        }
        return all;
    }

    public synchronized void flushInBackground() {
        if (!isFlushDue && !queued.isEmpty()) {
            isFlushDue = true;
            var _ = timer.schedule(this::flush, Duration.ZERO);
        }
    }

    /** Flushes in the background after a short delay, unless another flush comes first. */
    public synchronized void flushLater() {
        if (delayedFlush == null && !queued.isEmpty()) {
            delayedFlush = timer.schedule(this::flush, MAX_DELAY);
        }
    }
}
