package io.concordcache.raft.commit;

import io.concordcache.raft.log.Log;
import io.concordcache.raft.store.Member;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * What the application's log is told of a store's life: that it serves, who leads, that nobody does, that it ended.
 * Thread-safe.
 */
public final class LifecycleLogger {
    private static final Logger LOG = Log.STORES;
    /** An election takes a second or two; only what lasts longer is worth a warning. */
    static final Duration PATIENCE = Duration.ofSeconds(5);

    private final LongSupplier nanoTime;
    private final long began;
    /** Who it is, once it serves. */
    private @Nullable String who;

    private @Nullable Member leader;
    /** Since when nobody leads, as far as this store knows; null while somebody does. */
    private @Nullable Long leaderless;

    private boolean warned;

    /** Begins when the start does. */
    public LifecycleLogger(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        began = nanoTime.getAsLong();
    }

    /**
     * The store serves.
     *
     * @param who which store, as a user knows it
     * @param how what else is worth knowing of it: who leads, where its data are
     */
    public synchronized void serves(String who, @Nullable Member leader, String how) {
        this.who = who;
        this.leader = leader;
        LOG.info("Concord serves after {}: {}; {}", since(began), who, how);
    }

    /** The store is there, but cannot serve yet. */
    public synchronized void waits(String who, String forWhat) {
        this.who = who;
        LOG.info("Concord waits {}: {}", forWhat, who);
    }

    /** Who leads now, null for nobody; to be called again and again. */
    public synchronized void leads(@Nullable Member now) {
        Long lost = leaderless;
        if (now == null) {
            if (lost == null) {
                leaderless = nanoTime.getAsLong();
            } else if (!warned && nanoTime.getAsLong() - lost >= PATIENCE.toNanos()) {
                warned = true;
                LOG.warn(
                        "No member has led for {}, as far as {} knows: writes and linearizable reads fail until a majority"
                                + " of the members runs and can reach each other",
                        since(lost),
                        who);
            }
            return;
        }
        if (warned && lost != null) {
            LOG.warn("{} leads, after {} without a leader", now, since(lost));
        } else if (!now.equals(leader)) {
            LOG.info("{} leads now", now);
        }
        leader = now;
        leaderless = null;
        warned = false;
    }

    /** The store was closed; nothing is said of one that never served. */
    public synchronized void ended() {
        String served = who;
        if (served != null) {
            LOG.info("Concord ended after {}: {}", since(began), served);
        }
    }

    private String since(long nanos) {
        long millis = TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - nanos);
        return millis < 60_000
                ? "%d.%d s".formatted(millis / 1000, millis % 1000 / 100)
                : "%d min".formatted(millis / 60_000);
    }
}
