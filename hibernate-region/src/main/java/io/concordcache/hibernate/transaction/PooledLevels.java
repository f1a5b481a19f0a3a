package io.concordcache.hibernate.transaction;

import io.concordcache.hibernate.sql.SqlSyntax;
import io.concordcache.hibernate.sql.SqlText;
import io.concordcache.raft.jdbc.DriverConnections;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.hibernate.dialect.Dialect;

/** The isolation levels that SQL has left on the physical connections of a session factory. Pools do not see them, and so do not reset them. Thread-safe. */
public final class PooledLevels {
    private final Map<Connection, Integer> levels = DriverConnections.newMap();

    /** Precedes a statement that may change a setting of the connection. */
    public void beforeStatement(Connection connection, String sql, Dialect dialect) {
        if (ChangedLevels.levelOf(sql).isPresent()) {
            SqlText text = SqlText.of(sql, SqlSyntax.of(dialect));
            if (IsolationStatement.mayOutlastTransaction(text, dialect)) {
                IsolationStatement.levelOf(text)
                        .ifPresent(level -> levels.put(DriverConnections.of(connection), level));
            }
        }
    }

    boolean isEmpty() {
        return levels.isEmpty();
    }

    /** Returns whether a connection must be asked for its level. Its last statement does not tell, because it may have been rolled back. */
    boolean covers(Connection connection) {
        return levels.containsKey(DriverConnections.of(connection));
    }

    /** Returns the last level that SQL has set on each open connection. */
    List<Integer> all() {
        levels.keySet().removeIf(PooledLevels::isClosed);
        return List.copyOf(levels.values());
    }

    private static boolean isClosed(Connection connection) {
        try {
            return connection.isClosed();
        } catch (SQLException _) {
            return false;
        }
    }
}
