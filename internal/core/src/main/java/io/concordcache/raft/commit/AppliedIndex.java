package io.concordcache.raft.commit;

import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Tracks the last applied log index, and lets callers wait for a later one. */
public final class AppliedIndex {
    private static final class Waiter extends CompletableFuture<Long> {
        private final long index;

        Waiter(long index) {
            this.index = index;
        }

        long index() {
            return index;
        }
    }

    private final Queue<Waiter> waiters = new PriorityQueue<>(Comparator.comparingLong(Waiter::index));
    private volatile long index = -1;
    private volatile boolean awaited;
    private @Nullable Throwable end;

    /** Returns the index of the last applied entry, or -1. */
    public long get() {
        return index;
    }

    /** Advances the index. Called by the apply thread after it has applied the entry. */
    public void advanceTo(long now) {
        index = now;
        if (awaited) {
            wakeUp();
        }
    }

    private void wakeUp() {
        for (Waiter waiter = pollReached(); waiter != null; waiter = pollReached()) {
            waiter.complete(index);
        }
    }

    private synchronized @Nullable Waiter pollReached() {
        Waiter first = waiters.peek();
        if (first == null || first.index > index) {
            awaited = first != null;
            return null;
        }
        return waiters.poll();
    }

    /** Fails all current and future waiters, because nothing more will be applied. */
    public void fail(Throwable why) {
        List<Waiter> left;
        synchronized (this) {
            end = why;
            left = List.copyOf(waiters);
            waiters.clear();
        }
        left.forEach(waiter -> waiter.completeExceptionally(why));
    }

    /** Completes on the apply thread when the entry at this index is applied; fails if {@link #end} is called first. */
    public CompletableFuture<Long> await(long wanted) {
        if (wanted <= index) {
            return CompletableFuture.completedFuture(index);
        }
        Waiter waiter = new Waiter(wanted);
        synchronized (this) {
            if (end != null) {
                return CompletableFuture.failedFuture(end);
            }
            waiters.add(waiter);
            awaited = true;
        }
        if (wanted <= index) {
            wakeUp();
        }
        return waiter;
    }
}
