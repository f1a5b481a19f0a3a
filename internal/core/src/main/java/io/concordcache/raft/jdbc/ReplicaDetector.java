package io.concordcache.raft.jdbc;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.lang.ref.WeakReference;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects connections to read replicas, among the connections of one logical database. Thread-safe.
 *
 * <p>No method throws or affects the connection's transaction or results. MySQL, MariaDB and PostgreSQL before 14 are asked once a minute on each
 * physical connection, if the {@link ProbePoint} allows it; other databases get no statement.
 */
public final class ReplicaDetector {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaDetector.class);

    /** Weak, because probes refer to the classes of their drivers. Guarded by the class. */
    private static WeakReference<Cache<Connection, ServerProbe>> sharedProbes = new WeakReference<>(newProbes());

    private static volatile boolean hasSharedReplica;

    private final LongSupplier nanoClock;
    private final boolean isShared;
    private final Cache<Connection, ServerProbe> probes;

    /** When each primary last had a writable connection. */
    private final Map<String, Long> primaries = new ConcurrentHashMap<>();

    private volatile long lastWritableNanos;

    private record Observation(ServerProbe.Server server, boolean isReadOnly) {}

    public ReplicaDetector() {
        this(System::nanoTime);
    }

    ReplicaDetector(LongSupplier nanoClock) {
        this(nanoClock, newProbes(), false);
    }

    private ReplicaDetector(LongSupplier nanoClock, Cache<Connection, ServerProbe> probes, boolean isShared) {
        this.isShared = isShared;
        this.nanoClock = nanoClock;
        this.probes = probes;
    }

    /** Returns a detector that shares each connection's answers with all such detectors, because one adapter can often ask when another cannot. */
    public static synchronized ReplicaDetector withSharedAnswers() {
        Cache<Connection, ServerProbe> probes = sharedProbes.get();
        if (probes == null) {
            probes = newProbes();
            sharedProbes = new WeakReference<>(probes);
        }
        return new ReplicaDetector(System::nanoTime, probes, true);
    }

    /** Returns whether the {@link #role} of any detector {@link #withSharedAnswers} has been that of a replica. */
    public static boolean hasSharedReplica() {
        return hasSharedReplica;
    }

    private static Cache<Connection, ServerProbe> newProbes() {
        return Caffeine.newBuilder().weakKeys().executor(Runnable::run).build();
    }

    /** Returns the role that the server reports. Also suits connections to unrelated databases, such as one for each tenant. */
    public ServerRole reportedRole(Connection connection, ProbePoint point) {
        return observe(connection, point).server.role();
    }

    /**
     * Like {@link #reportedRole}, but a read-only connection also leads to a replica if writable connections go to other servers. That rule needs
     * a writable connection to compare with, so pass one at startup.
     */
    public ServerRole role(Connection connection, ProbePoint point) {
        return classify(observe(connection, point));
    }

    /**
     * Like {@link #role}, for a transaction that the application has declared read-only. Spring does not set the flag on the connections of a
     * dedicated read-only data source.
     */
    public ServerRole roleWhenReadOnly(Connection connection, ProbePoint point) {
        return classify(new Observation(observe(connection, point).server, true));
    }

    /** Returns whether the {@link #role} of a connection that the caller has just borrowed is known to be that of a replica. */
    public boolean isReplica(Connection connection) {
        return role(connection, ProbePoint.AFTER_BEGIN) == ServerRole.REPLICA;
    }

    private ServerRole classify(Observation observation) {
        String id = observation.server.id();
        ServerRole role = id != null && !observation.server.reportsReplica() && isBesidePrimary(id, observation)
                ? ServerRole.REPLICA
                : observation.server.role();
        if (isShared && role == ServerRole.REPLICA) {
            hasSharedReplica = true;
        }
        return role;
    }

    private boolean isBesidePrimary(String id, Observation observation) {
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

    private Observation observe(Connection connection, ProbePoint point) {
        try {
            Connection driver = DriverConnections.of(connection);
            ServerProbe probe = probes.getIfPresent(driver);
            if (probe == null) {
                probe = new ServerProbe(driver);
                probes.put(driver, probe);
            }
            return new Observation(probe.server(driver, point, nanoClock.getAsLong()), probe.isReadOnly(driver, point));
        } catch (SQLException | ReflectiveOperationException | RuntimeException e) {
            LOG.debug("A connection could not be inspected", e);
            return new Observation(ServerProbe.Server.UNKNOWN, false);
        }
    }
}
