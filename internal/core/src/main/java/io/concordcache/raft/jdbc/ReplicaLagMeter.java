package io.concordcache.raft.jdbc;

import io.concordcache.raft.jdbc.PrimarySampler.History;
import io.concordcache.raft.jdbc.PrimarySampler.Sample;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that the replicas of one primary are within {@code replica-lag}. A replica that has applied a position which the primary had at some time is
 * within the lag until that much later, whatever it does meanwhile. Does nothing until it is given a replica. Thread-safe.
 */
public final class ReplicaLagMeter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaLagMeter.class);
    private static final int SAMPLES_PER_LAG = 8;
    private static final long MIN_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** PostgreSQL shows an asynchronous commit up to 600 ms before it is in the flushed log. */
    private static final long FLUSH_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Which rows the connections of a data source show. */
    public enum Scope {
        ONE_DATABASE,

        /** They may belong to unrelated servers, which the positions of MariaDB do not reveal. */
        ANY_DATABASE
    }

    /**
     * The result of a check.
     *
     * @param allowsCaching false if the replica may be too far behind; true also if the database gives no evidence
     * @param untilNanos when another check is due, by {@link System#nanoTime}
     */
    public record Verdict(boolean allowsCaching, long untilNanos) {}

    private final Duration lag;
    private final Scope scope;
    private final long validityNanos;
    private final long intervalNanos;
    private final PrimarySampler sampler;
    private final Map<Connection, Verdict> verdicts = DriverConnections.newMap();
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    /** Until then, a replica that is within the lag may have just caught up. */
    private volatile long suspectUntilNanos = System.nanoTime();

    public ReplicaLagMeter(Duration lag, Scope scope, PrimaryConnections primary) {
        this.lag = lag;
        this.scope = scope;
        validityNanos = lag.toNanos() - Math.min(FLUSH_NANOS, lag.toNanos() / SAMPLES_PER_LAG);
        intervalNanos = Math.max(MIN_INTERVAL_NANOS, lag.toNanos() / SAMPLES_PER_LAG);
        sampler = new PrimarySampler(primary, validityNanos, intervalNanos);
    }

    /** Returns whether the calling thread is a meter's own, whose connections are no reads of the application. */
    public static boolean isSampling() {
        return PrimarySampler.THREAD_NAME.equals(Thread.currentThread().getName());
    }

    /**
     * Judges a connection to a replica, with a select if its last verdict has expired. Never throws. A refusal must be kept for the rest of the
     * transaction. Call it before the first read if possible, because a replica may catch up between a read and its check.
     */
    public Verdict check(Connection connection, ProbePoint point) {
        Connection driver = DriverConnections.of(connection);
        long now = System.nanoTime();
        Verdict last = verdicts.get(driver);
        if (last != null && last.untilNanos - now > 0) {
            return last;
        }
        Verdict verdict;
        try {
            LogPositionReader reader = LogPositionReader.of(driver);
            if (reader == null || !identifiesPrimary(reader, scope)) {
                verdict = withoutEvidence(now);
            } else if (reader.canAsk(driver, point)) {
                verdict = measure(reader, driver);
            } else {
                return new Verdict(now - suspectUntilNanos >= 0, now);
            }
        } catch (SQLException | RuntimeException e) {
            verdict = afterFailure(e);
        }
        verdicts.put(driver, verdict);
        if (!verdict.allowsCaching) {
            suspectUntilNanos = now + lag.toNanos();
            return verdict;
        }
        return now - suspectUntilNanos >= 0 ? verdict : new Verdict(false, now);
    }

    /** Returns false if the kind of database gives no evidence. Sends nothing. */
    static boolean canMeasure(Connection connection, Scope scope) throws SQLException {
        LogPositionReader reader = LogPositionReader.of(DriverConnections.of(connection));
        return reader != null && identifiesPrimary(reader, scope);
    }

    private static boolean identifiesPrimary(LogPositionReader reader, Scope scope) {
        return reader != LogPositionReader.MARIADB || scope == Scope.ONE_DATABASE;
    }

    /** Judges a connection that the caller has borrowed for this purpose. */
    Verdict measureNow(Connection connection) throws SQLException {
        Connection driver = DriverConnections.of(connection);
        LogPositionReader reader = LogPositionReader.of(driver);
        try (var _ = DriverConnections.setNetworkTimeout(driver)) {
            return reader == null ? withoutEvidence(System.nanoTime()) : measure(reader, driver);
        } catch (SQLException e) {
            if (driver.isClosed()) {
                throw e;
            }
            return afterFailure(e);
        }
    }

    /** A replica under stress may well be behind, whereas a server such as Aurora never tells its position. */
    private Verdict afterFailure(Exception failure) {
        LOG.debug("A replica has not told its log position", failure);
        long now = System.nanoTime();
        return failure instanceof SQLException sql && StatementFailures.isTransient(sql)
                ? refusal(now)
                : withoutEvidence(now);
    }

    private Verdict refusal(long now) {
        return new Verdict(false, now + Math.min(RETRY_NANOS, intervalNanos));
    }

    static Verdict withoutEvidence(long now) {
        return new Verdict(true, now + ServerProbe.VALIDITY_NANOS);
    }

    private Verdict measure(LogPositionReader reader, Connection driver) throws SQLException {
        LogPosition applied = reader.ofReplica(driver);
        if (applied != null && sampler.demand()) {
            applied = reader.ofReplica(driver);
        }
        long now = System.nanoTime();
        return applied == null ? withoutEvidence(now) : judge(applied, sampler.history(), now);
    }

    private Verdict judge(LogPosition applied, History history, long now) {
        List<Sample> samples = history.samples();
        Verdict refusal = refusal(now);
        Verdict assumption = new Verdict(true, now + intervalNanos);
        if (samples.isEmpty()) {
            return history.hasFailed() ? assumption : refusal;
        }
        if (!applied.isComparableTo(samples.getFirst().position())) {
            return assumption;
        }
        for (Sample sample : samples) {
            if (applied.includes(sample.position())) {
                if (now - sample.nanos() < validityNanos) {
                    return new Verdict(true, sample.nanos() + validityNanos);
                }
                return history.hasFailed() && sample.equals(samples.getFirst()) ? assumption : refusal;
            }
        }
        if (now - samples.getLast().nanos() >= validityNanos && hasWarned.compareAndSet(false, true)) {
            LOG.warn(
                    "A read replica is further behind than replica-lag ({} ms), or has not followed a failover yet."
                            + " What is read from it is not cached until it has caught up (see docs/replicas.md)",
                    lag.toMillis());
        }
        return refusal;
    }

    @Override
    public void close() {
        sampler.close();
    }
}
