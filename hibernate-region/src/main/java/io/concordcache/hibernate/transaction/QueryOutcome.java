package io.concordcache.hibernate.transaction;

import io.concordcache.hibernate.store.TracedWrite;
import io.concordcache.raft.store.metrics.MissReason;
import org.jspecify.annotations.Nullable;

/** How one execution of a select was served. Confined to the session's thread. */
public final class QueryOutcome {
    /** What has been counted for it. */
    public enum Count {
        NOTHING,
        HIT,
        MISS
    }

    /**
     * Why a cached result must not be served.
     *
     * @param detail the table, and perhaps the column and scope; null if they are unknown
     * @param write null if it is unknown, or not logged
     */
    public record Rejection(
            MissReason reason,
            @Nullable String detail,
            @Nullable TracedWrite write) {}

    private Count count = Count.NOTHING;
    private long resultTime = Long.MAX_VALUE;
    private @Nullable Rejection rejection;

    public Count count() {
        return count;
    }

    public void setCount(Count count) {
        this.count = count;
    }

    /** Returns the timestamp of the cached result, or {@link Long#MAX_VALUE} if none was found. */
    public long resultTime() {
        return resultTime;
    }

    public void setResultTime(long time) {
        resultTime = time;
    }

    public @Nullable Rejection rejection() {
        return rejection;
    }

    public void reject(MissReason reason, @Nullable String detail, @Nullable TracedWrite write) {
        rejection = new Rejection(reason, detail, write);
    }
}
