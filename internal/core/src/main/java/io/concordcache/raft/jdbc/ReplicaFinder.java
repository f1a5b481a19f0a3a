package io.concordcache.raft.jdbc;

import io.concordcache.raft.jdbc.ReplicaLagMeter.Scope;
import io.concordcache.raft.jdbc.ReplicaLagMeter.Verdict;
import io.concordcache.raft.log.DaemonThreads;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds an application's read replicas and measures their lag, where Concord cannot see which connection a method uses. While it is asked, it borrows a
 * connection from each data source once a minute, or when a measurement expires, on a thread without a transaction. Loaded only with JDBC. Thread-safe.
 */
public final class ReplicaFinder implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaFinder.class);
    private static final long INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Short, because the caller may hold the last connection of a pool. */
    private static final long FIRST_ANSWER_SECONDS = 2;

    /** @param sinceNanos when the first verdict after the last refusal was given */
    private record Measurement(Verdict verdict, long sinceNanos) {}

    private final Duration lag;
    private final ReplicaDetector detector = new ReplicaDetector();
    private final CompletableFuture<@Nullable Void> firstAnswer = new CompletableFuture<>();
    private volatile ServerRole found = ServerRole.UNKNOWN;

    /** An unreachable data source keeps its role, because a replica that returns is often far behind. Used by one thread at a time. */
    private final Map<DataSource, ServerRole> knownRoles = new IdentityHashMap<>();

    /** Null if no replica can be measured. */
    private volatile @Nullable Measurement measurement = new Measurement(new Verdict(false, 0), 0);

    // Guarded by this.
    private final Map<DataSource, ReplicaLagMeter> metersByPrimary = new IdentityHashMap<>();
    private boolean isAsking;
    private boolean isClosed;
    private long dueNanos = System.nanoTime();

    public ReplicaFinder(Duration lag) {
        this.lag = lag;
    }

    /** Returns false if all data sources lead to primaries, and Hibernate has met no replica. Waits only for the first answer. */
    public boolean mayHaveReplica(List<?> dataSources) {
        if (dataSources.isEmpty()) {
            return ReplicaDetector.hasSharedReplica();
        }
        askIfDue(dataSources);
        firstAnswer.join();
        return found != ServerRole.PRIMARY || ReplicaDetector.hasSharedReplica();
    }

    /**
     * Returns whether a replica that can be measured is not known to have been within the lag since that time. Does not wait for a measurement.
     *
     * @param beganNanos by {@link System#nanoTime}
     */
    public boolean mayBeBeyondLag(List<?> dataSources, long beganNanos) {
        if (dataSources.isEmpty()) {
            return false;
        }
        askIfDue(dataSources);
        return measurement instanceof Measurement(Verdict verdict, long since)
                && !(verdict.allowsCaching()
                        && beganNanos - since >= 0
                        && verdict.untilNanos() - System.nanoTime() > 0);
    }

    private void askIfDue(List<?> dataSources) {
        if (takeTurn()) {
            var _ = firstAnswer.completeOnTimeout(null, FIRST_ANSWER_SECONDS, TimeUnit.SECONDS);
            List<DataSource> sources =
                    dataSources.stream().map(DataSource.class::cast).toList();
            DaemonThreads.newThread("concord-replica-finder", () -> ask(sources))
                    .start();
        }
    }

    private synchronized boolean takeTurn() {
        if (isAsking || isClosed || System.nanoTime() - dueNanos < 0) {
            return false;
        }
        isAsking = true;
        return true;
    }

    private void ask(List<DataSource> sources) {
        long validNanos = INTERVAL_NANOS;
        try {
            List<ServerRole> roles = rolesOf(sources);
            if (sources.size() > 1 && !firstAnswer.isDone()) {
                roles = rolesOf(sources); // a read-only source is recognized only after a writable one
            }
            recordRoles(roles);
            Verdict verdict =
                    measure(select(sources, roles, ServerRole.REPLICA), select(sources, roles, ServerRole.PRIMARY));
            recordVerdict(verdict);
            if (verdict != null) {
                validNanos = Math.min(validNanos, verdict.untilNanos() - System.nanoTime());
            }
        } finally {
            synchronized (this) {
                isAsking = false;
                dueNanos = System.nanoTime() + validNanos;
            }
            firstAnswer.complete(null);
        }
    }

    private static List<DataSource> select(List<DataSource> sources, List<ServerRole> roles, ServerRole role) {
        return IntStream.range(0, sources.size())
                .filter(i -> roles.get(i) == role)
                .mapToObj(sources::get)
                .toList();
    }

    private void recordRoles(List<ServerRole> roles) {
        if (found == ServerRole.REPLICA) {
            return;
        }
        found = roles.contains(ServerRole.REPLICA)
                ? ServerRole.REPLICA
                : roles.contains(ServerRole.UNKNOWN) ? ServerRole.UNKNOWN : ServerRole.PRIMARY;
        if (found == ServerRole.REPLICA) {
            LOG.info("A data source leads to a read replica, so concord.replica-lag applies to all cached methods whose"
                    + " connection Concord cannot see");
        }
    }

    private void recordVerdict(@Nullable Verdict verdict) {
        long since = measurement instanceof Measurement last && last.verdict.allowsCaching()
                ? last.sinceNanos
                : System.nanoTime();
        measurement = verdict == null ? null : new Measurement(verdict, since);
    }

    /** Returns a refusal, or else the verdict that expires first. A meter accepts the replica of an unrelated primary. */
    private @Nullable Verdict measure(List<DataSource> replicas, List<DataSource> primaries) {
        List<Verdict> verdicts = new ArrayList<>();
        for (DataSource replica : replicas) {
            try (Connection connection = replica.getConnection()) {
                if (ReplicaLagMeter.canMeasure(connection, Scope.ANY_DATABASE)) {
                    primaries.forEach(each -> verdicts.add(meterOf(each).check(connection, ProbePoint.AFTER_BEGIN)));
                }
            } catch (SQLException | RuntimeException e) {
                LOG.debug("A replica cannot be measured now", e);
                verdicts.add(new Verdict(false, System.nanoTime() + ReplicaLagMeter.RETRY_NANOS));
            }
        }
        return verdicts.stream()
                .reduce((one, other) -> new Verdict(
                        one.allowsCaching() && other.allowsCaching(),
                        one.untilNanos() - other.untilNanos() < 0 ? one.untilNanos() : other.untilNanos()))
                .orElse(null);
    }

    private synchronized ReplicaLagMeter meterOf(DataSource primary) {
        ReplicaLagMeter meter = metersByPrimary.computeIfAbsent(
                primary, _ -> new ReplicaLagMeter(lag, Scope.ANY_DATABASE, PrimaryConnections.of(primary)));
        if (isClosed) {
            meter.close();
        }
        return meter;
    }

    private List<ServerRole> rolesOf(List<DataSource> sources) {
        return sources.stream()
                .map(source ->
                        knownRoles.merge(source, roleOf(source), (last, now) -> now == ServerRole.UNKNOWN ? last : now))
                .toList();
    }

    private ServerRole roleOf(DataSource source) {
        try (Connection connection = source.getConnection()) {
            return detector.role(connection, ProbePoint.AFTER_BEGIN);
        } catch (SQLException e) {
            LOG.debug("A data source cannot be inspected now", e);
            return ServerRole.UNKNOWN;
        } catch (RuntimeException e) {
            LOG.debug("A data source is inactive, or needs a caller's context", e);
            return ServerRole.PRIMARY;
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        metersByPrimary.values().forEach(ReplicaLagMeter::close);
    }
}
