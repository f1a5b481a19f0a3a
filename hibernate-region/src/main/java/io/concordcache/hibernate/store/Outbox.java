package io.concordcache.hibernate.store;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.store.StoreException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Records changes that are committed without a soft lock, so that they can be invalidated later. */
public interface Outbox extends AutoCloseable {
    /**
     * A changed key or query space.
     *
     * @param key null for the whole role
     * @param role null if it is unknown, in which case the whole cache stands for it
     */
    record Item(
            String cacheName,
            @Nullable Bytes key,
            boolean isSpace,
            @Nullable RoleHandle role) {
        public Item(RoleHandle role, @Nullable Bytes key) {
            this(role.region().cacheName(), key, key != null && role.region().isTimestamps(), role);
        }
    }

    /** Inserts the items within the connection's transaction, or throws a {@code CacheException}. */
    void write(Connection connection, List<Item> items);

    /**
     * Keeps this node from serving the items committed so far.
     *
     * @throws StoreException if the store does not acknowledge the invalidation; the items are kept
     */
    void recover() throws SQLException;

    @Override
    void close();
}
