package io.concordcache.hibernate.compat;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.hibernate.HibernateException;
import org.hibernate.engine.jdbc.spi.JdbcServices;
import org.hibernate.engine.spi.ExceptionConverter;
import org.hibernate.resource.jdbc.spi.LogicalConnectionImplementor;
import org.hibernate.resource.jdbc.spi.PhysicalConnectionHandlingMode;
import org.hibernate.sql.exec.spi.JdbcMutationExecutor;
import org.hibernate.sql.exec.spi.JdbcSelectExecutor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A handwritten decorator must forward each method that this version of Hibernate has, also one with a default. */
@Tag("each-version")
class DecoratorsTest {
    private record Call(Method method, List<Object> arguments) {}

    private final List<Call> received = new ArrayList<>();

    private <T> T recording(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    if (method.getName().equals("equals")) {
                        return proxy == arguments[0];
                    }
                    received.add(new Call(method, arguments == null ? List.of() : Arrays.asList(arguments)));
                    return sample(method.getReturnType());
                }));
    }

    private final Map<Class<?>, Object> samples = new HashMap<>(Map.of(
            boolean.class,
            true,
            String.class,
            "text",
            RuntimeException.class,
            new IllegalStateException(),
            HibernateException.class,
            new HibernateException("failed"),
            SQLException.class,
            new SQLException(),
            PhysicalConnectionHandlingMode.class,
            PhysicalConnectionHandlingMode.DELAYED_ACQUISITION_AND_HOLD));

    private Object sample(Class<?> type) {
        return samples.computeIfAbsent(type, first -> type.isInterface() ? recording(type) : null);
    }

    private void assertForwards(Class<?> type, Object decorator, String... replaced)
            throws ReflectiveOperationException {
        for (Method method : type.getMethods()) {
            Object[] arguments =
                    Stream.of(method.getParameterTypes()).map(this::sample).toArray();
            received.clear();
            Object result = method.invoke(decorator, arguments);

            assertThat(received)
                    .isEqualTo(
                            List.of(replaced).contains(method.getName())
                                    ? List.of()
                                    : List.of(new Call(method, Arrays.asList(arguments))));
            assertThat(result).as("the result of %s", method).isEqualTo(sample(method.getReturnType()));
        }
    }

    @Test
    void theServicesReplaceOnlyTheExecutors() throws ReflectiveOperationException {
        JdbcServices decorator = new DecoratedJdbcServices(
                recording(JdbcServices.class),
                (JdbcSelectExecutor) sample(JdbcSelectExecutor.class),
                (JdbcMutationExecutor) sample(JdbcMutationExecutor.class),
                new ProcedureObserver(factory -> null));
        assertForwards(JdbcServices.class, decorator, "getJdbcSelectExecutor", "getJdbcMutationExecutor");
    }

    @Test
    void theConnectionReportsOnlyItsUse() throws ReflectiveOperationException {
        List<ConnectionUser> uses = new ArrayList<>();
        ConnectionUserFinder users = new ConnectionUserFinder(null, new ConnectionUserFinder.Environment(null, null));
        assertForwards(
                LogicalConnectionImplementor.class,
                new ObservedConnection(
                        recording(LogicalConnectionImplementor.class), users, (connection, user) -> uses.add(user)));
        assertThat(uses).containsExactly(ConnectionUser.APPLICATION);
    }

    @Test
    void theConverterReportsEachFailure() throws ReflectiveOperationException {
        List<Throwable> failures = new ArrayList<>();
        List<Throwable> ofCommits = new ArrayList<>();
        assertForwards(
                ExceptionConverter.class,
                new FailureObserver(recording(ExceptionConverter.class), failures::add, ofCommits::add));
        assertThat(failures).hasSameSizeAs(ExceptionConverter.class.getMethods());
        assertThat(ofCommits).hasSize(1);
    }
}
