package io.concordcache.raft.ratis.replication;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.apache.ratis.server.DivisionProperties;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.TimeDuration;

/**
 * The election timeout of a cluster member. It grows with the number of entries, as GC pauses do: G1 scans a whole hash table in one
 * pause after a resize, and in mixed collections after overwrites. See ADR 37. Thread-safe.
 */
public final class ElectionTimeout implements DivisionProperties {
    /** The minimum timeout of a small store. Ratis' 150 ms cause needless elections on two busy cores. */
    public static final long BASE_MILLIS = 500;

    /** The maximum random addition to a timeout. */
    public static final long JITTER_MILLIS = 400;

    /** The minimum timeout grows by {@link #BASE_MILLIS} per this many entries. */
    private static final long ENTRIES_PER_BASE = 1_000_000;

    /**
     * The maximum share of {@code operation-timeout}. A follower may take two timeouts to notice a failure, and a call
     * should outlast the failover.
     */
    private static final double MAX_SHARE = 0.4;

    /** Two timeouts must elapse before members interpret the lack of a leader as quorum loss. */
    private static final long MAX_MILLIS = 3000;

    private final DivisionProperties configured;
    private final long limitMillis;
    private final LongSupplier entries;

    /**
     * Never decreases: Ratis reads the minimum, then the maximum, and the follower's timer dies if the maximum is
     * smaller.
     */
    private final AtomicLong minMillis = new AtomicLong(BASE_MILLIS);

    /**
     * Overrides the timeouts of {@code configured}.
     *
     * @param entries the number of entries in all caches; called by any thread
     */
    public ElectionTimeout(DivisionProperties configured, Duration operationTimeout, LongSupplier entries) {
        this.configured = configured;
        this.limitMillis = limitMillis(operationTimeout);
        this.entries = entries;
    }

    /** Returns the upper limit of the minimum timeout. */
    public static long limitMillis(Duration operationTimeout) {
        long share = (long) (operationTimeout.toMillis() * MAX_SHARE);
        return Math.max(BASE_MILLIS, Math.min(MAX_MILLIS, share));
    }

    /** Returns the longest pause that may currently pass without an election. It must not close a connection either. */
    static long toleratedPauseNanos(RaftServer.Division server) {
        return TimeUnit.MILLISECONDS.toNanos(server.properties().maxRpcTimeoutMs());
    }

    private long minMillis() {
        long wanted = Math.min(limitMillis, entries.getAsLong() * BASE_MILLIS / ENTRIES_PER_BASE);
        long known = minMillis.get();
        return wanted <= known ? known : minMillis.accumulateAndGet(wanted, Math::max);
    }

    @Override
    public TimeDuration minRpcTimeout() {
        return TimeDuration.valueOf(minMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public TimeDuration maxRpcTimeout() {
        return TimeDuration.valueOf(minMillis() + JITTER_MILLIS, TimeUnit.MILLISECONDS);
    }

    @Override
    public int minRpcTimeoutMs() {
        return (int) minMillis(); // called for each request to a follower
    }

    @Override
    public TimeDuration rpcSleepTime() {
        return configured.rpcSleepTime();
    }

    @Override
    public TimeDuration rpcSlownessTimeout() {
        return configured.rpcSlownessTimeout();
    }
}
