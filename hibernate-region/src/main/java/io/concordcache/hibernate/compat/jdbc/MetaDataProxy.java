package io.concordcache.hibernate.compat.jdbc;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/** Makes the metadata of an observed connection, and its result sets, lead back to that connection. */
final class MetaDataProxy implements InvocationHandler, ResultSetProxy.Owner {
    private final DatabaseMetaData target;
    private final Connection connection;
    private final ConnectionAdvice advice;

    MetaDataProxy(DatabaseMetaData target, Connection connection, ConnectionAdvice advice) {
        this.target = target;
        this.connection = connection;
        this.advice = advice;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // a proxy equals only itself
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        return switch (method.getName()) {
            case "getConnection" -> connection;
            case "equals" -> proxy == arguments[0];
            default -> {
                Object result = DriverProxies.forward(target, method, arguments);
                yield result instanceof ResultSet rows ? ResultSetClasses.newProxy(rows, this) : result;
            }
        };
    }

    @Override
    public @Nullable Statement statementOf(ResultSet rows) throws SQLException {
        return rows.getStatement() instanceof Statement statement
                ? new StatementProxy(statement, connection, advice, advice.newStatement(null)).proxy()
                : null;
    }

    /** The catalog is read-only, so the driver refuses the change. */
    @Override
    public void changeRow(DriverCall call) throws SQLException {
        var _ = call.run();
    }
}
