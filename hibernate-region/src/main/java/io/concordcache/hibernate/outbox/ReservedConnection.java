package io.concordcache.hibernate.outbox;

import io.concordcache.hibernate.database.Connections;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLTimeoutException;
import java.util.regex.Pattern;
import org.hibernate.HibernateException;
import org.hibernate.engine.jdbc.connections.spi.JdbcConnectionAccess;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection in auto-commit that is kept out of the pool. Otherwise a saturated pool would delay a renewal, and the resulting misses would saturate it
 * further. Confined to one thread.
 */
final class ReservedConnection implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReservedConnection.class);

    /** Ends the wait for a server that has vanished, which a query timeout does not. */
    private static final int NETWORK_TIMEOUT_MILLIS = (OutboxTable.QUERY_TIMEOUT_SECONDS + 5) * 1_000;

    /** The SQL states of conflicts and timeouts. After any other failure the connection may be broken, or lead to a former primary. */
    private static final Pattern CONTENTION = Pattern.compile("40...|57014|55P03|70100|HYT00");

    private final JdbcConnectionAccess pool;
    private @Nullable Connection connection;
    private boolean hadAutoCommit;
    private int previousTimeoutMillis;
    private volatile boolean isWaiting;

    ReservedConnection(JdbcConnectionAccess pool) {
        this.pool = pool;
    }

    static boolean isContention(SQLException failure) {
        return failure instanceof SQLTimeoutException
                || LeaseDialect.isConflict(failure)
                || CONTENTION.matcher(String.valueOf(failure.getSQLState())).matches();
    }

    /** Returns whether the pool has yet to provide the connection. Any thread may ask. */
    boolean isWaiting() {
        return isWaiting;
    }

    private Connection open() throws SQLException {
        if (connection == null) {
            isWaiting = true;
            connection = pool.obtainConnection();
            isWaiting = false;
            hadAutoCommit = connection.getAutoCommit();
            previousTimeoutMillis = setNetworkTimeout(connection, NETWORK_TIMEOUT_MILLIS);
            connection.setAutoCommit(true);
        }
        return connection;
    }

    private static int setNetworkTimeout(Connection connection, int millis) throws SQLException {
        try {
            int before = connection.getNetworkTimeout();
            connection.setNetworkTimeout(Runnable::run, millis);
            return before;
        } catch (SQLFeatureNotSupportedException | UnsupportedOperationException | AbstractMethodError e) {
            return 0; // a pool from before JDBC 4.1
        }
    }

    /** Throws a {@link CacheException} unless the pool has another connection for the application. */
    @SuppressWarnings("ReferenceEquality") // one handle
    void checkPoolSize() throws SQLException {
        Connection reserved = open();
        String cause = "it reserves a connection, and the pool has no second one";
        try {
            Connection other = pool.obtainConnection();
            pool.releaseConnection(other);
            if (other != reserved) {
                return;
            }
        } catch (SQLException | HibernateException e) {
            cause += " (" + e.getMessage() + ")";
        }
        throw LeaseDialect.refusal(cause, "enlarge the pool");
    }

    <T> T run(Connections.Work<T> work) throws SQLException {
        boolean isReusable = false;
        try {
            T result = Connections.asConcord(open(), work);
            isReusable = true;
            return result;
        } catch (SQLException e) {
            if (isContention(e) && connection != null && !connection.isClosed()) {
                endTransaction(connection, true);
                isReusable = true;
            }
            throw e;
        } finally {
            if (!isReusable) {
                close();
            }
        }
    }

    private static void endTransaction(Connection connection, boolean autoCommit) throws SQLException {
        if (!connection.getAutoCommit()) {
            connection.rollback();
        }
        connection.setAutoCommit(autoCommit);
    }

    <T> T inTransaction(Connections.Work<T> work) throws SQLException {
        return run(reserved -> {
            reserved.setAutoCommit(false);
            T result = work.execute(reserved);
            reserved.commit();
            reserved.setAutoCommit(true);
            return result;
        });
    }

    /** Returns the connection to the pool as it was. The next use takes a new one. */
    @Override
    public void close() {
        Connection reserved = connection;
        if (reserved == null) {
            return;
        }
        connection = null;
        try {
            try {
                endTransaction(reserved, hadAutoCommit);
                var _ = setNetworkTimeout(reserved, previousTimeoutMillis);
            } finally {
                pool.releaseConnection(reserved);
            }
        } catch (SQLException | RuntimeException e) {
            LOG.debug("Cannot reset the lease's connection", e);
        }
    }
}
