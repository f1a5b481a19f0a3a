package io.concordcache.hibernate;

import io.concordcache.hibernate.jdbc.JdbcObserver;
import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Objects;
import java.util.logging.Logger;
import javax.sql.DataSource;

/**
 * A data source whose writes invalidate the second-level caches of this application, as Hibernate's own writes do. Use it for a data source that JDBC
 * code shares with Hibernate. One that Spring Boot, Quarkus or CDI injects does not need it. Thread-safe.
 *
 * <pre>{@code
 * DataSource observed = ConcordDataSource.wrap(pool);
 * }</pre>
 */
public final class ConcordDataSource implements DataSource {
    private final DataSource target;

    private ConcordDataSource(DataSource target) {
        this.target = target;
    }

    /**
     * Returns an observed view of a data source. The caller still closes the original.
     *
     * @param dataSource usually a connection pool
     * @return the argument itself if it is such a view already
     */
    public static DataSource wrap(DataSource dataSource) {
        return dataSource instanceof ConcordDataSource
                ? dataSource
                : new ConcordDataSource(Objects.requireNonNull(dataSource, "dataSource"));
    }

    @Override
    public Connection getConnection() throws SQLException {
        return JdbcObserver.SHARED.observe(target.getConnection());
    }

    @Override
    public Connection getConnection(String username, String password) throws SQLException {
        return JdbcObserver.SHARED.observe(target.getConnection(username, password));
    }

    @Override
    public <T> T unwrap(Class<T> type) throws SQLException {
        if (type.isInstance(this)) {
            return type.cast(this);
        }
        return type.isInstance(target) ? type.cast(target) : target.unwrap(type);
    }

    @Override
    public boolean isWrapperFor(Class<?> type) throws SQLException {
        return type.isInstance(this) || type.isInstance(target) || target.isWrapperFor(type);
    }

    @Override
    public PrintWriter getLogWriter() throws SQLException {
        return target.getLogWriter();
    }

    @Override
    public void setLogWriter(PrintWriter writer) throws SQLException {
        target.setLogWriter(writer);
    }

    @Override
    public int getLoginTimeout() throws SQLException {
        return target.getLoginTimeout();
    }

    @Override
    public void setLoginTimeout(int seconds) throws SQLException {
        target.setLoginTimeout(seconds);
    }

    @Override
    public Logger getParentLogger() throws SQLFeatureNotSupportedException {
        return target.getParentLogger();
    }
}
