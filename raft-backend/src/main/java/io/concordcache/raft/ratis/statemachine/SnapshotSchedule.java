package io.concordcache.raft.ratis.statemachine;

import io.concordcache.raft.settings.SnapshotTriggers;
import io.concordcache.raft.settings.SnapshotTriggers.Trigger;
import java.util.function.LongSupplier;

/**
 * Decides when a snapshot is due. Thread-safe.
 *
 * <p>An explicit trigger fires when it is reached. A default trigger only starts a check, which passes if a snapshot would halve what
 * a restart has to read: the last snapshot and the log after it. Each such snapshot frees at least as many bytes as it writes, so
 * all of them together are no larger than the log. A state that only grows needs none.
 */
final class SnapshotSchedule {
    /** The log file's overhead per entry: term, index, Ratis' client and call ids, lengths and checksum. */
    private static final int LOG_FRAMING_BYTES = 40;

    /** Bounds the replay at a restart. */
    private static final long MAX_LOG_ENTRIES = 10_000_000;

    private static final Trigger[] TRIGGERS = Trigger.values();

    /**
     * A position in the log, counted from the start of this member.
     *
     * @param writes entries that changed more than the clock and the read leases
     */
    record Mark(long entries, long bytes, long writes, long nanos) {}

    private final SnapshotTriggers triggers;
    private final LongSupplier nanoTime;

    private long entries;
    private long bytes;
    private long writes;

    private Mark lastAttempt;
    private Mark lastCheck;
    private Mark lastSnapshot;
    private long snapshotBytes;
    /** The last snapshot's bytes besides cache entries: locks, guards, sessions and transfers. */
    private long otherBytes;

    SnapshotSchedule(SnapshotTriggers triggers, LongSupplier nanoTime) {
        this.triggers = triggers;
        this.nanoTime = nanoTime;
        lastAttempt = new Mark(0, 0, 0, nanoTime.getAsLong());
        lastCheck = lastAttempt;
        lastSnapshot = lastAttempt;
    }

    /** Counts an applied log entry of this size. */
    synchronized void applied(long size, boolean isWrite) {
        entries++;
        bytes += size;
        writes += isWrite ? 1 : 0;
    }

    /**
     * Returns whether to begin a snapshot now.
     *
     * @param entryBytes estimates the snapshot size of the cache entries; called rarely
     */
    synchronized boolean isDue(LongSupplier entryBytes) {
        boolean check = false;
        long now = nanoTime.getAsLong();
        for (Trigger trigger : TRIGGERS) {
            if (!triggers.explicit().contains(trigger)) {
                check |= isReached(trigger, lastCheck, 0, now);
            } else if (isReached(trigger, lastAttempt, snapshotBytes, now)) {
                return true;
            }
        }
        if (!check) {
            return false;
        }
        lastCheck = mark();
        return isWorthwhile(entryBytes.getAsLong() + otherBytes);
    }

    private boolean isReached(Trigger trigger, Mark since, long minBytes, long now) {
        return switch (trigger) {
            case ENTRIES -> entries - since.entries >= triggers.entries();
            case BYTES -> bytes - since.bytes >= Math.max(triggers.bytes(), minBytes);
            case INTERVAL -> now - since.nanos >= triggers.interval().toNanos();
        };
    }

    private boolean isWorthwhile(long stateBytes) {
        long logEntries = entries - lastSnapshot.entries;
        long logBytes = bytes - lastSnapshot.bytes + logEntries * LOG_FRAMING_BYTES;
        if (logEntries >= MAX_LOG_ENTRIES) {
            return true;
        }
        return (writes > lastSnapshot.writes || logBytes >= triggers.bytes())
                && logBytes >= Math.min(snapshotBytes, stateBytes) / 2
                && snapshotBytes + logBytes >= 2 * stateBytes;
    }

    /**
     * Returns whether the interval trigger has new log entries to consider. An idle member needs one more entry to
     * evaluate it.
     */
    synchronized boolean awaitsInterval() {
        return entries > (triggers.explicit().contains(Trigger.INTERVAL) ? lastSnapshot : lastCheck).entries;
    }

    /** Resets the triggers for a snapshot at the current position, and returns that position. */
    synchronized Mark begin() {
        lastAttempt = mark();
        lastCheck = lastAttempt;
        return lastAttempt;
    }

    /**
     * Records that the snapshot begun at this position is complete.
     *
     * @param entryBytes the estimate for its cache entries
     */
    synchronized void completed(Mark begun, long fileBytes, long entryBytes) {
        lastSnapshot = begun;
        snapshotBytes = fileBytes;
        otherBytes = Math.max(0, fileBytes - entryBytes);
    }

    private Mark mark() {
        return new Mark(entries, bytes, writes, nanoTime.getAsLong());
    }
}
