package io.concordcache.raft.jdbc;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Detects connections to read replicas, among the connections of one logical database. Thread-safe.
 *
 * <p>No method throws or affects the connection's transaction. MySQL, MariaDB and PostgreSQL before 14 get one statement a minute on each physical
 * connection; other databases get none.
 */
public final class ReplicaDetector {
    private static final System.Logger LOG = System.getLogger(ReplicaDetector.class.getName());

    private final LongSupplier nanoClock;
    private final Cache<Connection, ServerProbe> probes =
            Caffeine.newBuilder().weakKeys().executor(Runnable::run).build();

    /** When each primary last had a writable connection. */
    private final Map<String, Long> primaries = new ConcurrentHashMap<>();

    private volatile long lastWritableNanos;

    private record Observation(ServerProbe.Server server, boolean isReadOnly) {}

    public ReplicaDetector() {
        this(System::nanoTime);
    }

    ReplicaDetector(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /** Returns whether the server reports that it is a replica. Also suits connections to unrelated databases, such as one for each tenant. */
    public boolean reportsReplica(Connection connection) {
        return observe(connection).server.reportsReplica();
    }

    /**
     * Returns whether the server reports that it is a replica, or the connection is read-only and writable connections go to other servers. The
     * second rule needs a writable connection to compare with, so pass one at startup.
     */
    public boolean isReplica(Connection connection) {
        return classify(observe(connection));
    }

    /**
     * Like {@link #isReplica}, for a transaction that the application has declared read-only. Spring does not set the flag on the connections of a
     * dedicated read-only data source.
     */
    public boolean isReplicaWhenReadOnly(Connection connection) {
        return classify(new Observation(observe(connection).server, true));
    }

    private boolean classify(Observation observation) {
        String id = observation.server.id();
        if (id == null || observation.server.reportsReplica()) {
            return observation.server.reportsReplica();
        }
        if (!observation.isReadOnly) {
            long now = nanoClock.getAsLong();
            lastWritableNanos = now;
            primaries.put(id, now);
            return false;
        }
        if (primaries.isEmpty()) {
            return false;
        }
        // After a failover, the former primary may return as a replica. An idle primary stays the primary.
        long newest = lastWritableNanos;
        Long writable = primaries.get(id);
        return writable == null || (primaries.size() > 1 && newest - writable > ServerProbe.VALIDITY_NANOS);
    }

    private Observation observe(Connection connection) {
        try {
            Connection driver = DriverConnections.of(connection);
            ServerProbe probe = probes.getIfPresent(driver);
            if (probe == null) {
                probe = new ServerProbe(driver);
                probes.put(driver, probe);
            }
            return new Observation(probe.server(driver, nanoClock.getAsLong()), probe.isReadOnly(driver));
        } catch (SQLException | ReflectiveOperationException | RuntimeException e) {
            LOG.log(System.Logger.Level.DEBUG, "A connection could not be inspected", e);
            return new Observation(new ServerProbe.Server(null, false), false);
        }
    }
}
