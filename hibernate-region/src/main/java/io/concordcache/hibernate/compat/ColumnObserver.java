package io.concordcache.hibernate.compat;

import io.concordcache.hibernate.compat.query.CacheableExecution;
import io.concordcache.hibernate.compat.query.GeneratedSelect;
import io.concordcache.hibernate.compat.query.QueryInput;
import io.concordcache.hibernate.compat.reflect.Coupling;
import io.concordcache.hibernate.compat.reflect.HibernateVersion;
import io.concordcache.hibernate.compat.reflect.Members;
import io.concordcache.hibernate.compat.reflect.Proxies;
import io.concordcache.hibernate.compat.statement.StatementListener;
import io.concordcache.raft.marshal.ImmutableTypes;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.sql.CallableStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.Function;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.metamodel.mapping.JdbcMapping;
import org.hibernate.metamodel.mapping.JdbcMappingContainer;
import org.hibernate.sql.exec.spi.ExecutionContext;
import org.hibernate.sql.exec.spi.JdbcOperationQuery;
import org.hibernate.sql.exec.spi.JdbcParameterBindings;
import org.hibernate.sql.exec.spi.JdbcSelectExecutor;
import org.hibernate.sql.results.jdbc.spi.JdbcValues;
import org.hibernate.sql.results.spi.ResultsConsumer;
import org.hibernate.sql.results.spi.RowReader;
import org.hibernate.type.descriptor.ValueExtractor;
import org.hibernate.type.descriptor.WrapperOptions;
import org.jspecify.annotations.Nullable;

/** Reports what a cacheable query sends to the database, and the mutable values that it reads, before the application gets them. */
final class ColumnObserver {
    /** These versions size their map of the cached columns by the used ones, so such a native query must not be put. */
    private static final boolean FAILS_ON_UNUSED_COLUMNS =
            HibernateVersion.isAtLeast(7, 0) && !HibernateVersion.isAtLeast(7, 2);

    private ColumnObserver() {}

    /** @param listeners returns null for a session factory with another cache */
    static JdbcSelectExecutor decorate(
            JdbcSelectExecutor executor, Function<SessionFactoryImplementor, @Nullable StatementListener> listeners) {
        InvocationHandler handler = (proxy, method, arguments) -> {
            if (arguments != null && arguments.length > 2 && arguments[2] instanceof ExecutionContext execution) {
                StatementListener listener =
                        listeners.apply(execution.getSession().getFactory());
                int last = arguments.length - 1;
                if (listener != null && arguments[last] instanceof ResultsConsumer<?, ?> consumer) {
                    if (consumer.canResultsBeCached()) {
                        reportInput(arguments, execution, listener);
                    }
                    arguments[last] = decorate(
                            consumer,
                            (JdbcOperationQuery) arguments[0],
                            execution,
                            (type, value) -> listener.onMutableColumn(execution, type, value));
                } else if (listener != null && method.isDefault()) { // which adds the consumer
                    return InvocationHandler.invokeDefault(proxy, method, arguments);
                }
            }
            return new Proxies.Invocation(executor, method, arguments).proceed();
        };
        return (JdbcSelectExecutor) Proxy.newProxyInstance(
                JdbcSelectExecutor.class.getClassLoader(), new Class<?>[] {JdbcSelectExecutor.class}, handler);
    }

    private static void reportInput(Object[] arguments, ExecutionContext execution, StatementListener listener) {
        QueryInput input = QueryInput.of(
                (JdbcOperationQuery) arguments[0],
                (JdbcParameterBindings) arguments[1],
                execution,
                arguments[3],
                (Class<?>) arguments[4]);
        if (input != null) {
            listener.onCacheableQuery(execution, input);
        }
    }

    private interface ColumnListener {
        void accept(@Nullable JdbcMapping type, Object value);
    }

    private static Object decorate(
            ResultsConsumer<?, ?> consumer,
            JdbcOperationQuery select,
            ExecutionContext execution,
            ColumnListener listener) {
        return Proxies.of(ResultsConsumer.class, consumer, (method, arguments, invocation) -> {
            if (arguments == null) {
                return invocation.proceed();
            }
            boolean isHit = !Coupling.RESULT_PUTS.isMemberOf(arguments[0]);
            if (!isHit && FAILS_ON_UNUSED_COLUMNS && hasUnusedColumns(arguments[0])) {
                Members.set(Coupling.RESULT_PUTS.member(), arguments[0], null);
            }
            boolean isPut = !isHit && Coupling.RESULT_PUTS.getOrNull(arguments[0]) != null;
            if (execution instanceof CacheableExecution implied && (isHit || isPut)) {
                implied.setOutcome(isHit ? CacheableExecution.Outcome.HIT : CacheableExecution.Outcome.MISS);
            }
            if (isPut) {
                Object[] columns = (Object[]) Coupling.RESULT_SELECTIONS.get(arguments[0]);
                for (int i = 0; i < columns.length; i++) {
                    if (columns[i] != null && !isImmutable(columns[i])) {
                        columns[i] = decorateColumn(columns[i], listener);
                    }
                }
                int last = arguments.length - 1;
                if (arguments[last] instanceof RowReader<?> reader
                        && GeneratedSelect.uncacheableValueOf(select) == null) {
                    arguments[last] = CompleteRows.decorate(reader, (JdbcValues) arguments[0], columns);
                }
            }
            return invocation.proceed();
        });
    }

    private static boolean hasUnusedColumns(Object values) {
        return Arrays.asList((Object[]) Coupling.RESULT_SELECTIONS.get(values)).contains(null);
    }

    private static boolean isImmutable(Object column) {
        JdbcMapping type = typeOf(column);
        return type != null && ImmutableTypes.contains(type.getJdbcJavaType().getJavaTypeClass());
    }

    private static @Nullable JdbcMapping typeOf(Object column) {
        JdbcMappingContainer type = (JdbcMappingContainer) Coupling.SELECTION_TYPE.getOrNull(column);
        return type != null && type.getJdbcTypeCount() == 1 ? type.getSingleJdbcMapping() : null;
    }

    private static Object decorateColumn(Object column, ColumnListener listener) {
        JdbcMapping type = typeOf(column);
        Consumer<Object> ofColumn = value -> listener.accept(type, value);
        return Proxies.of(Coupling.SELECTION_TYPE.owner(), column, (method, arguments, invocation) -> {
            Object result = invocation.proceed();
            return result instanceof ValueExtractor<?> extractor ? new Extractor(extractor, ofColumn) : result;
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
