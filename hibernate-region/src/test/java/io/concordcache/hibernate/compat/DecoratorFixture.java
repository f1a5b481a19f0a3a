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
import org.hibernate.ConnectionReleaseMode;
import org.hibernate.HibernateException;
import org.hibernate.resource.jdbc.spi.PhysicalConnectionHandlingMode;

/** A handwritten decorator must forward each method that this version of Hibernate has, also one with a default. */
public abstract class DecoratorFixture {
    private record Call(Method method, List<Object> arguments) {}

    private final List<Call> received = new ArrayList<>();

    protected <T> T recording(Class<T> type) {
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
            ConnectionReleaseMode.class,
            ConnectionReleaseMode.ON_CLOSE,
            PhysicalConnectionHandlingMode.class,
            PhysicalConnectionHandlingMode.DELAYED_ACQUISITION_AND_HOLD));

    protected Object sample(Class<?> type) {
        return samples.computeIfAbsent(type, first -> type.isInterface() ? recording(type) : null);
    }

    protected void assertForwards(Class<?> type, Object decorator, String... replaced)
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
}
