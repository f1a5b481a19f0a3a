package io.concordcache.hibernate.transaction;

import io.concordcache.hibernate.compat.connection.ConnectionObserver;
import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.jdbc.DriverConnections;
import java.sql.Connection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.jspecify.annotations.Nullable;

/**
 * What the open transactions of this node have changed through JDBC. The node neither serves nor stores that, because any of its sessions may be in such a
 * transaction. Thread-safe.
 */
public final class UncommittedChanges {
    /** Each has a test of whether a driver's connection may be in that transaction. */
    private final Map<ConnectionChanges, Predicate<Connection>> open = new ConcurrentHashMap<>();

    /** The connection is that of the transaction, or null if it may have several. */
    @SuppressWarnings("ReferenceEquality") // one connection
    public void add(ConnectionChanges changes, @Nullable Connection connection) {
        if (!open.containsKey(changes)) {
            Connection driver = connection == null ? null : DriverConnections.of(connection);
            open.put(changes, other -> driver == null || driver == other);
        }
    }

    public void remove(ConnectionChanges changes) {
        open.remove(changes);
    }

    /** Returns whether an open transaction has changed this entry or query space. */
    public boolean cover(RoleHandle role, Bytes key) {
        return !open.isEmpty() && open.keySet().stream().anyMatch(each -> each.covers(role, key));
    }

    /** Returns whether what a session has just loaded may be uncommitted. Only the inserting transaction can see a new row. */
    public boolean mayShowIn(SharedSessionContractImplementor session, RoleHandle role, Bytes key) {
        return !open.isEmpty()
                && open.entrySet().stream()
                        .anyMatch(each -> each.getKey().covers(role, key)
                                || (each.getKey().hasInserts(role) && mayBeIn(session, each.getValue())));
    }

    /** Returns whether the session's own transaction may have changed an entry or a query space. */
    public boolean mayBeOwn(SharedSessionContractImplementor session, RoleHandle role, Bytes key) {
        return open.entrySet().stream()
                .anyMatch(each -> each.getKey().covers(role, key) && mayBeIn(session, each.getValue()));
    }

    private static boolean mayBeIn(SharedSessionContractImplementor session, Predicate<Connection> transaction) {
        return !ConnectionObserver.isConnected(session)
                || transaction.test(DriverConnections.of(ConnectionObserver.connectionOf(session)));
    }
}
