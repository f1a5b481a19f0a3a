package io.concordcache.raft.client;

import io.concordcache.raft.link.ResponseStream;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Closes a change stream that never responds, or lags without progress. One thread checks; any thread may report activity. */
final class StreamWatchdog {
    /** The interval between calls of {@link #check}. */
    static final long CHECK_MILLIS = 200;

    private static final long FIRST_ANSWER_NANOS = TimeUnit.MILLISECONDS.toNanos(ServerPool.ATTEMPT_MILLIS);

    private final long maxLagNanos;

    /** Whether the listener is running, in which case a lag is not the member's fault. */
    private volatile boolean busy;
    /** When the stream was opened, until its first response; null afterwards. */
    private volatile @Nullable Long unansweredSince;

    private volatile boolean isExcused;

    /**
     * Confined to the checking thread: the stream that lagged at the last check, for how long, and at which index.
     */
    private @Nullable ResponseStream behind;

    private long stalledMillis;
    private long deliveredBefore;

    StreamWatchdog(long maxLagNanos) {
        this.maxLagNanos = maxLagNanos;
    }

    void opening() {
        unansweredSince = System.nanoTime();
    }

    void beginResponse() {
        unansweredSince = null;
        busy = true;
    }

    void endResponse() {
        busy = false;
    }

    /** Sets whether the next check tolerates an unchanged index, as within a large log entry. */
    void setExcused(boolean excused) {
        isExcused = excused;
    }

    /** Returns whether the stream's index is below the target, and has not advanced since the last check. */
    @SuppressWarnings("ReferenceEquality") // identity is meant
    boolean check(@Nullable ResponseStream now, long upTo, long target) {
        Long opening = unansweredSince;
        if (now != null && opening != null && System.nanoTime() - opening > FIRST_ANSWER_NANOS) {
            unansweredSince = null;
            now.abandon();
        } else if (now == null || busy || upTo >= target) {
            behind = null;
        } else if (now != behind || upTo != deliveredBefore || isExcused) {
            isExcused = false;
            behind = now;
            stalledMillis = 0;
            deliveredBefore = upTo;
        } else {
            stalledMillis += CHECK_MILLIS; // not the elapsed time, which includes pauses of this JVM
            if (TimeUnit.MILLISECONDS.toNanos(stalledMillis) >= maxLagNanos) {
                behind = null;
                now.close();
            }
            return true;
        }
        return false;
    }
}
