package io.concordcache.raft.jdbc;

import io.concordcache.raft.jdbc.ReplicaLagMeter.Verdict;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps proving that the replica behind one data source is within {@code replica-lag}, on a thread that runs only while the answer is in demand. Times are
 * by {@link System#nanoTime}. Thread-safe.
 */
final class ReplicaMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaMonitor.class);
    private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final DataSource replica;
    private final Collection<ReplicaLagMeter> primaries;

    // Guarded by this. The replica is within the lag during the whole period from sinceNanos to untilNanos.
    private long sinceNanos = System.nanoTime();
    private long untilNanos = sinceNanos;
    private long demandedNanos;
    private boolean isRunning;
    private boolean isClosed;
    private boolean isUnreachable;

    /** @param primaries a meter accepts the replica of an unrelated primary */
    ReplicaMonitor(DataSource replica, Collection<ReplicaLagMeter> primaries) {
        this.replica = replica;
        this.primaries = primaries;
    }

    /** Does not wait for a measurement. */
    synchronized boolean isWithinLagSince(long nanos) {
        demand();
        return nanos - sinceNanos >= 0 && untilNanos - System.nanoTime() > 0;
    }

    synchronized void demand() {
        demandedNanos = System.nanoTime();
        if (!isRunning && !isClosed) {
            isRunning = true;
            PrimarySampler.startThread(this::run);
        }
    }

    private void run() {
        Verdict verdict;
        do {
            verdict = measure();
            record(verdict);
        } while (pauseUntilHalfOf(verdict));
    }

    private Verdict measure() {
        try (Connection connection = replica.getConnection()) {
            Verdict all = ReplicaLagMeter.withoutEvidence(System.nanoTime());
            for (ReplicaLagMeter primary : primaries) {
                Verdict one = primary.measureNow(connection);
                all = new Verdict(
                        all.allowsCaching() && one.allowsCaching(),
                        one.untilNanos() - all.untilNanos() < 0 ? one.untilNanos() : all.untilNanos());
            }
            var _ = setUnreachable(false);
            return all;
        } catch (SQLException | RuntimeException | Error e) { // without this thread, no load would be cached
            if (setUnreachable(true)) {
                LOG.warn(
                        "A read replica does not answer ({}), and may be far behind when it returns. Until then, the methods"
                                + " that could read from it cache nothing (see docs/replicas.md)",
                        e.toString());
            }
            return new Verdict(false, System.nanoTime() + ReplicaLagMeter.RETRY_NANOS);
        }
    }

    /** Returns whether that is a change. */
    private synchronized boolean setUnreachable(boolean is) {
        boolean was = isUnreachable;
        isUnreachable = is;
        return was != is && !isClosed;
    }

    private synchronized void record(Verdict verdict) {
        long now = System.nanoTime();
        if (untilNanos - now <= 0) {
            sinceNanos = now;
        }
        untilNanos = verdict.allowsCaching() ? verdict.untilNanos() : now;
    }

    /** Returns false if the thread is to end. */
    private synchronized boolean pauseUntilHalfOf(Verdict verdict) {
        long now = System.nanoTime();
        long dueNanos = now + Math.max(MIN_PAUSE_NANOS, (verdict.untilNanos() - now) / 2);
        try {
            while (!isClosed && dueNanos - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, dueNanos - System.nanoTime());
            }
            isRunning = !isClosed && System.nanoTime() - demandedNanos < PrimarySampler.IDLE_NANOS;
        } catch (InterruptedException _) {
            isRunning = false;
        }
        return isRunning;
    }

    synchronized void close() {
        isClosed = true;
        notifyAll();
    }
}
