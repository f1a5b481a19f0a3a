package io.concordcache.raft.jdbc;

import io.concordcache.raft.jdbc.ReplicaLagMeter.Scope;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds an application's read replicas and has their lag monitored, where Concord cannot see which connection a method uses. While it is asked, it borrows a
 * connection from each data source once a minute, on a thread without a transaction. Loaded only with JDBC. Thread-safe.
 */
public final class ReplicaFinder implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaFinder.class);
    private static final long INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Short, because the caller may hold the last connection of a pool. */
    private static final long FIRST_ANSWER_SECONDS = 2;

    private final Duration lag;
    private final List<ReplicaLagMeter> primaries = new CopyOnWriteArrayList<>();
    private final List<ReplicaMonitor> replicas = new CopyOnWriteArrayList<>();
    private final ReplicaDetector detector = new ReplicaDetector();
    private final CompletableFuture<@Nullable Void> firstAnswer = new CompletableFuture<>();
    private volatile ServerRole found = ServerRole.UNKNOWN;

    // Guarded by this.
    private final Set<DataSource> knownPrimaries = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Set<DataSource> knownReplicas = Collections.newSetFromMap(new IdentityHashMap<>());
    private boolean isAsking;
    private boolean isClosed;
    private long dueNanos = System.nanoTime();

    /** @param isMeasurable whether the kind of database tells its log position */
    private record Answer(DataSource source, ServerRole role, boolean isMeasurable) {}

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
     * Returns whether a monitored replica is not known to have been within the lag since that time. Does not wait.
     *
     * @param beganNanos by {@link System#nanoTime}
     */
    public boolean mayBeBeyondLag(List<?> dataSources, long beganNanos) {
        askIfDue(dataSources);
        boolean isWithinLag = true;
        for (ReplicaMonitor replica : replicas) {
            isWithinLag &= replica.isWithinLagSince(beganNanos); // keeps each monitor running
        }
        return !isWithinLag;
    }

    private void askIfDue(List<?> dataSources) {
        if (!dataSources.isEmpty() && takeTurn()) {
            var _ = firstAnswer.completeOnTimeout(null, FIRST_ANSWER_SECONDS, TimeUnit.SECONDS);
            PrimarySampler.startThread(() -> ask(dataSources));
        }
    }

    private synchronized boolean takeTurn() {
        if (isAsking || isClosed || System.nanoTime() - dueNanos < 0) {
            return false;
        }
        isAsking = true;
        return true;
    }

    private void ask(List<?> dataSources) {
        try {
            List<Answer> answers = answersOf(dataSources);
            if (dataSources.size() > 1 && !firstAnswer.isDone()) {
                answers = answersOf(dataSources); // a read-only source is recognized only after a writable one
            }
            monitor(answers);
            recordRoles(answers.stream().map(Answer::role).toList());
        } finally {
            synchronized (this) {
                isAsking = false;
                dueNanos = System.nanoTime() + INTERVAL_NANOS;
            }
            firstAnswer.complete(null);
        }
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

    private synchronized void monitor(List<Answer> answers) {
        if (isClosed) {
            return;
        }
        for (DataSource source : measurable(answers, ServerRole.PRIMARY)) {
            if (knownPrimaries.add(source)) {
                primaries.add(new ReplicaLagMeter(lag, Scope.ANY_DATABASE, PrimaryConnections.of(source)));
            }
        }
        for (DataSource source : measurable(answers, ServerRole.REPLICA)) {
            if (knownReplicas.add(source)) {
                replicas.add(new ReplicaMonitor(source, primaries));
            }
        }
        replicas.forEach(ReplicaMonitor::demand);
    }

    private static List<DataSource> measurable(List<Answer> answers, ServerRole role) {
        return answers.stream()
                .filter(answer -> answer.isMeasurable && answer.role == role)
                .map(Answer::source)
                .toList();
    }

    private List<Answer> answersOf(List<?> dataSources) {
        return dataSources.stream().map(each -> answerOf((DataSource) each)).toList();
    }

    private Answer answerOf(DataSource source) {
        try (Connection connection = source.getConnection()) {
            return new Answer(
                    source,
                    detector.role(connection, ProbePoint.AFTER_BEGIN),
                    ReplicaLagMeter.canMeasure(connection, Scope.ANY_DATABASE));
        } catch (SQLException e) {
            LOG.debug("A data source cannot be inspected now", e);
            return new Answer(source, ServerRole.UNKNOWN, false);
        } catch (RuntimeException e) {
            LOG.debug("A data source is inactive, or needs a caller's context", e);
            return new Answer(source, ServerRole.PRIMARY, false);
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        replicas.forEach(ReplicaMonitor::close);
        primaries.forEach(ReplicaLagMeter::close);
    }
}
