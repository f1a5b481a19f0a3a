package io.concordcache.hibernate.compat.jdbc;

import io.concordcache.raft.jdbc.DriverConnections;
import io.concordcache.raft.jdbc.SilentRollbacks;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/** Passes the calls of a connection to its advice. The calls that every query makes avoid reflection, which is measurably slower. */
public final class ConnectionProxy implements InvocationHandler {
    private final Connection target;
    private final ConnectionAdvice advice;

    /** Gives a connection back to whatever has provided it. */
    public interface Release {
        void accept(Connection original) throws SQLException;
    }

    private ConnectionProxy(Connection target, ConnectionAdvice advice) {
        this.target = target;
        this.advice = advice;
    }

    public static Connection of(Connection target, ConnectionAdvice advice) {
        return (Connection) DriverProxies.of(target, new ConnectionProxy(target, advice));
    }

    /** Returns the advice of a proxy, or null for any other connection, also for one that wraps a proxy. */
    public static @Nullable ConnectionAdvice adviceOf(Connection connection) {
        ConnectionProxy handler = handlerOf(connection);
        return handler == null ? null : handler.advice;
    }

    /** Closes a connection by other means than {@code close}, which receive the original in place of a proxy. */
    public static void close(Connection connection, Release release) throws SQLException {
        ConnectionProxy handler = handlerOf(connection);
        if (handler == null) {
            release.accept(connection);
        } else {
            handler.advice.close(() -> {
                release.accept(handler.target);
                return null;
            });
        }
    }

    private static @Nullable ConnectionProxy handlerOf(Connection connection) {
        return connection instanceof Proxy && Proxy.getInvocationHandler(connection) instanceof ConnectionProxy handler
                ? handler
                : null;
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        switch (method.getName()) {
            case "commit" ->
                advice.commit(arguments == null ? this::commit : DriverProxies.call(target, method, arguments));
            case "getAutoCommit" -> {
                return target.getAutoCommit();
            }
            case "isClosed" -> {
                return target.isClosed();
            }
            case "getWarnings" -> {
                return target.getWarnings();
            }
            case "clearWarnings" -> target.clearWarnings();
            case "setAutoCommit" -> {
                if ((Boolean) arguments[0]) {
                    advice.commit(this::enableAutoCommit);
                } else {
                    target.setAutoCommit(false);
                }
            }
            case "setTransactionIsolation" -> {
                advice.mayCommit(DriverProxies.call(target, method, arguments));
                advice.onIsolationLevel((Integer) arguments[0]);
            }
            case "rollback" -> {
                if (arguments != null) { // the changes before the savepoint remain, and a superset is safe
                    SilentRollbacks.record();
                    return DriverProxies.forward(target, method, arguments);
                }
                advice.rollback(DriverProxies.call(target, method, null));
            }
            case "close" ->
                advice.close(() -> {
                    target.close();
                    return null;
                });
            case "prepareStatement" -> {
                return newStatement((Connection) proxy, method, arguments);
            }
            case "abort" -> {
                var _ = DriverProxies.forward(target, method, arguments);
                advice.afterAbort();
            }
            default -> {
                return invokeWithResult((Connection) proxy, method, arguments);
            }
        }
        return null;
    }

    private @Nullable Object commit() throws SQLException {
        target.commit();
        return null;
    }

    private @Nullable Object enableAutoCommit() throws SQLException {
        target.setAutoCommit(true);
        return null;
    }

    @SuppressWarnings("ReferenceEquality") // a proxy equals only itself
    private @Nullable Object invokeWithResult(Connection proxy, Method method, Object[] arguments) throws Throwable {
        switch (method.getName()) {
            case "observedConnection" -> {
                return target;
            }
            case "equals" -> {
                return proxy == arguments[0];
            }
            case "isWrapperFor" -> {
                if (arguments[0] == DriverConnections.Observed.class) {
                    return true;
                }
            }
            case "unwrap" -> {
                return unwrap(proxy, (Class<?>) arguments[0]);
            }
            case "getMetaData" -> {
                DatabaseMetaData metaData = target.getMetaData();
                return DriverProxies.of(metaData, new MetaDataProxy(metaData, proxy, advice));
            }
            case "setSchema" -> {
                if (arguments[0] instanceof String schema) {
                    advice.beforeSetSchema(schema);
                }
            }
            case "setCatalog" -> {
                if (arguments[0] instanceof String catalog) {
                    advice.beforeSetCatalog(catalog);
                }
            }
            case "getCopyAPI", "getQueryExecutor", "getFastpathAPI" -> advice.beforeEscape();
            default -> {
                if (Statement.class.isAssignableFrom(method.getReturnType())) { // includes a driver's own methods
                    return newStatement(proxy, method, arguments);
                }
            }
        }
        return DriverProxies.forward(target, method, arguments);
    }

    private @Nullable Object newStatement(Connection proxy, Method method, Object @Nullable [] arguments)
            throws Throwable {
        String sql = arguments != null && arguments[0] instanceof String text ? text : null;
        StatementAdvice observer = advice.newStatement(sql);
        Object created = sql != null
                        && method.getParameterCount() == 1
                        && method.getName().equals("prepareStatement")
                ? target.prepareStatement(sql)
                : DriverProxies.forward(target, method, arguments);
        return created instanceof Statement statement
                ? new StatementProxy(statement, proxy, advice, observer).proxy()
                : null;
    }

    @SuppressWarnings("ReferenceEquality") // one object
    private @Nullable Object unwrap(Connection proxy, Class<?> type) throws SQLException {
        if (type == DriverConnections.Observed.class) {
            return proxy;
        }
        Object inner = target.unwrap(type);
        if (type.isInterface() && inner instanceof Connection driver) {
            Connection observed = driver == target ? proxy : of(driver, advice);
            if (type.isInstance(observed)) {
                return observed;
            }
        }
        advice.beforeEscape();
        return inner;
    }
}
