package io.concordcache.spring.cache;

import io.concordcache.hibernate.compat.ConnectionObserver;
import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.ConnectionProxy;
import org.springframework.jdbc.datasource.SimpleConnectionHandle;
import org.springframework.orm.jpa.EntityManagerFactoryInfo;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * A JDBC connection that Spring has bound to the calling thread. Loaded only with Spring JDBC.
 *
 * @param holder Spring's resource, which lasts for a transaction, or with open-in-view for a request
 */
record BoundConnection(Object holder, @Nullable DataSource source, Connection connection) {
    private static final System.Logger LOG = System.getLogger(BoundConnection.class.getName());
    private static final boolean HAS_HIBERNATE = Stream.of(
                    "org.springframework.orm.jpa.EntityManagerHolder", "org.hibernate.Session")
            .allMatch(name -> ClassUtils.isPresent(name, BoundConnection.class.getClassLoader()));

    /** Returns those that are in use. Acquires none, and never throws. */
    static List<BoundConnection> all() {
        List<BoundConnection> all = new ArrayList<>();
        TransactionSynchronizationManager.getResourceMap().forEach((key, holder) -> {
            try {
                BoundConnection bound = of(key, holder);
                if (bound != null && isFetched(bound.connection)) {
                    all.add(bound);
                }
            } catch (SQLException | IllegalAccessException | RuntimeException | LinkageError e) {
                LOG.log(System.Logger.Level.DEBUG, "The connection of a transaction could not be inspected", e);
            }
        });
        return all;
    }

    private static @Nullable BoundConnection of(Object key, Object holder) {
        // Any other handle acquires a connection when it is asked.
        if (holder instanceof ConnectionHolder jdbc
                && jdbc.getConnectionHandle() instanceof SimpleConnectionHandle handle) {
            return new BoundConnection(
                    holder, key instanceof DataSource source ? source : null, handle.getConnection());
        }
        return HAS_HIBERNATE ? Sessions.of(key, holder) : null;
    }

    /** Spring's lazy proxies have no method that tells this. */
    private static boolean isFetched(Connection connection) throws SQLException, IllegalAccessException {
        Connection proxy =
                connection.isWrapperFor(ConnectionProxy.class) ? connection.unwrap(ConnectionProxy.class) : null;
        if (proxy == null || !Proxy.isProxyClass(proxy.getClass())) {
            return true;
        }
        Object handler = Proxy.getInvocationHandler(proxy);
        Field field = ReflectionUtils.findField(handler.getClass(), "target", Connection.class);
        return field == null
                || !field.trySetAccessible()
                || (field.get(handler) instanceof Connection target && isFetched(target));
    }

    /** Loaded only with Hibernate. */
    private static final class Sessions {
        static @Nullable BoundConnection of(Object key, Object holder) {
            if (holder instanceof EntityManagerHolder jpa
                    && jpa.getEntityManager().isOpen()
                    && jpa.getEntityManager().getDelegate() instanceof SharedSessionContractImplementor session
                    && session.getJdbcCoordinator().getLogicalConnection().isPhysicallyConnected()) {
                return new BoundConnection(
                        holder,
                        key instanceof EntityManagerFactoryInfo unit ? unit.getDataSource() : null,
                        ConnectionObserver.connectionOf(session));
            }
            return null;
        }
    }
}
