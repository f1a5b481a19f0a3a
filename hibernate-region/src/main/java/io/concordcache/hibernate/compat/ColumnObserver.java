package io.concordcache.hibernate.compat;

import io.concordcache.raft.marshal.ImmutableTypes;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.sql.CallableStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.hibernate.metamodel.mapping.JdbcMappingContainer;
import org.hibernate.sql.ast.spi.SqlSelection;
import org.hibernate.sql.exec.spi.ExecutionContext;
import org.hibernate.sql.exec.spi.JdbcSelectExecutor;
import org.hibernate.sql.results.spi.ResultsConsumer;
import org.hibernate.type.descriptor.ValueExtractor;
import org.hibernate.type.descriptor.WrapperOptions;
import org.jspecify.annotations.Nullable;

/** Reports the mutable values that a query reads from the database for the query cache, before the application gets them. */
final class ColumnObserver {
    private ColumnObserver() {}

    /** Tests the arguments of a call to an executor. */
    static boolean isCacheable(Object @Nullable [] arguments) {
        return arguments != null
                && arguments.length > 2
                && arguments[2] instanceof ExecutionContext execution
                && Boolean.TRUE.equals(execution.getQueryOptions().isResultCachingEnabled());
    }

    /** @param listener is called on the session's thread */
    static JdbcSelectExecutor decorate(JdbcSelectExecutor executor, BiConsumer<ExecutionContext, Object> listener) {
        InvocationHandler handler = (proxy, method, arguments) -> {
            if (arguments != null && arguments.length > 2 && arguments[2] instanceof ExecutionContext execution) {
                int last = arguments.length - 1;
                if (arguments[last] instanceof ResultsConsumer<?, ?> consumer) {
                    arguments[last] = decorate(consumer, value -> listener.accept(execution, value));
                } else if (method.isDefault()) { // which adds the consumer
                    return InvocationHandler.invokeDefault(proxy, method, arguments);
                }
            }
            return new Proxies.Invocation(executor, method, arguments).proceed();
        };
        return (JdbcSelectExecutor) Proxy.newProxyInstance(
                JdbcSelectExecutor.class.getClassLoader(), new Class<?>[] {JdbcSelectExecutor.class}, handler);
    }

    private static Object decorate(ResultsConsumer<?, ?> consumer, Consumer<Object> listener) {
        return Proxies.of(ResultsConsumer.class, consumer, (method, arguments, invocation) -> {
            if (arguments != null
                    && Coupling.RESULT_PUTS.isMemberOf(arguments[0])
                    && Coupling.RESULT_PUTS.getOrNull(arguments[0]) != null) {
                SqlSelection[] columns = (SqlSelection[]) Coupling.RESULT_SELECTIONS.get(arguments[0]);
                for (int i = 0; i < columns.length; i++) {
                    if (columns[i] != null && !isImmutable(columns[i])) {
                        columns[i] = decorate(columns[i], listener);
                    }
                }
            }
            return invocation.proceed();
        });
    }

    private static boolean isImmutable(SqlSelection column) {
        JdbcMappingContainer type = column.getExpressionType();
        return type != null
                && type.getJdbcTypeCount() == 1
                && ImmutableTypes.contains(
                        type.getSingleJdbcMapping().getJdbcJavaType().getJavaTypeClass());
    }

    private static SqlSelection decorate(SqlSelection column, Consumer<Object> listener) {
        return Proxies.of(SqlSelection.class, column, (method, arguments, invocation) -> {
            Object result = invocation.proceed();
            return result instanceof ValueExtractor<?> extractor ? new Extractor(extractor, listener) : result;
        });
    }

    private record Extractor(ValueExtractor<?> target, Consumer<Object> listener) implements ValueExtractor<Object> {
        @Override
        public @Nullable Object extract(ResultSet rows, int index, WrapperOptions options) throws SQLException {
            Object value = target.extract(rows, index, options);
            if (value != null && !ImmutableTypes.isLeaf(value)) {
                listener.accept(value);
            }
            return value;
        }

        @Override
        public @Nullable Object extract(CallableStatement call, int index, WrapperOptions options) throws SQLException {
            return target.extract(call, index, options);
        }

        @Override
        public @Nullable Object extract(CallableStatement call, String name, WrapperOptions options)
                throws SQLException {
            return target.extract(call, name, options);
        }
    }
}
