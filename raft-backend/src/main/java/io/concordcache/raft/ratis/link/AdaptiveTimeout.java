package io.concordcache.raft.ratis.link;

import java.util.concurrent.TimeUnit;

/**
 * How long to wait for an answer from one other side: what it needs to work, and as much more for large messages as the
 * network takes. That is believed to be quick until an answer to a large message does not come in time; each such time it
 * is taken to be half as quick. Thread-safe.
 */
public final class AdaptiveTimeout {
    /** Bytes in a millisecond, as 10 Mbit/s have; on a quicker network a silent member is noticed somewhat late. */
    static final int QUICKEST = 1250;
    /** As 0.5 Mbit/s have. */
    static final int SLOWEST = 64;
    /** What is smaller says nothing of the network. */
    private static final int LARGE_BYTES = 32 << 10;

    private final long workNanos;
    private volatile int bytesPerMilli = QUICKEST;

    /**
     * Believes the network to be quick.
     *
     * @param workNanos what an answer to a small message may take
     */
    public AdaptiveTimeout(long workNanos) {
        this.workNanos = workNanos;
    }

    /** After how many nanoseconds the answer to a message of this size is late. */
    public long nanos(long bytes) {
        return workNanos + networkNanos(bytes);
    }

    /** What the network may take for so much. */
    long networkNanos(long bytes) {
        return TimeUnit.MILLISECONDS.toNanos(bytes / bytesPerMilli);
    }

    /** No answer came in time to a message of this size. */
    public void late(long bytes) {
        if (bytes >= LARGE_BYTES) {
            bytesPerMilli = Math.max(SLOWEST, bytesPerMilli / 2);
        }
    }

    /** The answer to a message of this size came after so long. */
    public void answered(long bytes, long nanos) {
        if (bytes >= LARGE_BYTES && nanos < networkNanos(bytes) / 2) {
            bytesPerMilli = Math.min(QUICKEST, bytesPerMilli * 2);
        }
    }
}
