package io.concordcache.spring.compat;

import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.jdbc.datasource.ConnectionProxy;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.util.ReflectionUtils;

/** Reads the private state of Spring's lazy data source and its connections. Loaded only with Spring JDBC. */
public final class LazyConnections {
    private static final String READ_ONLY_TARGET = "readOnlyDataSource";

    private LazyConnections() {}

    /** Returns whether read-only connections come from a data source of their own. */
    public static boolean hasReadOnlyTarget(LazyConnectionDataSourceProxy lazy) {
        DirectFieldAccessor fields = new DirectFieldAccessor(lazy);
        return fields.isReadableProperty(READ_ONLY_TARGET) && fields.getPropertyValue(READ_ONLY_TARGET) != null;
    }

    /** Returns false for a proxy that has no physical connection yet. */
    static boolean isFetched(Connection connection) throws SQLException {
        Connection proxy =
                connection.isWrapperFor(ConnectionProxy.class) ? connection.unwrap(ConnectionProxy.class) : null;
        if (proxy == null || !Proxy.isProxyClass(proxy.getClass())) {
            return true;
        }
        Object handler = Proxy.getInvocationHandler(proxy);
        Field field = ReflectionUtils.findField(handler.getClass(), "target", Connection.class);
        return field == null
                || !field.trySetAccessible()
                || (ReflectionUtils.getField(field, handler) instanceof Connection target && isFetched(target));
    }

    /** Tries both methods on a data source without a database. */
    static boolean isSupported() throws SQLException {
        LazyConnectionDataSourceProxy lazy = new LazyConnectionDataSourceProxy();
        lazy.setDefaultAutoCommit(true);
        lazy.setDefaultTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
        lazy.setReadOnlyDataSource(new DelegatingDataSource());
        try (Connection connection = lazy.getConnection()) {
            return hasReadOnlyTarget(lazy) && !isFetched(connection);
        }
    }
}
