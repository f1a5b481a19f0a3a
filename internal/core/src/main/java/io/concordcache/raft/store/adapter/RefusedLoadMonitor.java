package io.concordcache.raft.store.adapter;

import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/**
 * Warns once if a cache keeps refusing most of its loads. It ignores a load that has only raced a write: where writers store their values, those
 * are nearly all loads of a healthy cache. Times are on the store's clock. Thread-safe.
 */
public final class RefusedLoadMonitor {
    private static final long WINDOW_MILLIS = 30_000;
    private static final int MIN_REFUSALS = 10;
    private static final int REFUSALS_PER_STORED_LOAD = 3;

    /** How long refusals must outlast the lag, for which one change or a new cache explains them. */
    private static final long PATIENCE_MILLIS = 120_000;

    /** A longer lag may refuse loads for ever. */
    private static final long MAX_LAG_MILLIS = 600_000;

    private static final long OLD_SOURCE_MILLIS = 10_000;

    private final String subject;
    private final String lagCause;
    private final Consumer<String> warning;
    private final LongAdder stored = new LongAdder();

    // Guarded by this.
    private long refused;
    private long windowMillis;
    private long refusingSinceMillis;
    private boolean hasWarned;

    /** @param subject such as "Cache 'prices'" */
    public RefusedLoadMonitor(String subject, String lagSetting) {
        this(subject, lagSetting, LoggerFactory.getLogger(RefusedLoadMonitor.class)::warn);
    }

    RefusedLoadMonitor(String subject, String lagSetting, Consumer<String> warning) {
        this.subject = subject;
        this.lagCause =
                "their source may lag, and their keys were changed or cleared within that lag. Lower " + lagSetting
                        + " to the longest real lag, which should be below ten minutes, or read this data from the primary (see docs/replicas.md)";
        this.warning = warning;
    }

    public void onStored() {
        stored.increment();
    }

    /**
     * Counts a load whose key was written after the time of its source.
     *
     * @param lagMillis by how much that time was backdated, or 0
     */
    public void onRefused(long sourceMillis, long lagMillis, long nowMillis) {
        if (lagMillis > 0) {
            count(lagCause, Math.min(lagMillis, MAX_LAG_MILLIS), nowMillis);
        } else if (nowMillis - sourceMillis >= OLD_SOURCE_MILLIS) {
            count(
                    "they belong to transactions, sessions or loaders that began long before their keys were last stored or removed. Shorten those, or raise time-to-live and max-entries if entries leave the cache meanwhile (see docs/guarantees.md)",
                    0,
                    nowMillis);
        }
    }

    /** Counts a load that has waited too long for the commit of its transaction. */
    public void onOutlived(long nowMillis) {
        count(
                "their transactions commit after more than a quarter of the TTL. Raise time-to-live, or make the transactions shorter or read-only (see docs/transactions.md)",
                0,
                nowMillis);
    }

    private synchronized void count(String cause, long lagMillis, long nowMillis) {
        long elapsed = nowMillis - windowMillis;
        if (elapsed >= WINDOW_MILLIS && !hasWarned) {
            long accepted = stored.sumThenReset();
            if (elapsed > 2 * WINDOW_MILLIS || refused < Math.max(MIN_REFUSALS, REFUSALS_PER_STORED_LOAD * accepted)) {
                refusingSinceMillis = nowMillis;
            } else if (nowMillis - refusingSinceMillis >= lagMillis + PATIENCE_MILLIS) {
                hasWarned = true;
                warning.accept(subject + " cannot store most of its loads (" + refused + " of the last "
                        + (refused + accepted) + "): " + cause);
            }
            windowMillis = nowMillis;
            refused = 0;
        }
        refused++;
    }
}
