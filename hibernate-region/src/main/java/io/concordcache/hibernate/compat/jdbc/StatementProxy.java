package io.concordcache.hibernate.compat.jdbc;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.JDBCType;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Types;
import org.jspecify.annotations.Nullable;

/** Passes the calls of a statement to its advice, and records its parameters. */
final class StatementProxy implements InvocationHandler, ResultSetProxy.Owner {
    private final Statement target;
    private final Connection connection;
    private final ConnectionAdvice connectionAdvice;
    private final StatementAdvice advice;
    private final Parameters parameters;
    private @Nullable Statement proxy;

    StatementProxy(Statement target, Connection connection, ConnectionAdvice connectionAdvice, StatementAdvice advice) {
        this.target = target;
        this.connection = connection;
        this.connectionAdvice = connectionAdvice;
        this.advice = advice;
        parameters = new Parameters();
    }

    private StatementProxy(Statement inner, StatementProxy outer) {
        target = inner;
        connection = outer.connection;
        connectionAdvice = outer.connectionAdvice;
        advice = outer.advice;
        parameters = outer.parameters;
    }

    Statement proxy() {
        if (proxy == null) {
            proxy = (Statement) DriverProxies.of(target, this);
        }
        return proxy;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // a proxy equals only itself
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        String name = method.getName();
        switch (name) {
            case "execute", "executeQuery", "executeUpdate", "executeLargeUpdate" -> {
                DriverCall call =
                        arguments == null && name.equals("executeQuery") && target instanceof PreparedStatement prepared
                                ? prepared::executeQuery
                                : DriverProxies.call(target, method, arguments); // a direct call is measurably faster
                return observeRows(advice.execute(sqlOf(arguments), parameters, call));
            }
            case "getResultSet", "getGeneratedKeys" -> {
                return observeRows(DriverProxies.forward(target, method, arguments));
            }
            case "executeBatch", "executeLargeBatch" -> {
                return advice.executeBatch(DriverProxies.call(target, method, arguments));
            }
            case "addBatch" -> advice.addBatch(sqlOf(arguments), parameters);
            case "clearBatch" -> {
                target.clearBatch();
                advice.clearBatch();
                return null;
            }
            case "clearParameters" -> parameters.clear();
            case "close" -> {
                try {
                    target.close();
                    return null;
                } finally {
                    advice.afterClose();
                }
            }
            case "getConnection" -> {
                return connection;
            }
            case "equals" -> {
                return proxy == arguments[0];
            }
            case "unwrap" -> {
                return unwrap(proxy, (Class<?>) arguments[0]);
            }
            default -> {
                if (arguments != null && arguments.length > 1 && name.startsWith("set")) {
                    record(name, arguments);
                }
            }
        }
        return DriverProxies.forward(target, method, arguments);
    }

    private static @Nullable String sqlOf(Object @Nullable [] arguments) {
        return arguments != null && arguments[0] instanceof String sql ? sql : null;
    }

    private void record(String setter, @Nullable Object[] arguments) {
        Object value = arguments[1];
        if (!(arguments[0] instanceof Integer position)) {
            parameters.clear(); // a named parameter has an unknown position
        } else if (value == null || setter.equals("setNull")) {
            parameters.set(position, Parameters.NULL);
        } else {
            parameters.set(position, arguments.length == 2 || keepsValue(value, arguments[2]) ? value : null);
        }
    }

    /** Returns whether the driver sends a value as it is, although the application has named a type for it. */
    private static boolean keepsValue(Object value, @Nullable Object type) {
        Object code = type instanceof JDBCType standard ? standard.getVendorTypeNumber() : type;
        return code instanceof Integer number
                && switch (number) {
                    case Types.BIGINT -> value instanceof Long || value instanceof Integer;
                    case Types.INTEGER -> value instanceof Integer;
                    case Types.VARCHAR, Types.NVARCHAR -> value instanceof String;
                    case Types.OTHER -> true;
                    default -> false;
                };
    }

    private @Nullable Object unwrap(Object proxy, Class<?> type) throws SQLException {
        if (type.isInstance(proxy)) {
            return proxy;
        }
        Object inner = target.unwrap(type);
        Object observed = inner instanceof Statement driver ? new StatementProxy(driver, this).proxy() : null;
        if (type.isInstance(observed)) {
            return observed;
        }
        connectionAdvice.beforeEscape();
        return inner;
    }

    private @Nullable Object observeRows(@Nullable Object result) {
        return result instanceof ResultSet rows ? ResultSetClasses.newProxy(rows, this) : result;
    }

    @Override
    public Statement statementOf(ResultSet rows) {
        return proxy();
    }

    @Override
    public void changeRow(DriverCall call) throws SQLException {
        advice.changeRow(call);
    }
}
