package io.concordcache.raft.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Records the recent log positions of a primary, on a thread that runs only while they are in demand. Times are by {@link System#nanoTime}. Thread-safe. */
final class PrimarySampler {
    static final String THREAD_NAME = "concord-replica-lag";
    static final long IDLE_NANOS = TimeUnit.HOURS.toNanos(1);

    private static final Logger LOG = LoggerFactory.getLogger(PrimarySampler.class);

    /** Short, because the caller may hold the last connection of a pool. */
    private static final long WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** The position includes all commits before the time. */
    record Sample(LogPosition position, long nanos) {}

    /**
     * @param samples the newest first; only the last may be older than the period of interest
     * @param hasFailed whether the last attempt has found no primary, or no position
     */
    record History(List<Sample> samples, boolean hasFailed) {}

    private final PrimaryConnections primary;
    private final long periodNanos;
    private final long intervalNanos;
    private volatile History history = new History(List.of(), false);

    // Guarded by this.
    private boolean isRunning;
    private boolean isAsking;
    private boolean isClosed;
    private long demandedNanos;
    private long dueNanos = System.nanoTime();
    private long askedNanos;

    PrimarySampler(PrimaryConnections primary, long periodNanos, long intervalNanos) {
        this.primary = primary;
        this.periodNanos = periodNanos;
        this.intervalNanos = intervalNanos;
    }

    History history() {
        return history;
    }

    /** Keeps the samples coming, and waits briefly if none is within the period. Returns whether there is a new one. */
    synchronized boolean demand() {
        long now = System.nanoTime();
        demandedNanos = now;
        if (!isRunning && history.hasFailed && now - askedNanos >= periodNanos) {
            history = new History(history.samples, false); // the primary may have returned long ago
        }
        History before = history;
        if (!isRunning && !isClosed) {
            isRunning = true;
            startThread(this::run);
        }
        if (before.hasFailed || (!before.samples.isEmpty() && now - before.samples.getFirst().nanos < periodNanos)) {
            return false;
        }
        long deadline = (isAsking ? askedNanos : now) + WAIT_NANOS;
        dueNanos = now;
        notifyAll();
        try {
            while (history.equals(before) && !isClosed && deadline - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return !history.samples.equals(before.samples);
    }

    /** The caller's inheritable state may route to a replica. */
    static void startThread(Runnable work) {
        Thread thread = Thread.ofPlatform()
                .name(THREAD_NAME)
                .daemon()
                .inheritInheritableThreadLocals(false)
                .unstarted(work);
        thread.setContextClassLoader(Thread.currentThread().getContextClassLoader()); // a pool may load its driver
        thread.start();
    }

    private void run() {
        while (awaitTurn()) {
            long began = System.nanoTime();
            AtomicReference<@Nullable LogPosition> position = new AtomicReference<>();
            try {
                primary.lend(connection -> position.set(read(connection)));
            } catch (SQLException | RuntimeException | Error e) { // without this thread, no load would be cached
                LOG.debug("The primary database has not told its log position", e);
            }
            record(position.get(), began);
        }
    }

    /** Returns false if the thread is to end. After a failure, only another demand repeats the attempt. */
    private synchronized boolean awaitTurn() {
        try {
            while (!isClosed && dueNanos - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, dueNanos - System.nanoTime());
            }
            long now = System.nanoTime();
            isRunning = !isClosed
                    && now - demandedNanos < IDLE_NANOS
                    && (!history.hasFailed || demandedNanos - askedNanos > 0);
            askedNanos = isRunning ? now : askedNanos;
        } catch (InterruptedException _) {
            isRunning = false;
        }
        isAsking = isRunning;
        return isRunning;
    }

    private static @Nullable LogPosition read(Connection connection) throws SQLException {
        Connection driver = DriverConnections.of(connection);
        LogPositionReader reader = LogPositionReader.of(driver);
        if (reader == null) {
            return null;
        }
        try (var _ = DriverConnections.setNetworkTimeout(driver)) {
            return reader.ofPrimary(driver);
        }
    }

    private synchronized void record(@Nullable LogPosition position, long began) {
        List<Sample> samples = new ArrayList<>(history.samples);
        if (position != null) {
            samples.addFirst(new Sample(position, began));
        }
        while (samples.size() > 1 && began - samples.get(samples.size() - 2).nanos >= periodNanos) {
            samples.removeLast();
        }
        history = new History(List.copyOf(samples), position == null);
        isAsking = false;
        dueNanos = System.nanoTime() + intervalNanos;
        notifyAll();
    }

    synchronized void close() {
        isClosed = true;
        notifyAll();
    }
}
