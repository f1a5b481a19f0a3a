package io.concordcache.hibernate.database;

import io.concordcache.hibernate.compat.connection.ConnectionSources;
import io.concordcache.hibernate.compat.connection.StatementAuthor;
import io.concordcache.raft.jdbc.DriverConnections;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import org.hibernate.engine.jdbc.connections.spi.JdbcConnectionAccess;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.jspecify.annotations.Nullable;

/** Runs JDBC work outside any session. */
public final class Connections {
    private Connections() {}

    /** Work on a connection, which it must not close. */
    public interface Work<T> {
        T execute(Connection connection) throws SQLException;
    }

    /** Receives the current row of a result. */
    public interface RowHandler {
        void accept(ResultSet row) throws SQLException;
    }

    /** Work on a prepared statement, which it must not close. */
    public interface StatementWork<T> {
        T execute(PreparedStatement statement) throws SQLException;
    }

    /** Runs a statement with a query timeout. Restores the previous one, because H2 applies it to the whole connection. */
    public static <T> T withTimeout(Connection connection, String sql, int seconds, StatementWork<T> work)
            throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            int before = statement.getQueryTimeout();
            statement.setQueryTimeout(seconds);
            try {
                return work.execute(statement);
            } finally {
                try {
                    statement.setQueryTimeout(before);
                } catch (SQLException closed) {
                    // The work has reported why.
                }
            }
        }
    }

    public static void forEachRow(Connection connection, String sql, List<?> parameters, RowHandler handler)
            throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < parameters.size(); i++) {
                statement.setObject(i + 1, parameters.get(i));
            }
            try (ResultSet rows = statement.executeQuery()) {
                while (rows.next()) {
                    handler.accept(rows);
                }
            }
        }
    }

    /** Returns false if all callers get one connection, as from a data source for tests, whose transaction nobody else may end. Sends nothing. */
    public static boolean areSpare(SessionFactoryImplementor factory) throws SQLException {
        ConnectionSources sources = ConnectionSources.of(factory);
        JdbcConnectionAccess access = factory.getJdbcServices().getBootstrapJdbcConnectionAccess();
        return sources.hasSpareConnections()
                && (sources.unlisted() == null || !areOne(borrowHandle(access), borrowHandle(access)));
    }

    @SuppressWarnings("ReferenceEquality") // one handle
    private static boolean areOne(Connection first, @Nullable Connection second) {
        return second != null && handleOf(first) == handleOf(second);
    }

    private static Connection borrowHandle(JdbcConnectionAccess access) throws SQLException {
        Connection connection = access.obtainConnection();
        access.releaseConnection(connection);
        return connection;
    }

    private static Connection handleOf(Connection connection) {
        return connection instanceof DriverConnections.Observed proxy ? proxy.observedConnection() : connection;
    }

    /** Runs selects on the connection that all callers share, and leaves its transaction open. */
    public static <T> T runInOpenTransaction(SessionFactoryImplementor factory, Work<T> work) throws SQLException {
        JdbcConnectionAccess access = factory.getJdbcServices().getBootstrapJdbcConnectionAccess();
        Connection connection = access.obtainConnection();
        try {
            return asConcord(connection, work);
        } finally {
            access.releaseConnection(connection);
        }
    }

    /** Runs work that changes no cached data, so that the JDBC observer ignores its statements. */
    public static <T> T asConcord(Connection connection, Work<T> work) throws SQLException {
        Object author = StatementAuthor.get();
        StatementAuthor.set(StatementAuthor.CONCORD);
        try {
            return work.execute(connection);
        } finally {
            StatementAuthor.set(author);
        }
    }

    /** Runs the work in a transaction of its own. */
    public static <T> T run(SessionFactoryImplementor factory, Work<T> work) throws SQLException {
        return runBeside(null, factory, work);
    }

    /** As {@link #run}, but throws if the data source returns the connection that a session is using, as one for tests may. */
    static <T> T runBeside(@Nullable Connection inUse, SessionFactoryImplementor factory, Work<T> work)
            throws SQLException {
        JdbcConnectionAccess access = factory.getJdbcServices().getBootstrapJdbcConnectionAccess();
        Connection connection = access.obtainConnection();
        if (areOne(connection, inUse)) { // the session may have released it meanwhile; a pool then has another
            Connection first = connection;
            try {
                connection = access.obtainConnection();
            } finally {
                access.releaseConnection(first);
            }
        }
        if (areOne(connection, inUse)) {
            access.releaseConnection(connection);
            throw new SQLException("the data source has returned a connection that a session may be using");
        }
        Object author = StatementAuthor.get();
        StatementAuthor.set(StatementAuthor.CONCORD);
        try {
            T result = work.execute(connection);
            if (!connection.getAutoCommit()) {
                connection.commit();
            }
            return result;
        } catch (SQLException | RuntimeException e) {
            try {
                if (!connection.getAutoCommit()) {
                    connection.rollback();
                }
            } catch (SQLException also) {
                e.addSuppressed(also);
            }
            throw e;
        } finally {
            StatementAuthor.set(author);
            access.releaseConnection(connection);
        }
    }
}
