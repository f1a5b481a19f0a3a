package io.concordcache.raft.link;

import java.util.concurrent.TimeUnit;

/**
 * The response timeout for one peer: its processing time plus the transfer time of the message. The network is assumed
 * to be fast; each timeout of a large message halves the estimated bandwidth. Thread-safe.
 */
public final class AdaptiveTimeout {
    /** Bytes per millisecond at 10 Mbit/s; on a faster network an unresponsive member is detected somewhat late. */
    static final int QUICKEST = 1250;
    /** Bytes per millisecond at 0.5 Mbit/s. */
    static final int SLOWEST = 64;
    /** Smaller messages say nothing about the bandwidth. */
    private static final int LARGE_BYTES = 32 << 10;

    private final long workNanos;
    private volatile int bytesPerMilli = QUICKEST;

    /**
     * Creates a timeout that assumes a fast network.
     *
     * @param workNanos the timeout for a small message
     */
    public AdaptiveTimeout(long workNanos) {
        this.workNanos = workNanos;
    }

    /** Returns the timeout in nanoseconds for a message of this size. */
    public long nanos(long bytes) {
        return workNanos + networkNanos(bytes);
    }

    /** Returns the estimated transfer time of this many bytes. */
    long networkNanos(long bytes) {
        return TimeUnit.MILLISECONDS.toNanos(bytes / bytesPerMilli);
    }

    /** Records that a message of this size timed out. */
    public void onTimeout(long bytes) {
        if (bytes >= LARGE_BYTES) {
            bytesPerMilli = Math.max(SLOWEST, bytesPerMilli / 2);
        }
    }

    /** Records the response time of a message of this size. */
    public void onResponse(long bytes, long nanos) {
        if (bytes >= LARGE_BYTES && nanos < networkNanos(bytes) / 2) {
            bytesPerMilli = Math.min(QUICKEST, bytesPerMilli * 2);
        }
    }
}
