package io.concordcache.hibernate.outbox;

import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.hibernate.database.Connections;
import io.concordcache.hibernate.store.ChangeReplay;
import io.concordcache.hibernate.store.ClearCause;
import io.concordcache.hibernate.store.Outbox.Item;
import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.hibernate.store.StoreConnection;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.store.StoreException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.hibernate.cache.CacheException;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The table of changes whose soft locks the store did not acknowledge. The rows are written in the transaction that makes the changes, so they exist
 * if and only if it committed. Replaying a row twice only costs a miss. Uses plain JDBC, so that nothing goes through a session and hence the cache.
 * Thread-safe.
 */
public final class OutboxTable {
    static final int QUERY_TIMEOUT_SECONDS = 10;

    private static final Logger LOG = LoggerFactory.getLogger(OutboxTable.class);
    private static final int BATCH_SIZE = 500;

    /** Runs work in a transaction of its own. */
    interface Transactions {
        <T> T run(Connections.Work<T> work) throws SQLException;
    }

    private record Row(String id, Item item) {}

    private final StoreConnection store;
    private final List<RoleHandle> roles;
    private final String table;
    private final String insert;
    private final String select;
    private final String delete;

    /** Takes the names from the entity that maps the table. */
    public OutboxTable(EntityPersister row, StoreConnection store, List<RoleHandle> roles) {
        this.roles = roles;
        this.store = store;
        table = row.getIdentifierTableDetails().getTableName();
        String id = row.getIdentifierMapping().getSelectable(0).getSelectionExpression();
        String columns =
                id + ", " + column(row, "cacheName") + ", " + column(row, "itemKey") + ", " + column(row, "querySpace");
        insert = "insert into " + table + " (" + columns + ") values (?, ?, ?, ?)";
        select = "select " + columns + " from " + table;
        delete = "delete from " + table + " where " + id + " = ?";
    }

    static String column(EntityPersister row, String attribute) {
        return row.findAttributeMapping(attribute).getSelectable(0).getSelectionExpression();
    }

    String name() {
        return table;
    }

    /** Throws a {@link CacheException} that names the setting if the table cannot be read. */
    void checkExists(Transactions transactions, String setting) {
        try {
            var _ = transactions.run(this::read);
        } catch (SQLException e) {
            throw new CacheException(
                    RegionSettings.PREFIX + setting + " needs its table in the database; create it with "
                            + "hibernate.hbm2ddl.auto or as shown in docs/outbox.md: " + e.getMessage(),
                    e);
        }
    }

    /** Inserts the items in the connection's transaction, or throws a {@link CacheException}. */
    void insert(Connection connection, List<Item> items) {
        try (PreparedStatement statement = connection.prepareStatement(insert)) {
            for (Item item : items) {
                statement.setString(1, UUID.randomUUID().toString());
                statement.setString(2, item.cacheName());
                statement.setBytes(3, item.key() == null ? null : item.key().unwrap());
                statement.setInt(4, kindOf(item));
                statement.addBatch();
            }
            var _ = statement.executeBatch();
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

    /**
     * Invalidates and deletes all rows committed so far. Holds no transaction while it waits for the store.
     *
     * @throws StoreException if the store does not acknowledge the invalidation; the rows are kept
     */
    void replay(Transactions transactions) throws SQLException {
        while (true) {
            List<Row> rows = transactions.run(this::read);
            if (!rows.isEmpty()) {
                ChangeReplay.invalidate(store, rows.stream().map(Row::item).toList(), ClearCause.OUTAGE);
                var _ = transactions.run(connection -> delete(connection, rows));
                LOG.info("Replayed {} changes from the outbox", rows.size());
            }
            if (rows.size() < BATCH_SIZE) {
                return;
            }
        }
    }

    private List<Row> read(Connection connection) throws SQLException {
        return Connections.withTimeout(connection, select, QUERY_TIMEOUT_SECONDS, statement -> {
            statement.setMaxRows(BATCH_SIZE);
            List<Row> rows = new ArrayList<>();
            try (ResultSet found = statement.executeQuery()) {
                while (found.next()) {
                    byte[] key = found.getBytes(3);
                    Bytes item = key == null ? null : Bytes.wrap(key);
                    rows.add(new Row(found.getString(1), toItem(found.getString(2), item, found.getInt(4))));
                }
            }
            return rows;
        });
    }

    /** Deletes in the order of the ids, so that nodes which replay the same rows do not deadlock. */
    private int[] delete(Connection connection, List<Row> rows) throws SQLException {
        return Connections.withTimeout(connection, delete, QUERY_TIMEOUT_SECONDS, statement -> {
            for (String id : rows.stream().map(Row::id).sorted().toList()) {
                statement.setString(1, id);
                statement.addBatch();
            }
            return statement.executeBatch();
        });
    }
}
