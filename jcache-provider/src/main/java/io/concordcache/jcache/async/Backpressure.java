package io.concordcache.jcache.async;

import io.concordcache.raft.store.StoreUnavailableException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Bounds the number and the bytes of pending calls. A permit is a byte, and each call takes a minimum. Thread-safe. */
final class Backpressure extends Semaphore {
    private static final long serialVersionUID = 1;
    private static final int MAX_CALLS = 8192;
    private static final int MAX_BYTES = 16 << 20;

    Backpressure() {
        super(MAX_BYTES, true);
    }

    /** Waits for room, and returns the permits to release. */
    int admit(long bytes, Duration timeout) {
        int permits = permits(bytes);
        try {
            // The first attempt also admits an interrupted thread.
            if ((!hasQueuedThreads() && tryAcquire(permits))
                    || tryAcquire(permits, timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                return permits;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw full("the wait for room was interrupted");
        }
        throw full("there was no room within " + timeout.toMillis() + " ms");
    }

    /** Admits a call even beyond the limit, and returns the permits to release. */
    int admitNow(long bytes) {
        int permits = permits(bytes);
        reducePermits(permits);
        return permits;
    }

    private static int permits(long bytes) {
        return (int) Math.min(MAX_BYTES, Math.max(MAX_BYTES / MAX_CALLS, bytes));
    }

    private static StoreUnavailableException full(String why) {
        return new StoreUnavailableException(
                "not applied: too many asynchronous calls are pending (the limit is " + MAX_CALLS + " calls or "
                        + (MAX_BYTES >> 20) + " MB), and " + why + "; retry when earlier calls have completed");
    }
}
