package io.concordcache.hibernate.check;

import io.concordcache.hibernate.database.Baseline;
import io.concordcache.hibernate.database.FingerprintReader;
import io.concordcache.raft.jdbc.DriverConnections;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Notices a new primary, because a failover or restart breaks connections. Asks each physical connection once. Thread-safe. */
final class PrimaryTracker {
    private static final Logger LOG = LoggerFactory.getLogger(PrimaryTracker.class);
    private static final int MAX_PRIMARIES = 1_000;

    /** Where a connection leads. */
    enum Origin {
        /** It has another URL than the session factory's. */
        FOREIGN,
        PRIMARY,
        /** To a replica, or to a server that has not told. */
        OTHER
    }

    private final Runnable onNewPrimary;
    private final Map<Connection, Origin> origins = DriverConnections.newMap();

    /** All that have been seen, because a cluster with several primaries would otherwise clear the cache all the time. Guarded by this. */
    private final Set<String> primaries = new HashSet<>();

    private boolean hasBaseline;

    PrimaryTracker(Runnable onNewPrimary) {
        this.onNewPrimary = onNewPrimary;
    }

    /** @param primary as in a fingerprint. The first call passes that of the baseline */
    synchronized void onPrimary(@Nullable String primary) {
        if (primaries.size() >= MAX_PRIMARIES) {
            primaries.clear();
        }
        if (primary != null && primaries.add(primary) && hasBaseline) {
            onNewPrimary.run();
        }
        hasBaseline = true;
    }

    synchronized Set<String> all() {
        return Set.copyOf(primaries);
    }

    /** Returns false if the database has had only other primaries. */
    synchronized boolean mayInclude(String primary) {
        return primaries.isEmpty() || primaries.contains(primary);
    }

    /** Must precede the first statement of a borrowed connection. Never throws, and leaves the connection's transaction as it is. */
    Origin originOf(Connection connection, Baseline baseline) {
        Origin known = knownOriginOf(connection);
        return known != null ? known : findOrigin(connection, baseline);
    }

    /** Most pools unwrap directly to the driver's connection, and proving that nothing lies below it costs more than finding it here. */
    private @Nullable Origin knownOriginOf(Connection connection) {
        try {
            return connection.unwrap(Connection.class) instanceof Connection inner ? origins.get(inner) : null;
        } catch (SQLException | RuntimeException | AbstractMethodError _) {
            return null;
        }
    }

    private Origin findOrigin(Connection connection, Baseline baseline) {
        Connection driver = DriverConnections.of(connection);
        Origin origin = origins.get(driver);
        if (origin != null) {
            return origin;
        }
        try {
            FingerprintReader reader = baseline.reader();
            if (!baseline.url().equals(connection.getMetaData().getURL())) {
                origin = Origin.FOREIGN;
            } else if (reader == null) {
                origin = Origin.OTHER;
            } else if (!reader.canAskBeforeUse(driver)) {
                return Origin.OTHER; // it is asked when it is borrowed again
            } else {
                String primary = reader.primaryBeforeUse(driver);
                onPrimary(baseline.fingerprint().primary());
                onPrimary(primary);
                origin = primary == null ? Origin.OTHER : Origin.PRIMARY;
            }
        } catch (SQLException | RuntimeException e) {
            LOG.debug("Cannot ask a connection for the start of its server", e);
            origin = Origin.OTHER;
        }
        origins.put(driver, origin);
        return origin;
    }
}
