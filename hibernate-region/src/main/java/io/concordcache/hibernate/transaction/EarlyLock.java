package io.concordcache.hibernate.transaction;

import io.concordcache.hibernate.store.StoreConnection;
import io.concordcache.raft.core.SoftLockCommand;
import io.concordcache.raft.core.value.LockId;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.Slot;
import io.concordcache.raft.store.RequestRejectedException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/** A soft lock that travels while a statement runs. Unless the commit claims it soon, it is released, and the commit takes a new one. Thread-safe. */
final class EarlyLock {
    /** How long the keys may be uncached before the commit. The lock's TTL is longer by this, so that the timeout counts from the commit. */
    private static final Duration MAX_LEAD = Duration.ofMillis(250);

    private final StoreConnection store;
    private final Set<LockTarget> keys;
    private final List<Slot> marks;
    private final LockId id;
    private final long generation;
    private final long sentNanos = System.nanoTime();
    private final AtomicBoolean isTaken = new AtomicBoolean();
    private final CompletableFuture<List<Outcome>> outcomes;
    private final Future<?> expiry;

    /** Sends the lock. The request has only keys, of open regions. */
    EarlyLock(StoreConnection store, LockRequest request, long timeoutMillis) {
        this.store = store;
        keys = Set.copyOf(request.keys());
        marks = request.marks();
        id = store.newLockId();
        generation = store.generation();
        List<Slot> slots = request.keys().stream().map(LockTarget::slot).toList();
        store.loads().discard(slots);
        outcomes = store.store()
                .submit(new SoftLockCommand.SoftLock(id, timeoutMillis + MAX_LEAD.toMillis(), slots, List.of()));
        expiry = store.runLater(this::releaseUnlessTaken, MAX_LEAD);
    }

    static boolean isRecent(long sentNanos) {
        return System.nanoTime() - sentNanos < MAX_LEAD.toNanos();
    }

    LockId id() {
        return id;
    }

    /** Returns the query spaces, which may be more than the transaction has changed. */
    List<Slot> marks() {
        return marks;
    }

    /** Returns true if the caller now owns the lock, and false if that has been released. */
    boolean claim() {
        if (!isRecent(sentNanos) || outcomes.isCompletedExceptionally()) {
            release();
        }
        expiry.cancel(false);
        return isTaken.compareAndSet(false, true);
    }

    /** Releases the lock without waiting, unless it has been claimed. */
    void release() {
        expiry.cancel(false);
        releaseUnlessTaken();
    }

    private void releaseUnlessTaken() {
        if (isTaken.compareAndSet(false, true)) {
            store.locks().cancel(id, marks);
        }
    }

    /**
     * Returns whether the claimed lock holds all that is needed. Waits only if it may.
     *
     * @throws StoreException if the store does not acknowledge the lock
     */
    boolean satisfies(LockRequest needed, BooleanSupplier givesUp) {
        try {
            return needed.hasOnlyKeys()
                    && keys.containsAll(needed.keys())
                    && store.lease().await(outcomes, givesUp).held()
                    && generation == store.generation();
        } catch (RequestRejectedException e) {
            return false; // an ordinary request can fall back to coarser locks
        }
    }
}
