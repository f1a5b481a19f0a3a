package io.concordcache.hibernate.database;

import io.concordcache.raft.log.DaemonThreads;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tracks whether the schema is outdated, and reads it again. Thread-safe. */
final class CatalogRefresher {
    private static final Logger LOG = LoggerFactory.getLogger(CatalogRefresher.class);
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Looking for unknown names takes at most one part in this many of the time. */
    private static final long PAUSE_FACTOR = 100;

    private static final int MAX_ATTEMPTS = 3;

    private final SessionFactoryImplementor factory;
    private final KnownSchema known;
    private final LateTables lateTables;

    /** The number of reported changes, and how many of them preceded the last reading. */
    private final AtomicLong changes = new AtomicLong();

    private final AtomicLong covered = new AtomicLong();
    private final AtomicBoolean isRunning = new AtomicBoolean();
    private volatile long nextAttemptNanos = System.nanoTime();

    CatalogRefresher(SessionFactoryImplementor factory, KnownSchema known, LateTables lateTables) {
        this.factory = factory;
        this.known = known;
        this.lateTables = lateTables;
    }

    void distrust() {
        changes.incrementAndGet();
    }

    boolean isOutdated() {
        return covered.get() < changes.get();
    }

    void reread(Connection connection) throws SQLException {
        long before = changes.get();
        for (int i = 0; i < MAX_ATTEMPTS && known.schema() != null; i++) {
            if (lateTables.readAll(connection)) {
                covered.accumulateAndGet(before, Math::max);
                return;
            }
        }
        throw new SQLTransientException("another thread is reading the database's catalog; retry later");
    }

    void rereadIfDue() {
        if (known.schema() != null
                && System.nanoTime() - nextAttemptNanos >= 0
                && isRunning.compareAndSet(false, true)) {
            DaemonThreads.named("concord-hibernate-probe")
                    .newThread(this::rereadOnPool)
                    .start();
        }
    }

    private void rereadOnPool() {
        long began = System.nanoTime();
        try {
            Connections.Work<Boolean> reading = connection -> {
                reread(connection);
                return true;
            };
            var _ = Connections.areSpare(factory)
                    ? Connections.run(factory, reading)
                    : Connections.runInOpenTransaction(factory, reading);
        } catch (SQLException | RuntimeException e) {
            LOG.debug("Cannot read the database's catalog again", e);
        } finally {
            nextAttemptNanos = began + Math.max(PAUSE_NANOS, (System.nanoTime() - began) * PAUSE_FACTOR);
            isRunning.set(false);
        }
    }
}
