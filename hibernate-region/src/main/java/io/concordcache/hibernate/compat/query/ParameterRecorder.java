package io.concordcache.hibernate.compat.query;

import io.concordcache.hibernate.compat.reflect.Proxies;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Array;
import java.sql.Connection;
import java.sql.ParameterMetaData;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Types;
import java.util.ArrayList;
import java.util.List;
import org.hibernate.engine.jdbc.spi.JdbcCoordinator;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.metamodel.mapping.JdbcMapping;
import org.hibernate.resource.jdbc.spi.LogicalConnectionImplementor;
import org.hibernate.sql.exec.spi.ExecutionContext;
import org.hibernate.sql.exec.spi.JdbcOperationQuery;
import org.hibernate.sql.exec.spi.JdbcParameterBinder;
import org.hibernate.sql.exec.spi.JdbcParameterBinding;
import org.hibernate.sql.exec.spi.JdbcParameterBindings;
import org.jspecify.annotations.Nullable;

/** Finds out which values a query sends to the database, by running its binders on a statement that only records the calls. */
public final class ParameterRecorder implements InvocationHandler {
    /**
     * A call of a setter of {@link PreparedStatement}.
     *
     * @param arguments begin with the parameter's index. A SQL array appears as an array of its type's name and its elements
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Call(String setter, @Nullable Object[] arguments) {}

    private final List<Call> calls = new ArrayList<>();

    private ParameterRecorder() {}

    /** Returns null if a value cannot be bound here. If it cannot be bound at all, the query reports that itself. */
    static @Nullable List<Call> record(
            JdbcOperationQuery select, JdbcParameterBindings bindings, ExecutionContext execution) {
        if (select.getParameterBinders().isEmpty()) {
            return List.of();
        }
        boolean hasArray = false;
        for (JdbcParameterBinding binding : bindings.getBindings()) {
            JdbcMapping type = binding.getBindType();
            if (type != null && type.getJdbcType().isLob()) {
                return null; // binding it may create an object in the database
            }
            hasArray |= binding.getBindValue() instanceof Object[]
                    || (type != null && type.getJdbcType().isArray());
        }
        ExecutionContext context = hasArray ? withoutConnection(ExecutionContext.class, execution) : execution;
        ParameterRecorder recorder = new ParameterRecorder();
        PreparedStatement statement = stub(PreparedStatement.class, recorder);
        try {
            int index = 1;
            for (JdbcParameterBinder binder : select.getParameterBinders()) {
                binder.bindParameterValue(statement, index++, bindings, context);
            }
            return recorder.calls;
        } catch (SQLException | RuntimeException e) {
            return null;
        }
    }

    @Override
    public @Nullable Object invoke(Object statement, Method method, @Nullable Object @Nullable [] arguments)
            throws SQLException {
        if (arguments != null && arguments.length > 1 && method.getName().startsWith("set")) {
            if (arguments[1] instanceof Array array) {
                arguments[1] = new Object[] {array.getBaseTypeName(), array.getArray()};
            }
            calls.add(new Call(method.getName(), arguments));
            return null;
        }
        return switch (method.getName()) {
            case "getConnection" -> arrayFactory();
            // Some dialects ask for the type of a null, which follows from the SQL.
            case "getParameterMetaData" -> stub(ParameterMetaData.class, (_, _, _) -> Types.NULL);
            default -> throw unsupported(method);
        };
    }

    /** Hibernate creates an array on the session's connection, which a hit should not need. */
    private static <T> T withoutConnection(Class<T> type, Object target) {
        return Proxies.of(type, target, (method, arguments, invocation) -> {
            if (method.equals("getPhysicalConnection")) {
                return arrayFactory();
            }
            Object result = invocation.proceed();
            Class<?> declared = invocation.method().getReturnType();
            return result != null
                            && (declared == SharedSessionContractImplementor.class
                                    || declared == JdbcCoordinator.class
                                    || declared == LogicalConnectionImplementor.class)
                    ? withoutConnection(declared, result)
                    : result;
        });
    }

    private static Connection arrayFactory() {
        return stub(Connection.class, (_, method, arguments) -> {
            if (!method.getName().equals("createArrayOf")) {
                throw unsupported(method);
            }
            return stub(Array.class, (_, getter, _) -> switch (getter.getName()) {
                case "getBaseTypeName" -> arguments[0];
                case "getArray" -> arguments[1];
                default -> throw unsupported(getter);
            });
        });
    }

    private static SQLException unsupported(Method method) {
        return new SQLException(method.getName() + " needs the database");
    }

    private static <T> T stub(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
