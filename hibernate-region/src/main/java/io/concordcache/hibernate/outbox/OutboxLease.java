package io.concordcache.hibernate.outbox;

import java.sql.SQLException;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One node's part in the lease protocol of ADR 54, without SQL, threads or a clock of its own. While it {@link #isHeld}, each commit without a soft lock
 * has been invalidated. Thread-safe, but only one thread may renew.
 */
final class OutboxLease {
    /** All nodes on a database must agree on it, so it is no setting. */
    static final Duration DURATION = Duration.ofSeconds(1);

    /** Allows for clocks whose rates differ. */
    private static final long WAIT_NANOS = DURATION.toNanos() * 103 / 100;

    /** The primary database. Each call is a transaction of its own. */
    interface Database {
        /** Replaces the token, after the end of the transactions that have locked it. */
        void writeToken(long token) throws SQLException;

        boolean isOutboxEmpty() throws SQLException;

        /** Invalidates the outbox's rows in the store, and then deletes them. */
        void replayOutbox() throws SQLException;
    }

    /** A token, and a time after it was written. */
    private record Observation(long token, long nanos) {}

    private final LongSupplier leaseTime;
    private final LongSupplier nanoTime;
    private final LongSupplier tokens;
    private volatile long endNanos;
    private boolean needsReplay;

    /** Guarded by this. */
    private @Nullable Observation last;

    /**
     * @param leaseTime ends this node's lease
     * @param nanoTime ends the wait for the leases of all nodes
     * @param tokens never repeats a token of any node
     */
    OutboxLease(LongSupplier leaseTime, LongSupplier nanoTime, LongSupplier tokens) {
        this.leaseTime = leaseTime;
        this.nanoTime = nanoTime;
        this.tokens = tokens;
        endNanos = leaseTime.getAsLong();
    }

    boolean isHeld() {
        return leaseTime.getAsLong() - endNanos < 0;
    }

    /**
     * Extends the lease, or returns false if the outbox has rows. The next call replays those first, so a node that cannot invalidate leaves the
     * token alone, and delays no commit.
     */
    boolean renew(Database database) throws SQLException {
        if (needsReplay) {
            database.replayOutbox();
        }
        long began = leaseTime.getAsLong();
        database.writeToken(tokens.getAsLong());
        needsReplay = !database.isOutboxEmpty();
        if (!needsReplay) {
            endNanos = began + DURATION.toNanos();
        }
        return !needsReplay;
    }

    /**
     * Records a token that has just been read. Returns the time by which the leases of this token and all earlier ones have ended. A transaction that
     * has read it under a lock may commit from then on.
     */
    synchronized long observe(long token) {
        if (last == null || last.token != token) {
            last = new Observation(token, nanoTime.getAsLong());
        }
        return last.nanos + WAIT_NANOS;
    }
}
