package io.concordcache.faults.transactions;

import com.zaxxer.hikari.HikariDataSource;
import io.concordcache.faults.transactions.Step.Point;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;

/** A connection pool that pauses the current call on both sides of each commit. */
final class PausingDataSource extends HikariDataSource {
    /** Replaces a method of a connection. */
    interface SqlAction {
        void run() throws SQLException;
    }

    PausingDataSource() {
        setJdbcUrl(System.getProperty("shop.database"));
        setMinimumIdle(1);
        setMaximumPoolSize(90); // each paused transaction holds a connection
    }

    @Override
    public Connection getConnection() throws SQLException {
        Connection connection = super.getConnection();
        return replacing(connection, "commit", () -> {
            Execution.current().pause(Point.BEFORE_COMMIT);
            connection.commit();
            Execution.current().pause(Point.AFTER_COMMIT);
        });
    }

    static Connection replacing(Connection connection, String methodName, SqlAction replacement) {
        InvocationHandler handler = (proxy, method, arguments) -> {
            if (method.getName().equals(methodName)) {
                replacement.run();
                return null;
            }
            try {
                return method.invoke(connection, arguments);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        };
        return (Connection) Proxy.newProxyInstance(
                PausingDataSource.class.getClassLoader(), new Class<?>[] {Connection.class}, handler);
    }
}
