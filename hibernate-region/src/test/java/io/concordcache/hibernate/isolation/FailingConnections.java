package io.concordcache.hibernate.isolation;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.CallableStatement;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.concurrent.Callable;
import org.hibernate.fixture.ListedProvider;

/** Connections on which one call fails, and can reach the database later. */
final class FailingConnections extends ListedProvider {
    private static final long serialVersionUID = 1;

    /** What the driver does after the failure. */
    enum Failure {
        REFUSED("40001"),
        CONNECTION_LOST("08006"),
        /** It opens another connection, on which the rollback succeeds. */
        FAILOVER("08007");

        private final String sqlState;

        Failure(String sqlState) {
            this.sqlState = sqlState;
        }
    }

    private final String url;
    private String failingMethod;
    private Failure failure;
    private transient Connection lost;
    private transient Callable<?> delayed;

    FailingConnections(String url) {
        this.url = url;
    }

    void failNext(String method, Failure kind) {
        failingMethod = method;
        failure = kind;
    }

    /** Lets the database execute the call whose answer was lost. */
    void deliver() throws Exception {
        delayed.call();
        lost.close();
    }

    @Override
    protected Connection connect() throws SQLException {
        Connection connection = DriverManager.getConnection(url);
        return decorate(Connection.class, connection, connection);
    }

    private <T> T decorate(Class<T> type, T target, Connection connection) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    if (failingMethod != null && method.getName().matches(failingMethod)) {
                        failingMethod = null;
                        lost = failure == Failure.REFUSED ? null : connection;
                        delayed = () -> method.invoke(target, arguments);
                        throw new SQLException("injected", failure.sqlState);
                    }
                    if (connection == lost && method.getReturnType() == void.class) {
                        if (failure == Failure.CONNECTION_LOST
                                && method.getName().equals("rollback")) {
                            throw new SQLException("closed", "08003");
                        }
                        return null;
                    }
                    try {
                        Object result = method.invoke(target, arguments);
                        if (result instanceof CallableStatement call) {
                            return decorate(CallableStatement.class, call, connection);
                        }
                        return result instanceof PreparedStatement statement
                                ? decorate(PreparedStatement.class, statement, connection)
                                : result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }

    @Override
    public void closeConnection(Connection connection) throws SQLException {
        connection.close();
    }

    @Override
    public boolean supportsAggressiveRelease() {
        return false;
    }
}
