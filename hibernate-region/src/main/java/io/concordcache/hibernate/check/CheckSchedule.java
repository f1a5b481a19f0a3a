package io.concordcache.hibernate.check;

import java.util.concurrent.TimeUnit;

/** Decides when the database is asked, and how long its last answer permits hits. All times are in nanoseconds. Thread-safe. */
final class CheckSchedule {
    static final long COMPARE_NANOS = TimeUnit.SECONDS.toNanos(5);
    static final long PING_NANOS = TimeUnit.SECONDS.toNanos(1);
    static final long BUSY_PING_NANOS = TimeUnit.SECONDS.toNanos(2);
    static final long ANSWER_NANOS = TimeUnit.SECONDS.toNanos(3);
    static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** Comparing a huge catalog takes at most one part in this many of the time. */
    private static final int PAUSE_FACTOR = 10;

    /** Keeps the threads of a busy instance from writing the same fields all the time. */
    private static final long PRECISION_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    enum Step {
        NONE,
        PING,
        COMPARE
    }

    private volatile long usedAt;
    private volatile long answeredAt;
    private volatile long askedAt;
    private volatile long compareAt;

    CheckSchedule(long now) {
        usedAt = now;
        answeredAt = now - ANSWER_NANOS;
        askedAt = now;
        compareAt = now;
    }

    /** Returns whether the instance has neither read the cache nor run a statement for so long that it has stopped asking. */
    boolean isIdle(long now) {
        return now - usedAt >= IDLE_NANOS;
    }

    void onUse(long now) {
        if (now - usedAt > PRECISION_NANOS) {
            usedAt = now;
        }
    }

    /** Records that the server has told its start. */
    void onAnswer(long now) {
        askedAt = now;
        if (now - answeredAt > 0) {
            answeredAt = now;
        }
    }

    /** Prolongs the hits, but does not resume them, because a driver or proxy may have moved the connection to another server during the silence. */
    void onStatement(long now) {
        if (now - answeredAt > PRECISION_NANOS && hasRecentAnswer(now)) {
            answeredAt = now;
        }
    }

    void onComparison(long began, long ended) {
        compareAt = began + Math.max(COMPARE_NANOS, (ended - began) * PAUSE_FACTOR);
    }

    boolean hasRecentAnswer(long now) {
        return now - answeredAt < ANSWER_NANOS;
    }

    Step due(long now) {
        if (isIdle(now)) {
            return Step.NONE;
        }
        if (now - compareAt >= 0) {
            return Step.COMPARE;
        }
        return now - answeredAt >= PING_NANOS || now - askedAt >= BUSY_PING_NANOS ? Step.PING : Step.NONE;
    }
}
