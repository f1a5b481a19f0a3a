package io.concordcache.hibernate.store;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A write or an eviction, as the {@link MissLog} names it.
 *
 * @param sql with its literals; null if it is unknown
 * @param end a timestamp after its unlock, or {@link #IN_PROGRESS}. The writes of one transaction share it
 */
public record TracedWrite(boolean isOwn, @Nullable String sql, AtomicLong end) {
    public static final long IN_PROGRESS = Long.MAX_VALUE;

    /** Stands for any write that this instance has not made. */
    public static final TracedWrite FOREIGN = new TracedWrite(false, null, new AtomicLong());

    /** Returns one of this instance without a statement. */
    public static TracedWrite endedAt(long timestamp) {
        return new TracedWrite(true, null, new AtomicLong(timestamp));
    }

    /** Returns whether it may have outdated what was loaded with this timestamp. */
    public boolean endsAfter(long timestamp) {
        return end.get() > timestamp;
    }

    public boolean isInProgress() {
        return end.get() == IN_PROGRESS;
    }
}
