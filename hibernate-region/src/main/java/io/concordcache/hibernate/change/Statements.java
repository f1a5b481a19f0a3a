package io.concordcache.hibernate.change;

import io.concordcache.hibernate.database.Connections;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.hibernate.engine.spi.SessionFactoryImplementor;

/** Runs single JDBC statements with timeouts. */
final class Statements {
    static final int TIMEOUT_SECONDS = 10;

    interface RowMapper<T> {
        T map(ResultSet row) throws SQLException;
    }

    private Statements() {}

    /** Runs the work in auto-commit mode, so that a paused node holds no lock and no snapshot. */
    static <T> T run(SessionFactoryImplementor factory, Connections.Work<T> work) throws SQLException {
        return Connections.run(factory, connection -> {
            boolean wasAutoCommit = connection.getAutoCommit();
            int networkMillis = connection.getNetworkTimeout();
            try {
                connection.setNetworkTimeout(Runnable::run, 2 * TIMEOUT_SECONDS * 1000);
                connection.setAutoCommit(true);
                return work.execute(connection);
            } finally {
                if (!connection.isClosed()) {
                    connection.setAutoCommit(wasAutoCommit);
                    connection.setNetworkTimeout(Runnable::run, networkMillis);
                }
            }
        });
    }

    static <T> List<T> query(Connection connection, String sql, RowMapper<T> mapper, Object... parameters)
            throws SQLException {
        try (PreparedStatement statement = prepare(connection, sql);
                ResultSet rows = execute(connection, statement, parameters).getResultSet()) {
            List<T> all = new ArrayList<>();
            while (rows.next()) {
                all.add(mapper.map(rows));
            }
            return all;
        }
    }

    static int update(Connection connection, String sql, Object... parameters) throws SQLException {
        try (PreparedStatement statement = prepare(connection, sql)) {
            return execute(connection, statement, parameters).getUpdateCount();
        }
    }

    /**
     * A serializable read of the change table would abort its writers, and JIT compilation of the catalog query can take a second. This takes one round
     * trip, and leaves no state in a pooled session.
     */
    private static PreparedStatement prepare(Connection connection, String sql) throws SQLException {
        return connection.prepareStatement(
                "begin isolation level read committed; set local jit = off; " + sql + "; commit");
    }

    private static PreparedStatement execute(Connection connection, PreparedStatement statement, Object... parameters)
            throws SQLException {
        statement.setQueryTimeout(TIMEOUT_SECONDS);
        for (int i = 0; i < parameters.length; i++) {
            statement.setObject(i + 1, parameters[i]);
        }
        try {
            statement.execute();
        } catch (SQLException e) {
            try (Statement rollback = connection.createStatement()) {
                rollback.execute("rollback");
            } catch (SQLException also) {
                e.addSuppressed(also);
            }
            throw e;
        }
        statement.getMoreResults(); // past begin
        statement.getMoreResults(); // past set
        return statement;
    }
}
