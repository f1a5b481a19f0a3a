package io.concordcache.hibernate.compat.jdbc;

import java.io.Serializable;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Replaces the connections of a data source, and keeps its pool's interfaces. Thread-safe. */
@SuppressWarnings("serial") // serializable if its parts are, as those of a passivated bean
public final class DataSourceProxy implements InvocationHandler, Serializable {
    private static final long serialVersionUID = 1;

    private final DataSource target;
    private final UnaryOperator<Connection> observer;

    private DataSourceProxy(DataSource target, UnaryOperator<Connection> observer) {
        this.target = target;
        this.observer = observer;
    }

    public static DataSource of(DataSource target, UnaryOperator<Connection> observer) {
        return (DataSource) DriverProxies.of(target, new DataSourceProxy(target, observer));
    }

    /** Returns null unless the data source is such a proxy. */
    public static @Nullable DataSource targetOf(DataSource source) {
        return Proxy.isProxyClass(source.getClass())
                        && Proxy.getInvocationHandler(source) instanceof DataSourceProxy proxy
                ? proxy.target
                : null;
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        return switch (method.getName()) {
            // A transaction manager finds its connection by the data source, of which each injection has another proxy.
            case "equals" -> arguments[0] instanceof DataSource other && target.equals(targetOf(other));
            case "isWrapperFor" ->
                ((Class<?>) arguments[0]).isInstance(target) || target.isWrapperFor((Class<?>) arguments[0]);
            case "unwrap" -> {
                Class<?> type = (Class<?>) arguments[0];
                yield type.isInstance(proxy) ? proxy : type.isInstance(target) ? target : target.unwrap(type);
            }
            default -> {
                Object result = DriverProxies.forward(target, method, arguments);
                yield result instanceof Connection connection ? observer.apply(connection) : result;
            }
        };
    }
}
