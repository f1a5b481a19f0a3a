package io.concordcache.raft.ratis.statemachine;

import io.concordcache.raft.core.StateView;
import io.concordcache.raft.store.MemoryBudget;
import io.concordcache.raft.store.MemoryUse;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the old values that are retained while a snapshot is written, and charges them to the budget. Thread-safe.
 *
 * <p>They may use their share of the buffers, plus the budget that data and near caches leave free. Beyond that the
 * applier is slowed, so that the excess takes at least 20 seconds to reach its limit. At that limit the snapshot is
 * abandoned.
 */
final class SnapshotThrottle implements LogApplier.Throttle {
    private static final double BUFFER_SHARE = 0.3;
    /** In units of {@link MemoryBudget#bufferLimit}. */
    private static final int MAX_EXCESS = 2;

    private static final long RAMP_NANOS = TimeUnit.SECONDS.toNanos(20);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    /** The longest pause per log entry. It doubles with each abandoned snapshot, so that one eventually completes. */
    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long LONGEST_PAUSE_NANOS = 8 * FIRST_PAUSE_NANOS;

    private final MemoryBudget budget;
    private final LongSupplier nanoTime;

    private volatile @Nullable StateView view;
    private volatile boolean active;
    private volatile long pauseNanos = FIRST_PAUSE_NANOS;

    // Guarded by this.
    private long counted;
    private boolean hasExceeded;
    private long exceededNanos;

    SnapshotThrottle(MemoryBudget budget, LongSupplier nanoTime) {
        this.budget = budget;
        this.nanoTime = nanoTime;
    }

    /** Watches this view until {@link #end}. */
    synchronized void begin(StateView opened) {
        view = opened;
        hasExceeded = false;
    }

    /** Called when the view is closed. */
    synchronized void end() {
        if (view != null) {
            pauseNanos = FIRST_PAUSE_NANOS;
        }
        forget();
    }

    /** Measures the retained bytes. Call after each log entry. */
    void update() {
        StateView open = view;
        if (open != null) {
            update(open);
        }
    }

    private synchronized void update(StateView open) {
        if (!open.equals(view)) {
            return;
        }
        long retained = open.retainedBytes();
        budget.addBufferBytes(retained - counted);
        counted = retained;
        long excess = excess(retained);
        long maxExcess = MAX_EXCESS * budget.bufferLimit();
        if (excess <= 0) {
            active = false;
        } else if (excess > maxExcess) {
            open.cancel("writes replaced more data meanwhile than memory.max can retain");
            pauseNanos = Math.min(LONGEST_PAUSE_NANOS, 2 * pauseNanos);
            forget();
        } else {
            long now = nanoTime.getAsLong();
            if (!hasExceeded) {
                hasExceeded = true;
                exceededNanos = now;
            }
            active = excess > (double) maxExcess * (now - exceededNanos) / RAMP_NANOS;
        }
    }

    private long excess(long retained) {
        long buffers = budget.bufferLimit();
        long beyondShare = retained - (long) (buffers * BUFFER_SHARE);
        if (beyondShare <= 0) {
            return beyondShare;
        }
        MemoryUse use = budget.use();
        return beyondShare - Math.max(0, use.maxBytes() - buffers - use.dataBytes() - use.nearCacheBytes());
    }

    private void forget() {
        view = null;
        active = false;
        budget.addBufferBytes(-counted);
        counted = 0;
    }

    @Override
    public boolean isActive() {
        return active;
    }

    @Override
    public void pause() {
        long began = nanoTime.getAsLong();
        while (active
                && nanoTime.getAsLong() - began < pauseNanos
                && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(POLL_NANOS);
            update();
        }
    }
}
