package io.concordcache.hibernate.database;

import java.sql.Connection;
import java.sql.SQLException;
import org.hibernate.engine.jdbc.connections.spi.JdbcConnectionAccess;
import org.hibernate.engine.spi.SessionFactoryImplementor;

/** Runs JDBC work outside any session. */
public final class Connections {
    private Connections() {}

    /** Work on a connection, which it must not close. */
    public interface Work<T> {
        T execute(Connection connection) throws SQLException;
    }

    /** Runs the work in a transaction of its own. */
    public static <T> T run(SessionFactoryImplementor factory, Work<T> work) throws SQLException {
        JdbcConnectionAccess access = factory.getJdbcServices().getBootstrapJdbcConnectionAccess();
        Connection connection = access.obtainConnection();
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
            access.releaseConnection(connection);
        }
    }
}
