package io.concordcache.hibernate.outbox;

import io.concordcache.hibernate.database.Connections;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.OptionalLong;
import org.hibernate.persister.entity.EntityPersister;

/** The SQL of the lease, whose table has one row. Thread-safe. */
final class LeaseStatements {
    /** Longer than a writer's wait. InnoDB queues further writers behind a blocked renewal, so this also bounds their delay. */
    private static final int RENEWAL_TIMEOUT_SECONDS = 2;

    private final String select;
    private final String lock;
    private final String update;
    private final String insert;
    private final String findInOutbox;

    /** @param row the entity that maps the table */
    LeaseStatements(EntityPersister row, String outboxTable, LeaseDialect dialect) {
        String table = row.getIdentifierTableDetails().getTableName();
        String id = row.getIdentifierMapping().getSelectable(0).getSelectionExpression();
        String token = OutboxTable.column(row, "token");
        String where = " where " + id + " = 1";
        select = "select " + token + " from " + table + where;
        lock = "select " + token + dialect.idleLimit() + " from " + table + where + dialect.tokenLock();
        update = "update " + table + " set " + token + " = ?" + where;
        insert = "insert into " + table + " (" + id + ", " + token + ") values (1, ?)";
        findInOutbox = "select 1 from " + outboxTable + dialect.outboxProbe();
    }

    /** Fails on a replica, and without the privilege. Changes nothing, and waits for no lock. */
    boolean checkWritable(Connection connection) throws SQLException {
        return !write(connection, update + " and 1 = 0", 0);
    }

    /** Returns nothing if the row is missing. */
    OptionalLong readToken(Connection connection) throws SQLException {
        return query(connection, select, RENEWAL_TIMEOUT_SECONDS);
    }

    /** The same, and blocks renewals until the transaction ends. */
    OptionalLong lockToken(Connection connection) throws SQLException {
        return query(connection, lock, OutboxTable.QUERY_TIMEOUT_SECONDS);
    }

    /** Returns false if the row is missing. */
    boolean updateToken(Connection connection, long token) throws SQLException {
        return write(connection, update, token);
    }

    /** Creates the row, which schema tools do not. Returns false if another node has done so. */
    boolean insertToken(Connection connection, long token) throws SQLException {
        try {
            return write(connection, insert, token);
        } catch (SQLException e) {
            if (readToken(connection).isEmpty()) {
                throw e;
            }
            return false;
        }
    }

    boolean isOutboxEmpty(Connection connection) throws SQLException {
        return query(connection, findInOutbox, RENEWAL_TIMEOUT_SECONDS).isEmpty();
    }

    private static OptionalLong query(Connection connection, String sql, int timeoutSeconds) throws SQLException {
        return Connections.withTimeout(connection, sql, timeoutSeconds, statement -> {
            try (ResultSet row = statement.executeQuery()) {
                return row.next() ? OptionalLong.of(row.getLong(1)) : OptionalLong.empty();
            }
        });
    }

    private static boolean write(Connection connection, String sql, long token) throws SQLException {
        return Connections.withTimeout(connection, sql, RENEWAL_TIMEOUT_SECONDS, statement -> {
            statement.setLong(1, token);
            return statement.executeUpdate() == 1;
        });
    }
}
