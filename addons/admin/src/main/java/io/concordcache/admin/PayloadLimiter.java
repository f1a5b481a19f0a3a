package io.concordcache.admin;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Bounds the heap that concurrent requests with large bodies or responses use. Further requests wait in FIFO order.
 * Thread-safe.
 */
final class PayloadLimiter {
    /** A value exists as bytes, as text, in a JSON tree, in a growing buffer, and encoded. */
    static final int COPIES = 8;

    /** Smaller payloads never wait: all threads together cannot fill a heap with them. */
    private static final int UNIT_BYTES = 32 << 10;

    private final int permits;
    private final Semaphore free;
    private final Duration maxWait;

    /** @param heapBytes the budget of all requests together; a larger request runs alone */
    PayloadLimiter(long heapBytes, Duration maxWait) {
        this.permits = (int) Math.max(1, heapBytes / COPIES / UNIT_BYTES);
        this.free = new Semaphore(permits, true);
        this.maxWait = maxWait;
    }

    /** Returns an empty reservation for one request. */
    Reservation open() {
        return new Reservation();
    }

    /** The memory that one request holds until its response is sent. Not thread-safe. */
    final class Reservation implements AutoCloseable {
        private int held;

        private Reservation() {}

        /**
         * Waits until there is room for a payload of this many bytes.
         *
         * @throws ProblemException 503 if that takes too long
         */
        void require(long payloadBytes) {
            int needed = (int) Math.min(permits, payloadBytes / UNIT_BYTES);
            if (needed <= held) {
                return;
            }
            close(); // two requests with partial reservations would deadlock
            try {
                if (free.tryAcquire(needed, maxWait.toNanos(), TimeUnit.NANOSECONDS)) {
                    held = needed;
                    return;
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            throw ProblemException.of(
                    503, "unavailable", "other large requests are using the available memory; retry later");
        }

        @Override
        public void close() {
            free.release(held);
            held = 0;
        }
    }
}
