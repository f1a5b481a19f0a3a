package io.concordcache.hibernate.compat.reflect;

import io.concordcache.raft.jdbc.DriverConnections;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.Objects;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.dialect.PostgreSQLDialect;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.EntityHolder;
import org.hibernate.engine.spi.EntityKey;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.internal.DefaultInitializeCollectionEventListener;
import org.hibernate.event.spi.AbstractEvent;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.resource.transaction.spi.TransactionCoordinator;
import org.hibernate.resource.transaction.spi.TransactionStatus;
import org.jspecify.annotations.Nullable;

/** Answers questions about a session and its connection for which there is no stable SPI. */
public final class SessionInternals {
    private static final ClassValue<Boolean> ABORTS_ON_ERROR = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> dialect) {
            return PostgreSQLDialect.class.isAssignableFrom(dialect)
                    || dialect.getSimpleName().matches("(?:Postgres|Cockroach).*");
        }
    };

    private SessionInternals() {}

    /** Returns null for a stateless session in Hibernate 6.6. */
    public static @Nullable SharedSessionContractImplementor sessionOf(AbstractEvent event) {
        return (SharedSessionContractImplementor) Coupling.EVENT_SESSION.getOrNull(event);
    }

    /** After a failed statement, PostgreSQL answers a commit with a rollback, and its driver reports success. */
    public static boolean isAborted(Connection connection) throws SQLException {
        if (DriverConnections.reportsAborts(connection)) {
            return DriverConnections.isAborted(connection);
        }
        try (Statement statement = connection.createStatement()) {
            return !statement.execute("select 1");
        }
    }

    public static boolean isAutoCommit(Connection connection) {
        try {
            return connection.getAutoCommit();
        } catch (SQLException e) {
            return false; // the statement will fail too
        }
    }

    /** Returns whether the session reads {@code @Temporal} and {@code @Audited} data as of another time. */
    public static boolean readsHistory(SharedSessionContractImplementor session) {
        return SessionHandles.temporalIdentifier(session.getLoadQueryInfluencers()) != null;
    }

    /** Returns whether the session reads and writes times differently from the others of its factory. */
    public static boolean hasOwnTimeZone(SharedSessionContractImplementor session) {
        return !Objects.equals(
                session.getJdbcTimeZone(),
                session.getFactory().getSessionFactoryOptions().getJdbcTimeZone());
    }

    /** Applies the read-only option of one load, if it has one, as a query does. Returns what restores the session's default. */
    public static Runnable applyReadOnly(SharedSessionContractImplementor session, @Nullable Boolean option) {
        PersistenceContext entities = session.getPersistenceContextInternal();
        if (option == null || option == entities.isDefaultReadOnly()) {
            return () -> {};
        }
        entities.setDefaultReadOnly(option);
        return () -> entities.setDefaultReadOnly(!option);
    }

    /** Returns whether the session has removed an entity, which it need not have loaded. */
    public static boolean isRemoved(SharedSessionContractImplementor session, EntityKey key) {
        PersistenceContext entities = session.getPersistenceContextInternal();
        Object entity = entities.getEntity(key);
        EntityEntry entry = entity == null ? null : entities.getEntry(entity);
        return entry == null
                ? entities.containsDeletedUnloadedEntityKey(key)
                : entry.getStatus().isDeletedOrGone();
    }

    /** Initializes a collection for which its loader has found no rows. */
    public static void completeIfEmpty(
            SharedSessionContractImplementor session, PersistentCollection<?> collection, CollectionPersister role) {
        DefaultInitializeCollectionEventListener.handlePotentiallyEmptyCollection(
                collection, session.getPersistenceContextInternal(), collection.getKey(), role);
    }

    /** Returns whether a hit would make a stateless session forget the query that it is reading. */
    public static boolean losesRunningQueryOnHit(SharedSessionContractImplementor stateless) {
        PersistenceContext entities = stateless.getPersistenceContextInternal();
        if (entities.isLoadFinished() || HibernateVersion.isAtLeast(7, 4)) {
            return false;
        }
        // A procedure's rows have no load context.
        Map<EntityKey, EntityHolder> holders = entities.getEntityHoldersByKey();
        return !entities.getLoadContexts().isLoadingFinished()
                || (holders != null && holders.values().stream().anyMatch(each -> each.getEntityInitializer() != null));
    }

    /** Returns whether a failed statement makes the database refuse the rest of the transaction. */
    public static boolean abortsOnError(SharedSessionContractImplementor session) {
        return ABORTS_ON_ERROR.get(session.getJdbcServices().getDialect().getClass());
    }

    /** A session joins a JTA transaction while its coordinator is being constructed. */
    public static boolean usesJta(SharedSessionContractImplementor session) {
        TransactionCoordinator coordinator = session.getTransactionCoordinator();
        return coordinator == null
                || coordinator.getTransactionCoordinatorBuilder().isJta();
    }

    /** Returns false once the database has ended the transaction, and Hibernate reports that. */
    public static boolean isBeforeCompletion(SharedSessionContractImplementor session) {
        try {
            TransactionStatus status = session.getTransactionCoordinator()
                    .getTransactionDriverControl()
                    .getStatus();
            return status == TransactionStatus.ACTIVE || status == TransactionStatus.MARKED_ROLLBACK;
        } catch (RuntimeException e) {
            return true; // JTA does not know the status
        }
    }
}
