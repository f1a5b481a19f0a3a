package io.concordcache.jcache;

import io.concordcache.raft.jdbc.ProbePoint;
import io.concordcache.raft.jdbc.ReplicaDetector;
import io.concordcache.raft.jdbc.ServerRole;
import io.concordcache.raft.log.DaemonThreads;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether an application has a read replica, where Concord cannot see which connection a method uses. While it is asked, it borrows a
 * connection from each data source once a minute, on a thread without a transaction. Loaded only with JDBC. Thread-safe.
 */
final class ReplicaFinder {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaFinder.class);
    private static final long INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Short, because the caller may hold the last connection of a pool. */
    private static final long FIRST_ANSWER_SECONDS = 2;

    private final ReplicaDetector detector = new ReplicaDetector();
    private final CompletableFuture<@Nullable Void> firstAnswer = new CompletableFuture<>();
    private volatile ServerRole found = ServerRole.UNKNOWN;

    // Guarded by this.
    private boolean isAsking;
    private long dueNanos = System.nanoTime();

    /** Returns false if all data sources lead to primaries, and Hibernate has met no replica. Waits only for the first answer. */
    boolean mayHaveReplica(List<?> dataSources) {
        if (found == ServerRole.REPLICA || ReplicaDetector.hasSharedReplica()) {
            return true;
        }
        if (dataSources.isEmpty()) {
            return false;
        }
        if (takeTurn()) {
            var _ = firstAnswer.completeOnTimeout(null, FIRST_ANSWER_SECONDS, TimeUnit.SECONDS);
            DaemonThreads.newThread("concord-replica-finder", () -> ask(dataSources))
                    .start();
        }
        firstAnswer.join();
        return found != ServerRole.PRIMARY;
    }

    private synchronized boolean takeTurn() {
        if (isAsking || System.nanoTime() - dueNanos < 0) {
            return false;
        }
        isAsking = true;
        return true;
    }

    private void ask(List<?> dataSources) {
        try {
            List<ServerRole> roles = rolesOf(dataSources);
            if (dataSources.size() > 1 && !firstAnswer.isDone()) {
                roles = rolesOf(dataSources); // a read-only source is recognized only after a writable one
            }
            found = roles.contains(ServerRole.REPLICA)
                    ? ServerRole.REPLICA
                    : roles.contains(ServerRole.UNKNOWN) ? ServerRole.UNKNOWN : ServerRole.PRIMARY;
            if (found == ServerRole.REPLICA) {
                LOG.info("A data source leads to a read replica, so concord.replica-lag applies to all cached methods");
            }
        } finally {
            synchronized (this) {
                isAsking = false;
                dueNanos = System.nanoTime() + INTERVAL_NANOS;
            }
            firstAnswer.complete(null);
        }
    }

    private List<ServerRole> rolesOf(List<?> dataSources) {
        return dataSources.stream().map(each -> roleOf((DataSource) each)).toList();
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
}
