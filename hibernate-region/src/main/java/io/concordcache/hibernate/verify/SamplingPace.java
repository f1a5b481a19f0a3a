package io.concordcache.hibernate.verify;

import java.util.concurrent.TimeUnit;

/** Spaces the samples of one role by a thousand hits and a second, so that a short test sees none. Thread-safe. */
final class SamplingPace {
    private static final long HITS = 1000;
    private static final long NANOS = TimeUnit.SECONDS.toNanos(1);

    private long lastHits;
    private long lastNanos;

    SamplingPace(long nowNanos) {
        lastNanos = nowNanos;
    }

    /** Returns whether a sample is due after so many hits in all, and if so counts it as taken. */
    synchronized boolean take(long hits, long nowNanos) {
        if (hits - lastHits < HITS || nowNanos - lastNanos < NANOS) {
            return false;
        }
        lastHits = hits;
        lastNanos = nowNanos;
        return true;
    }
}
