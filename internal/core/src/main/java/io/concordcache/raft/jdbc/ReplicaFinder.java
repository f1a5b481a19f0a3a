package io.concordcache.raft.jdbc;

import io.concordcache.raft.jdbc.ReplicaLagMeter.Scope;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds an application's read replicas and has their lag monitored, where Concord cannot see which connection a method uses. While it is asked, it
 * borrows a connection from each data source once a minute, or sooner if one has never answered, on a thread without a transaction. It asks the longest
 * list of data sources that it was given, which must include the others. Loaded only with JDBC. Thread-safe.
 */
public final class ReplicaFinder implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaFinder.class);
    private static final long INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Short, because the caller may hold the last connection of a pool. */
    private static final long FIRST_ANSWER_SECONDS = 2;

    private final ReplicaDetector detector = new ReplicaDetector();
    private final CompletableFuture<@Nullable Void> firstAnswer = new CompletableFuture<>();
    private volatile ServerRole found = ServerRole.UNKNOWN;

    // Guarded by this.
    private List<?> sources = List.of();
    private final MonitoredReplicas monitored;

    /** What each data source has reported, if it has answered: UNKNOWN if it cannot be inspected, and REPLICA for good. */
    private final IdentityHashMap<DataSource, ServerRole> reported = new IdentityHashMap<>();

    /** Whether a measurement may be missing because a data source has never answered. */
    private boolean lacksAnswer;

    private boolean isAsking;
    private boolean isClosed;
    private boolean hasAnnounced;
    private boolean hasWarned;
    private long dueNanos = System.nanoTime();
    private long retryNanos = ReplicaLagMeter.RETRY_NANOS;

    /**
     * @param role also counts a read-only connection to a server without writes as a replica's
     * @param isMeasurable whether the kind of database tells its log position
     * @param outage why the server cannot be reached now, if that is so
     */
    private record Answer(
            DataSource source,
            ServerRole role,
            ServerRole reported,
            boolean isMeasurable,
            @Nullable SQLException outage) {
        boolean isMissing() {
            return outage != null;
        }
    }

    public ReplicaFinder(Duration lag) {
        monitored = new MonitoredReplicas(lag);
    }

    /** Asks on the calling thread if that is due, and so may wait as long as the data sources do. */
    public void askNow(List<?> dataSources) {
        if (takeTurn(dataSources) instanceof List<?> due) {
            ask(due);
        }
    }

    /** Returns false if all data sources lead to primaries, and Hibernate has met no replica. Waits only for the first answer. */
    public boolean mayHaveReplica(List<?> dataSources) {
        if (dataSources.isEmpty()) {
            return ReplicaDetector.hasSharedReplica();
        }
        askIfDue(dataSources);
        firstAnswer.join();
        if (found == ServerRole.REPLICA) {
            announceReplica();
        }
        return found != ServerRole.PRIMARY || ReplicaDetector.hasSharedReplica();
    }

    private synchronized void announceReplica() {
        if (!hasAnnounced) {
            hasAnnounced = true;
            LOG.info("A data source leads to a read replica, so concord.replica-lag applies to all cached methods whose"
                    + " connection Concord cannot see");
        }
    }

    /**
     * Returns whether the server of one of these data sources has said that it is a replica, or has never answered. Suits unrelated databases. Does not wait.
     *
     * @param countsUnknown the answer for a data source that cannot be inspected
     */
    public synchronized boolean mayReportReplica(List<DataSource> dataSources, boolean countsUnknown) {
        askIfDue(dataSources);
        if (reported.containsValue(ServerRole.REPLICA)) {
            announceReplica();
        }
        return dataSources.stream()
                .map(source -> reported.getOrDefault(source, ServerRole.REPLICA))
                .anyMatch(role -> role == ServerRole.REPLICA || (role == ServerRole.UNKNOWN && countsUnknown));
    }

    /**
     * Returns whether a replica that can be measured, or one that may still be found, is not known to have been within the lag since that time. Does
     * not wait.
     *
     * @param beganNanos by {@link System#nanoTime}
     */
    public synchronized boolean mayBeBeyondLag(List<?> dataSources, long beganNanos) {
        askIfDue(dataSources);
        return !monitored.areWithinLagSince(beganNanos) || lacksAnswer;
    }

    private void askIfDue(List<?> dataSources) {
        if (takeTurn(dataSources) instanceof List<?> due) {
            var _ = firstAnswer.completeOnTimeout(null, FIRST_ANSWER_SECONDS, TimeUnit.SECONDS);
            PrimarySampler.startThread(() -> ask(due));
        }
    }

    /** Returns the data sources to ask now, if any. */
    private synchronized @Nullable List<?> takeTurn(List<?> dataSources) {
        if (dataSources.size() > sources.size()) {
            sources = dataSources;
            lacksAnswer = sources.size() > 1;
            dueNanos = System.nanoTime();
        }
        if (sources.isEmpty() || isAsking || isClosed || System.nanoTime() - dueNanos < 0) {
            return null;
        }
        isAsking = true;
        dueNanos = System.nanoTime() + INTERVAL_NANOS;
        return sources;
    }

    private void ask(List<?> dataSources) {
        try {
            List<Answer> answers = dataSources.stream()
                    .map(each -> answerOf((DataSource) each))
                    .toList();
            if (answers.size() > 1 && answers.stream().anyMatch(this::isFirst)) {
                answers = answers.stream().map(this::repeat).toList();
            }
            record(answers);
        } finally {
            synchronized (this) {
                isAsking = false;
            }
            firstAnswer.complete(null);
        }
    }

    /** A read-only data source is recognized only after a writable one. */
    private Answer repeat(Answer first) {
        Answer second = first.reported == ServerRole.PRIMARY ? answerOf(first.source) : first;
        return second.reported == ServerRole.UNKNOWN ? first : second;
    }

    private synchronized boolean isFirst(Answer answer) {
        return !answer.isMissing() && !reported.containsKey(answer.source);
    }

    private synchronized void record(List<Answer> answers) {
        if (isClosed) {
            return;
        }
        for (Answer answer : answers) {
            if (!answer.isMissing()) {
                reported.merge(
                        answer.source,
                        answer.reported,
                        (old, now) -> old == ServerRole.REPLICA || now == ServerRole.UNKNOWN ? old : now);
            }
        }
        recordFound(answers.stream().map(Answer::role).toList());
        monitored.add(measurable(answers, ServerRole.PRIMARY), measurable(answers, ServerRole.REPLICA));
        if (answers.size() == sources.size()) {
            recordMissing(answers.stream()
                    .filter(answer -> !reported.containsKey(answer.source))
                    .toList());
        }
    }

    private void recordFound(List<ServerRole> roles) {
        if (found != ServerRole.REPLICA) {
            found = roles.contains(ServerRole.REPLICA)
                    ? ServerRole.REPLICA
                    : roles.contains(ServerRole.UNKNOWN) ? ServerRole.UNKNOWN : ServerRole.PRIMARY;
        }
    }

    /** A measurement needs two data sources: a replica's and its primary's. */
    private synchronized void recordMissing(List<Answer> missing) {
        lacksAnswer = !missing.isEmpty() && missing.size() + monitored.dataSourceCount() > 1;
        if (!missing.isEmpty()) {
            dueNanos = System.nanoTime() + retryNanos;
            retryNanos = Math.min(2 * retryNanos, INTERVAL_NANOS);
        }
        if (lacksAnswer && !hasWarned) {
            hasWarned = true;
            LOG.warn(
                    "A data source has not answered yet ({}), so Concord cannot tell whether a read replica is far behind. Until it"
                            + " answers, methods whose connection Concord cannot see cache nothing. If you have no replica,"
                            + " set concord.replica-lag=0s (see docs/replicas.md)",
                    String.valueOf(missing.getFirst().outage));
        }
    }

    private static List<DataSource> measurable(List<Answer> answers, ServerRole role) {
        return answers.stream()
                .filter(answer -> answer.isMeasurable && answer.role == role)
                .map(Answer::source)
                .toList();
    }

    private Answer answerOf(DataSource source) {
        try (Connection connection = source.getConnection()) {
            boolean isMeasurable = ReplicaLagMeter.canMeasure(connection, Scope.ANY_DATABASE); // fetches a lazy one
            return new Answer(
                    source,
                    detector.role(connection, ProbePoint.AFTER_BEGIN),
                    detector.reportedRole(connection, ProbePoint.AFTER_BEGIN),
                    isMeasurable,
                    null);
        } catch (SQLException e) {
            LOG.debug("A data source cannot be inspected now", e);
            return new Answer(source, ServerRole.UNKNOWN, ServerRole.UNKNOWN, false, isOutage(e) ? e : null);
        } catch (RuntimeException e) {
            LOG.debug("A data source is inactive, or needs a caller's context", e);
            return new Answer(source, ServerRole.PRIMARY, ServerRole.UNKNOWN, false, null);
        }
    }

    /** Any other refusal may last, as when a pool requires a tenant or a transaction. */
    private static boolean isOutage(SQLException failure) {
        return CommitFailures.causes(failure)
                .anyMatch(cause -> cause instanceof IOException
                        || (cause instanceof SQLException sql && StatementFailures.isTransient(sql)));
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        firstAnswer.complete(null);
        monitored.close();
    }
}
