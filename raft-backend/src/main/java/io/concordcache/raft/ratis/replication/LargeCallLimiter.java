package io.concordcache.raft.ratis.replication;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Bounds the bytes of large requests that a member reads and serves concurrently. The others wait in their sockets, in
 * order of arrival. Permits expire, so that a stalled sender cannot block the others. Thread-safe.
 */
final class LargeCallLimiter {
    /** The right to read and serve one request. */
    final class Permit {
        private final long bytes;
        private long grantedNanos;

        private Permit(long bytes) {
            this.bytes = bytes;
        }

        /** May be called more than once. */
        void release() {
            synchronized (LargeCallLimiter.this) {
                granted.remove(this);
                LargeCallLimiter.this.notifyAll();
            }
        }
    }

    private final LongSupplier maxBytes;
    private final long lifetimeNanos;
    private final Duration maxWait;
    private final Deque<Permit> waiting = new ArrayDeque<>();
    private final Deque<Permit> granted = new ArrayDeque<>();

    /**
     * Creates a limiter.
     *
     * @param maxBytes the limit for all permits together; a single request may exceed it
     * @param lifetime the time after which a permit expires
     */
    LargeCallLimiter(LongSupplier maxBytes, Duration lifetime, Duration maxWait) {
        this.maxBytes = maxBytes;
        this.lifetimeNanos = lifetime.toNanos();
        this.maxWait = maxWait;
    }

    /**
     * Blocks until the request may be read.
     *
     * @throws IOException if the wait times out
     */
    synchronized Permit acquire(long bytes) throws IOException {
        Permit permit = new Permit(bytes);
        long deadline = System.nanoTime() + maxWait.toNanos();
        waiting.add(permit);
        try {
            for (long now = System.nanoTime(); !isDue(permit, now); now = System.nanoTime()) {
                if (now - deadline >= 0) {
                    throw new IOException("a request of " + bytes + " bytes has waited " + maxWait.toMillis()
                            + " ms behind other large requests; write less at a time, or give the member more heap");
                }
                Permit oldest = granted.peek();
                long untilExpiry = oldest == null ? lifetimeNanos : oldest.grantedNanos + lifetimeNanos - now;
                TimeUnit.NANOSECONDS.timedWait(this, Math.min(untilExpiry, deadline - now));
            }
            permit.grantedNanos = System.nanoTime();
            granted.add(permit);
            return permit;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while a large request waited");
        } finally {
            waiting.remove(permit);
            notifyAll();
        }
    }

    private boolean isDue(Permit permit, long now) {
        granted.removeIf(each -> now - each.grantedNanos >= lifetimeNanos);
        long used = granted.stream().mapToLong(each -> each.bytes).sum();
        return permit.equals(waiting.peek()) && (used == 0 || used + permit.bytes <= maxBytes.getAsLong());
    }
}
