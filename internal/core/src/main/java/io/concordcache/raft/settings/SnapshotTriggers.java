package io.concordcache.raft.settings;

import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;

/**
 * The triggers for a snapshot; the first that is reached fires. A trigger that is left at its default fires only when
 * the log is large enough to be worth rewriting the state.
 *
 * @param entries the number of log entries (default 100,000). Too small: constant snapshots; too large: a long log to
 *     replay at startup
 * @param bytes the size of the log (default 64 MiB), but at least the size of the last snapshot
 * @param interval the elapsed time, if anything was written (default 10 min)
 * @param explicit the triggers that the user has set; those that differ from their defaults are added
 */
public record SnapshotTriggers(long entries, long bytes, Duration interval, Set<Trigger> explicit) {
    private static final long DEFAULT_ENTRIES = 100_000;
    private static final long DEFAULT_BYTES = 64L << 20;
    private static final Duration DEFAULT_INTERVAL = Duration.ofMinutes(10);

    public static final SnapshotTriggers DEFAULT =
            new SnapshotTriggers(DEFAULT_ENTRIES, DEFAULT_BYTES, DEFAULT_INTERVAL);

    /** One of the three triggers. */
    public enum Trigger {
        ENTRIES,
        BYTES,
        INTERVAL
    }

    public SnapshotTriggers {
        if (entries < 1 || bytes < 1 || interval.toMillis() < 1) {
            throw new IllegalArgumentException(
                    "snapshot triggers must be positive, not " + entries + ", " + bytes + " and " + interval);
        }
        Set<Trigger> all = EnumSet.noneOf(Trigger.class);
        all.addAll(explicit);
        if (entries != DEFAULT_ENTRIES) {
            all.add(Trigger.ENTRIES);
        }
        if (bytes != DEFAULT_BYTES) {
            all.add(Trigger.BYTES);
        }
        if (!interval.equals(DEFAULT_INTERVAL)) {
            all.add(Trigger.INTERVAL);
        }
        explicit = Set.copyOf(all);
    }

    /** Creates triggers that are explicit where they differ from their defaults. */
    public SnapshotTriggers(long entries, long bytes, Duration interval) {
        this(entries, bytes, interval, Set.of());
    }
}
