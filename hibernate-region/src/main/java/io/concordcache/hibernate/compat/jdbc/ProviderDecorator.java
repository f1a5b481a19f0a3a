package io.concordcache.hibernate.compat.jdbc;

import io.concordcache.hibernate.compat.reflect.Proxies;
import io.concordcache.raft.jdbc.DriverConnections;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.function.Function;
import java.util.function.Predicate;
import org.hibernate.engine.jdbc.connections.spi.ConnectionProvider;
import org.hibernate.engine.jdbc.connections.spi.MultiTenantConnectionProvider;
import org.jspecify.annotations.Nullable;

/** Makes Hibernate's connection providers hand out proxies, and take the originals back. Thread-safe. */
public final class ProviderDecorator {
    private final Function<Connection, ConnectionAdvice> advices;
    private final Predicate<ConnectionAdvice> isOwn;

    /**
     * Creates a decorator for the providers of one service registry.
     *
     * @param advices is asked for each connection that is not observed yet
     * @param isOwn recognizes its results
     */
    public ProviderDecorator(Function<Connection, ConnectionAdvice> advices, Predicate<ConnectionAdvice> isOwn) {
        this.advices = advices;
        this.isOwn = isOwn;
    }

    public ConnectionProvider decorate(ConnectionProvider provider) {
        return Proxies.of(ConnectionProvider.class, provider, this::around);
    }

    public MultiTenantConnectionProvider<?> decorate(MultiTenantConnectionProvider<?> provider) {
        return Proxies.of(MultiTenantConnectionProvider.class, provider, this::around);
    }

    /** The methods for read-only connections exist only in some versions of Hibernate. */
    private @Nullable Object around(String name, Object @Nullable [] arguments, Proxies.Invocation invocation)
            throws Throwable {
        if (arguments != null && arguments[arguments.length - 1] instanceof Connection returned) {
            ConnectionAdvice advice = ConnectionProxy.adviceOf(returned);
            if (advice != null && isOwn.test(advice)) {
                ConnectionProxy.close(returned, original -> release(invocation, arguments, original));
                return null;
            }
        }
        Object result = BackgroundLoans.proceed(invocation);
        return result instanceof Connection connection && !(connection instanceof DriverConnections.Observed)
                ? ConnectionProxy.of(connection, advices.apply(connection))
                : result;
    }

    private static void release(Proxies.Invocation invocation, Object[] arguments, Connection original)
            throws SQLException {
        arguments[arguments.length - 1] = original;
        var _ = DriverProxies.call(invocation.target(), invocation.method(), arguments)
                .run();
    }
}
