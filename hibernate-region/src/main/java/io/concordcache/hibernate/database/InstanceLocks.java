package io.concordcache.hibernate.database;

import io.concordcache.hibernate.compat.jdbc.BackgroundLoans;
import io.concordcache.raft.jdbc.DriverConnections;
import io.concordcache.raft.log.DaemonThreads;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The session locks by which this instance's connections tell the other instances which cache holds which tables. Thread-safe. */
public final class InstanceLocks {
    private static final Logger LOG = LoggerFactory.getLogger(InstanceLocks.class);

    /** Only the tables with the smallest keys are locked. Two versions of an application almost certainly share one of them. */
    private static final int MAX_LOCKED = 4;

    /** The pool may lend this many connections without locks before the last one with locks. */
    private static final int MAX_SPARE_LOANS = 20;

    private static final Duration RELEASE_TIMEOUT = Duration.ofMillis(500);

    private record Search(long session, boolean hasOwn, boolean hasOther) {}

    private final LockSyntax syntax;
    private final List<Integer> tables;
    private final List<Integer> locked;
    private final int cache;
    private final Set<Connection> holders = Collections.newSetFromMap(DriverConnections.newMap());

    /** Whether the server has granted the locks to a poll, so that they cannot fail a select on the application's connection. */
    private volatile boolean areGranted;

    /** Whether the server has refused a statement that it has never answered, or the session factory has closed. */
    private volatile boolean isStopped;

    private volatile boolean hasSearched;

    /**
     * @param tables their names with the schema; not empty
     * @param cache a result of {@link #keyOf}
     */
    public InstanceLocks(FingerprintReader database, Collection<String> tables, int cache) {
        syntax = database == FingerprintReader.POSTGRESQL ? LockSyntax.POSTGRESQL : LockSyntax.MYSQL;
        this.tables = tables.stream().map(InstanceLocks::keyOf).sorted().toList();
        locked = this.tables.stream().limit(MAX_LOCKED).toList();
        this.cache = cache;
    }

    /** Returns a hash that is equal in all instances and releases. It is not negative, because PostgreSQL lists keys without a sign. */
    public static int keyOf(String name) {
        return UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)).hashCode() & Integer.MAX_VALUE;
    }

    /** Returns an expression that locks a driver's connection, for the select at its first use, or null if it needs none. Sends nothing. */
    public @Nullable String takeAtFirstUse(Connection driver) {
        return areGranted && !isStopped && holders.add(driver)
                ? "case when " + syntax.session + " = " + DriverConnections.sessionId(driver) + " then "
                        + syntax.take(locked, cache) + " end"
                : null;
    }

    /**
     * Locks a connection to the primary if necessary, and then searches, so that of two instances that start together at least one finds the other. May
     * roll back the connection's transaction.
     *
     * @param ignored the keys of some caches, including this one
     * @return whether another cache holds one of the tables
     */
    public boolean findsOther(Connection connection, Collection<Integer> ignored) throws SQLException {
        Connection driver = DriverConnections.of(connection);
        Search found = search(connection, ignored);
        // A pooler gives the driver an id of its own. Behind it, the locks would outlive the instance.
        if (found != null
                && found.session == DriverConnections.sessionId(driver)
                && (holders.add(driver) || !found.hasOwn)) {
            FingerprintReader.query(connection, "select " + syntax.take(locked, cache), _ -> areGranted = true);
            stopUnless(areGranted);
            found = search(connection, ignored);
        }
        return found != null && found.hasOther;
    }

    private @Nullable Search search(Connection connection, Collection<Integer> ignored) throws SQLException {
        if (isStopped) {
            return null;
        }
        List<Search> found = new ArrayList<>();
        FingerprintReader.query(connection, syntax.search(tables, cache, ignored), row -> {
            found.add(new Search(row.getLong(1), row.getBoolean(2), row.getBoolean(3)));
            hasSearched = true;
        });
        stopUnless(hasSearched);
        return found.isEmpty() ? null : found.getFirst();
    }

    private void stopUnless(boolean isSupported) {
        if (!isSupported) {
            isStopped = true;
            LOG.info(
                    "The database refuses session locks, so the second-level cache cannot notice an instance with a separate cache");
        }
    }

    /** Returns whether a poll has taken the locks, which needs a direct connection and a server that has them. */
    public boolean areGranted() {
        return areGranted;
    }

    /** Unlocks a connection, and returns whether no other has the locks. May roll back its transaction. */
    public boolean release(Connection connection) throws SQLException {
        if (holders.remove(DriverConnections.of(connection)) && areGranted) {
            FingerprintReader.query(connection, syntax.release(locked, cache), _ -> {});
        }
        return areReleased();
    }

    private boolean areReleased() {
        holders.removeIf(InstanceLocks::isClosed);
        return !areGranted || holders.isEmpty();
    }

    /** Unlocks the connections that the pool lends within a short time, because it may outlive the session factory. */
    public static void close(List<InstanceLocks> all, SessionFactoryImplementor factory) {
        all.forEach(each -> each.isStopped = true);
        if (all.stream().allMatch(InstanceLocks::areReleased)) {
            return;
        }
        int loans = all.stream().mapToInt(each -> each.holders.size()).max().orElseThrow() + MAX_SPARE_LOANS;
        Thread thread = DaemonThreads.newThread("concord-hibernate-unlock", () -> {
            try {
                var _ = BackgroundLoans.during(() -> releaseNext(all, factory, loans));
            } catch (SQLException | RuntimeException e) {
                LOG.debug("Some connections keep their session locks until they close", e);
            }
        });
        thread.start();
        try {
            var _ = thread.join(RELEASE_TIMEOUT);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        all.forEach(each -> each.holders.clear());
        thread.interrupt(); // ends a wait for the pool
    }

    /** Keeps each connection until the end, so that the pool lends another. */
    private static boolean releaseNext(List<InstanceLocks> all, SessionFactoryImplementor factory, int loansLeft)
            throws SQLException {
        return Connections.run(factory, connection -> {
            boolean isDone = true;
            for (InstanceLocks each : all) {
                isDone &= each.release(connection);
            }
            return isDone || (loansLeft > 1 && releaseNext(all, factory, loansLeft - 1));
        });
    }

    private static boolean isClosed(Connection driver) {
        try {
            return driver.isClosed();
        } catch (SQLException _) {
            return true;
        }
    }
}
