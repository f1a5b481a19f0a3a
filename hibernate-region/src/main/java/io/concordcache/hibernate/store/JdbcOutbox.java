package io.concordcache.hibernate.store;

import io.concordcache.hibernate.compat.ConnectionObserver;
import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.hibernate.database.Connections;
import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.log.DaemonThreads;
import io.concordcache.raft.log.Log;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.hibernate.cache.CacheException;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A transactional outbox for changes whose soft locks the store did not acknowledge. The rows are written in the
 * transaction that makes the changes, so they exist if and only if it committed. Every node that can reach the store
 * polls the table, locks and unlocks the listed keys to invalidate them, and deletes the rows. Replaying a row twice
 * only costs a miss.
 *
 * <p>Uses plain JDBC, so that nothing goes through a session and hence the cache.
 */
public final class JdbcOutbox implements Outbox {
    private static final Logger LOG = Log.of(JdbcOutbox.class);
    private static final int BATCH_SIZE = 500;
    private static final int QUERY_TIMEOUT_SECONDS = 10;

    private record Row(String id, Item item) {}

    private final SessionFactoryImplementor factory;
    private final StoreConnection store;
    private final List<RoleHandle> roles;
    private final String insert;
    private final String select;
    private final String delete;
    private final ScheduledThreadPoolExecutor timer;
    /** Whether the last poll failed, so that a failure is logged once. Confined to the timer thread. */
    private boolean failing;

    private JdbcOutbox(
            SessionFactoryImplementor factory, Class<?> entity, StoreConnection store, List<RoleHandle> roles) {
        this.roles = roles;
        this.factory = factory;
        this.store = store;
        EntityPersister row = factory.getMappingMetamodel().getEntityDescriptor(entity.getName());
        String table = row.getIdentifierTableDetails().getTableName();
        String id = row.getIdentifierMapping().getSelectable(0).getSelectionExpression();
        String columns =
                id + ", " + column(row, "cacheName") + ", " + column(row, "itemKey") + ", " + column(row, "querySpace");
        insert = "insert into " + table + " (" + columns + ") values (?, ?, ?, ?)";
        select = "select " + columns + " from " + table;
        delete = "delete from " + table + " where " + id + " = ?";
        timer = new ScheduledThreadPoolExecutor(1, DaemonThreads.named("concord-hibernate-outbox"));
    }

    private static String column(EntityPersister row, String attribute) {
        return row.findAttributeMapping(attribute).getSelectable(0).getSelectionExpression();
    }

    /**
     * Starts polling the table.
     *
     * @param entity the entity class that maps the table
     * @throws CacheException if the table cannot be read
     */
    public static Outbox start(
            SessionFactoryImplementor factory,
            Class<?> entity,
            StoreConnection store,
            RegionSettings settings,
            List<RoleHandle> roles) {
        JdbcOutbox outbox = new JdbcOutbox(factory, entity, store, roles);
        try {
            outbox.read();
        } catch (SQLException e) {
            outbox.close();
            throw new CacheException(
                    RegionSettings.PREFIX + "on-unavailable=outbox needs its table in the database; create it with "
                            + "hibernate.hbm2ddl.auto or as shown in docs/hibernate.md: " + e.getMessage(),
                    e);
        }
        long poll = settings.outboxPoll().toMillis();
        var unused = outbox.timer.scheduleWithFixedDelay(outbox::poll, poll, poll, TimeUnit.MILLISECONDS);
        return outbox;
    }

    @Override
    public void write(SharedSessionContractImplementor session, List<Item> items) {
        Connection connection = ConnectionObserver.connectionOf(session);
        try (PreparedStatement statement = connection.prepareStatement(insert)) {
            for (Item item : items) {
                statement.setString(1, UUID.randomUUID().toString());
                statement.setString(2, item.cacheName());
                statement.setBytes(3, item.key() == null ? null : item.key().unwrap());
                statement.setInt(4, kindOf(item));
                statement.addBatch();
            }
            var unused = statement.executeBatch();
        } catch (SQLException e) {
            throw new CacheException(
                    "the second-level cache did not acknowledge this transaction's changes, and writing them to the outbox"
                            + " table failed, so it must be rolled back: " + e.getMessage(),
                    e);
        }
    }

    /** Returns 1 for a query space, 0 for a key, and a higher hash for a whole role. A node that knows no such role clears the region. */
    private static int kindOf(Item item) {
        RoleHandle role = item.role();
        if (item.key() == null && role != null && !role.isAlone()) {
            return 2 + (Arrays.hashCode(role.prefix().unwrap()) >>> 2);
        }
        return item.isSpace() ? 1 : 0;
    }

    private Item toItem(String cacheName, @Nullable Bytes key, int kind) {
        List<Item> matches = key != null
                ? List.of()
                : roles.stream()
                        .map(role -> new Item(role, null))
                        .filter(item -> item.cacheName().equals(cacheName) && kindOf(item) == kind && kind > 1)
                        .toList();
        return matches.size() == 1 ? matches.get(0) : new Item(cacheName, key, kind == 1, null);
    }

    private void poll() {
        try {
            if (store.store().outage() == null) {
                replay();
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
    public synchronized void replay() throws SQLException {
        List<Row> rows;
        do {
            rows = read();
            if (!rows.isEmpty()) {
                ChangeReplay.invalidate(store, rows.stream().map(Row::item).toList(), ClearCause.OUTAGE);
                delete(rows);
                LOG.info("Replayed {} changes from the outbox", rows.size());
            }
        } while (rows.size() == BATCH_SIZE);
    }

    private List<Row> read() throws SQLException {
        return Connections.run(factory, connection -> {
            try (PreparedStatement statement = connection.prepareStatement(select)) {
                statement.setMaxRows(BATCH_SIZE);
                statement.setQueryTimeout(QUERY_TIMEOUT_SECONDS);
                List<Row> rows = new ArrayList<>();
                try (ResultSet found = statement.executeQuery()) {
                    while (found.next()) {
                        byte[] key = found.getBytes(3);
                        Bytes item = key == null ? null : Bytes.wrap(key);
                        rows.add(new Row(found.getString(1), toItem(found.getString(2), item, found.getInt(4))));
                    }
                }
                return rows;
            }
        });
    }

    private void delete(List<Row> rows) throws SQLException {
        var unused = Connections.run(factory, connection -> {
            try (PreparedStatement statement = connection.prepareStatement(delete)) {
                statement.setQueryTimeout(QUERY_TIMEOUT_SECONDS);
                for (Row row : rows) {
                    statement.setString(1, row.id());
                    statement.addBatch();
                }
                return statement.executeBatch();
            }
        });
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
