package io.concordcache.hibernate.outbox;

import io.concordcache.hibernate.database.Connections;
import io.concordcache.hibernate.store.Outbox;
import io.concordcache.hibernate.store.StoreConnection;
import io.concordcache.raft.log.DaemonThreads;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.hibernate.cache.CacheException;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The outbox without a lease: each node that can reach the store replays the table at intervals. Thread-safe. */
public final class PolledOutbox implements Outbox {
    private static final Logger LOG = LoggerFactory.getLogger(PolledOutbox.class);

    private final SessionFactoryImplementor factory;
    private final OutboxTable table;
    private final StoreConnection store;
    private final ScheduledThreadPoolExecutor timer =
            new ScheduledThreadPoolExecutor(1, DaemonThreads.named("concord-hibernate-outbox"));

    /** Whether the last poll failed, so that a failure is logged once. Confined to the timer thread. */
    private boolean failing;

    private PolledOutbox(SessionFactoryImplementor factory, OutboxTable table, StoreConnection store) {
        this.factory = factory;
        this.table = table;
        this.store = store;
    }

    /** Starts polling, or throws a {@link CacheException} if the table cannot be read. */
    public static Outbox start(
            SessionFactoryImplementor factory, OutboxTable table, StoreConnection store, Duration interval) {
        PolledOutbox outbox = new PolledOutbox(factory, table, store);
        table.checkExists(outbox::inPool, "on-unavailable=outbox");
        long millis = interval.toMillis();
        var _ = outbox.timer.scheduleWithFixedDelay(outbox::poll, millis, millis, TimeUnit.MILLISECONDS);
        return outbox;
    }

    private <T> T inPool(Connections.Work<T> work) throws SQLException {
        return Connections.run(factory, work);
    }

    @Override
    public void write(Connection connection, List<Outbox.Item> items) {
        table.insert(connection, items);
    }

    private void poll() {
        try {
            if (store.store().outage() == null) {
                recover();
                failing = false;
            }
        } catch (SQLException | RuntimeException e) {
            if (!failing) {
                LOG.warn(
                        "Replaying the outbox failed, so other nodes may read stale entries; retrying until it succeeds: {}",
                        e.getMessage());
                LOG.debug("Replaying the outbox failed", e);
            }
            failing = true;
        }
    }

    @Override
    public synchronized void recover() throws SQLException {
        table.replay(this::inPool);
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
