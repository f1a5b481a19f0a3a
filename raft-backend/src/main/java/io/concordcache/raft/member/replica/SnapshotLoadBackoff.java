package io.concordcache.raft.member.replica;

import io.concordcache.raft.ratis.storage.SnapshotTooLargeException;
import java.util.concurrent.TimeUnit;

/** Delays the restarts of a member whose heap could not hold its snapshot, since each attempt may exhaust the heap. Thread-safe. */
final class SnapshotLoadBackoff {
    private static final long FIRST_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long LONGEST_NANOS = TimeUnit.HOURS.toNanos(1);

    private long failedNanos;
    private long delayNanos;

    /** Records a failed snapshot load; returns whether it failed for lack of heap. */
    synchronized boolean failed(Throwable failure, long nowNanos) {
        if (!(failure.getCause() instanceof SnapshotTooLargeException tooLarge)) {
            return false;
        }
        failedNanos = nowNanos;
        delayNanos = tooLarge.isPermanent()
                ? Long.MAX_VALUE
                : Math.max(FIRST_NANOS, 2 * Math.min(LONGEST_NANOS / 2, delayNanos));
        return true;
    }

    synchronized void succeeded() {
        delayNanos = 0;
    }

    synchronized boolean isWaiting(long nowNanos) {
        return delayNanos > 0 && nowNanos - failedNanos < delayNanos;
    }
}
