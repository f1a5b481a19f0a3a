package io.concordcache.hibernate.check;

import io.concordcache.hibernate.database.Baseline;
import io.concordcache.hibernate.database.FingerprintReader;
import io.concordcache.raft.jdbc.DriverConnections;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Notices a change of the primary, because a failover or restart breaks connections. Asks each physical connection once. Thread-safe. */
final class PrimaryTracker {
    private static final Logger LOG = LoggerFactory.getLogger(PrimaryTracker.class);
    private static final int MAX_PRIMARIES = 1_000;

    /** More returns to known primaries without a quiet period are those of a cluster with several, which must not clear the cache all the time. */
    private static final int MAX_RETURNS = 4;

    /** Exceeds the usual lifetime of a pooled connection, after which a cluster's connections move. */
    private static final long QUIET_NANOS = TimeUnit.HOURS.toNanos(1);

    /** Where a connection leads. */
    enum Origin {
        /** It has another URL than the session factory's. */
        FOREIGN,
        PRIMARY,
        /** To a replica, or to a server that has not told. */
        OTHER
    }

    private final Runnable onChange;
    private final LongSupplier nanos;
    private final Map<Connection, Origin> origins = DriverConnections.newMap();

    /** All that have been seen. Guarded by this, like the next fields. */
    private final Set<String> primaries = new HashSet<>();

    private boolean hasBaseline;
    private @Nullable String current;
    private long changedAtNanos;
    private int returns;

    PrimaryTracker(Runnable onChange, LongSupplier nanos) {
        this.onChange = onChange;
        this.nanos = nanos;
        changedAtNanos = nanos.getAsLong();
    }

    /** Takes the primary of the baseline, which is no change. Only the first call counts. */
    synchronized void begin(@Nullable String primary) {
        if (!hasBaseline && primary != null) {
            primaries.add(primary);
            current = primary;
        }
        hasBaseline = true;
    }

    /** @param primary as in a fingerprint */
    synchronized void onPrimary(@Nullable String primary) {
        if (primary == null || primary.equals(current)) {
            return;
        }
        if (primaries.size() >= MAX_PRIMARIES) {
            primaries.clear();
        }
        long now = nanos.getAsLong();
        if (now - changedAtNanos >= QUIET_NANOS) {
            returns = 0;
        }
        changedAtNanos = now;
        current = primary;
        if (primaries.add(primary)) {
            onChange.run();
        } else if (returns < MAX_RETURNS) {
            returns++;
            onChange.run();
        }
    }

    synchronized Set<String> all() {
        return Set.copyOf(primaries);
    }

    /** Returns false if the database has had only other primaries. */
    synchronized boolean mayInclude(String primary) {
        return primaries.isEmpty() || primaries.contains(primary);
    }

    /** Must precede the first statement of a borrowed connection. Never throws, and leaves the connection's transaction as it is. */
    Origin originOf(Connection connection, Baseline baseline, SeparateCaches separate) {
        Origin known = knownOriginOf(connection);
        return known != null ? known : findOrigin(connection, baseline, separate);
    }

    /** Most pools unwrap directly to the driver's connection, and proving that nothing lies below it costs more than finding it here. */
    private @Nullable Origin knownOriginOf(Connection connection) {
        try {
            return connection.unwrap(Connection.class) instanceof Connection inner ? origins.get(inner) : null;
        } catch (SQLException | RuntimeException | AbstractMethodError _) {
            return null;
        }
    }

    private Origin findOrigin(Connection connection, Baseline baseline, SeparateCaches separate) {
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
                String primary = reader.primaryBeforeUse(driver, separate.lockAtFirstUse(driver));
                begin(baseline.fingerprint().primary());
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
