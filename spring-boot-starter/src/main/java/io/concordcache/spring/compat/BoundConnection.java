package io.concordcache.spring.compat;

import io.concordcache.hibernate.compat.connection.ConnectionObserver;
import io.concordcache.raft.jdbc.DriverConnections;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.SimpleConnectionHandle;
import org.springframework.orm.jpa.EntityManagerFactoryInfo;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * A JDBC connection that Spring has bound to the calling thread. Loaded only with Spring JDBC.
 *
 * @param holder Spring's resource, which lasts for a transaction, or with open-in-view for a request
 */
public record BoundConnection(Object holder, @Nullable DataSource source, Connection connection) {
    private static final Logger LOG = LoggerFactory.getLogger(BoundConnection.class);

    /** Returns those that are in use. Acquires none, and never throws. */
    public static List<BoundConnection> all() {
        List<BoundConnection> all = new ArrayList<>();
        TransactionSynchronizationManager.getResourceMap().forEach((key, holder) -> {
            try {
                BoundConnection bound = of(key, holder);
                if (bound != null && LazyConnections.isFetched(bound.connection)) {
                    all.add(bound);
                }
            } catch (SQLException | RuntimeException | LinkageError e) {
                LOG.debug("The connection of a transaction could not be inspected", e);
            }
        });
        return all;
    }

    /** Returns false if the calling thread's transaction, which has this resource, is known to have no uncommitted writes. */
    public static boolean mayHaveWritten(@Nullable Object holder) {
        boolean isVisible =
                holder instanceof ConnectionHolder || (SpringCheck.HAS_HIBERNATE && Sessions.isOfHibernate(holder));
        return !isVisible || all().stream().anyMatch(bound -> DriverConnections.mayHaveWritten(bound.connection));
    }

    private static @Nullable BoundConnection of(Object key, Object holder) {
        // Any other handle acquires a connection when it is asked.
        if (holder instanceof ConnectionHolder jdbc
                && jdbc.getConnectionHandle() instanceof SimpleConnectionHandle handle) {
            return new BoundConnection(
                    holder, key instanceof DataSource source ? source : null, handle.getConnection());
        }
        return SpringCheck.HAS_HIBERNATE ? Sessions.of(key, holder) : null;
    }

    /** Loaded only with Hibernate. */
    private static final class Sessions {
        static boolean isOfHibernate(@Nullable Object holder) {
            return holder instanceof EntityManagerHolder jpa
                    && jpa.getEntityManager().isOpen()
                    && jpa.getEntityManager().getDelegate() instanceof SharedSessionContractImplementor;
        }

        static @Nullable BoundConnection of(Object key, Object holder) {
            if (holder instanceof EntityManagerHolder jpa
                    && jpa.getEntityManager().isOpen()
                    && jpa.getEntityManager().getDelegate() instanceof SharedSessionContractImplementor session
                    && ConnectionObserver.isConnected(session)) {
                return new BoundConnection(
                        holder,
                        key instanceof EntityManagerFactoryInfo unit ? unit.getDataSource() : null,
                        ConnectionObserver.connectionOf(session));
            }
            return null;
        }
    }
}
