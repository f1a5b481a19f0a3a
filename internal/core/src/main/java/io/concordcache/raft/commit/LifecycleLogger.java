package io.concordcache.raft.commit;

import io.concordcache.raft.log.Log;
import io.concordcache.raft.store.Member;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Logs the lifecycle of a store: startup, leader changes, loss of the leader, and shutdown. Thread-safe. */
public final class LifecycleLogger {
    private static final Logger LOG = Log.STORES;
    /** An election takes a second or two; only a longer time without a leader deserves a warning. */
    static final Duration PATIENCE = Duration.ofSeconds(5);

    private final LongSupplier nanoTime;
    private final long began;
    /** The store's description; null until it has started. */
    private @Nullable String who;

    private @Nullable Member leader;
    /** Since when this store has known no leader; null while there is one. */
    private @Nullable Long leaderless;

    private boolean warned;

    /** Creates a logger, which measures the startup time from now. */
    public LifecycleLogger(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        began = nanoTime.getAsLong();
    }

    /**
     * Logs that the store has started.
     *
     * @param who describes the store in the user's terms
     * @param how further details, such as the leader and the data directory
     */
    public synchronized void started(String who, @Nullable Member leader, String how) {
        this.who = who;
        this.leader = leader;
        LOG.info("Concord started in {}: {}; {}", since(began), who, how);
    }

    /** Logs how far a slow start has come. */
    public void starting(String progress) {
        LOG.info("Concord is still starting after {}: {}", since(began), progress);
    }

    /** Logs that the store exists but is not available yet. */
    public synchronized void waiting(String who, String forWhat) {
        this.who = who;
        LOG.info("Concord is waiting {}: {}", forWhat, who);
    }

    /** Reports the current leader, or null for none. Call it periodically. */
    public synchronized void reportLeader(@Nullable Member now) {
        Long lost = leaderless;
        if (now == null) {
            if (lost == null) {
                leaderless = nanoTime.getAsLong();
            } else if (!warned && nanoTime.getAsLong() - lost >= PATIENCE.toNanos()) {
                warned = true;
                LOG.warn(
                        "No leader for {}, as far as {} knows: writes and linearizable reads fail until a majority of the"
                                + " members are running and can reach each other",
                        since(lost),
                        who);
            }
            return;
        }
        if (warned && lost != null) {
            LOG.warn("{} is the leader, after {} without a leader", now, since(lost));
        } else if (!now.equals(leader)) {
            LOG.info("{} is now the leader", now);
        }
        leader = now;
        leaderless = null;
        warned = false;
    }

    /** Logs that the store was closed, unless it never started. */
    public synchronized void stopped() {
        String served = who;
        if (served != null) {
            LOG.info("Concord stopped after {}: {}", since(began), served);
        }
    }

    private String since(long nanos) {
        long millis = TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - nanos);
        return millis < 60_000
                ? "%d.%d s".formatted(millis / 1000, millis % 1000 / 100)
                : "%d min".formatted(millis / 60_000);
    }
}
