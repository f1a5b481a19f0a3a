package io.concordcache.hibernate.compat.connection;

import io.concordcache.hibernate.compat.jdbc.ObservedConnections;
import io.concordcache.hibernate.compat.query.GeneratedSelect;
import io.concordcache.hibernate.compat.reflect.Coupling;
import io.concordcache.hibernate.compat.reflect.Proxies;
import io.concordcache.hibernate.compat.reflect.SessionHandles;
import java.sql.Connection;
import java.util.function.Consumer;
import org.hibernate.engine.jdbc.spi.JdbcCoordinator;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.resource.jdbc.internal.LogicalConnectionProvidedImpl;
import org.hibernate.resource.jdbc.spi.LogicalConnectionImplementor;
import org.hibernate.service.ServiceRegistry;
import org.hibernate.sql.exec.spi.ExecutionContext;
import org.hibernate.sql.exec.spi.JdbcOperationQuery;
import org.jspecify.annotations.Nullable;

/** Reports who takes a session's JDBC connection. The connection itself is not wrapped, because applications cast it to their driver's class. */
public final class ConnectionObserver {
    /** Is called on the session's thread, before the user gets the connection. */
    public interface Listener {
        void onUse(SharedSessionContractImplementor owner, Connection connection, ConnectionUser user);
    }

    private final ConnectionUserFinder.Environment environment;
    private final Listener listener;

    public ConnectionObserver(ServiceRegistry services, SpringIsolation spring, Listener listener) {
        this.environment = new ConnectionUserFinder.Environment(() -> new SpringConnections(services), spring);
        this.listener = listener;
    }

    /** Calls {@code onOpen} from the constructor of each session that has a connection of its own. */
    public static void install(SessionFactoryImplementor factory, Consumer<SharedSessionContractImplementor> onOpen) {
        Object holder =
                Coupling.COORDINATOR_BUILDER.isMemberOf(factory) ? factory : Coupling.SESSION_SERVICES.get(factory);
        Proxies.decorate(Coupling.COORDINATOR_BUILDER.member(), holder, (method, arguments, invocation) -> {
            if (Coupling.BUILD_COORDINATOR.hasName(method)
                    && arguments[1] instanceof SharedSessionContractImplementor session) {
                onOpen.accept(session);
            }
            return invocation.proceed();
        });
    }

    /** Announces any new session, also one that shares another's connection. */
    public void beforeOpen() {
        environment.setOpeningSession(true);
    }

    /** Does nothing if the session's connection is already observed. */
    public void observe(SharedSessionContractImplementor session) {
        environment.setOpeningSession(false);
        JdbcCoordinator jdbc = session.getJdbcCoordinator();
        LogicalConnectionImplementor target = jdbc.getLogicalConnection();
        if (!(target instanceof ObservedConnection)) {
            ConnectionUserFinder users = new ConnectionUserFinder(session, environment);
            session.getEventListenerManager().addListener(users);
            SessionHandles.setLogicalConnection(
                    jdbc,
                    new ObservedConnection(
                            target, users, (connection, user) -> listener.onUse(session, connection, user)));
        }
    }

    /** Announces the start or end of an operation, which may not need the connection. */
    public static void onOperation(SharedSessionContractImplementor session) {
        if (session.getJdbcCoordinator().getLogicalConnection() instanceof ObservedConnection observed) {
            observed.onOperation();
        }
    }

    public static void beforeSelect(JdbcOperationQuery select, ExecutionContext execution) {
        SharedSessionContractImplementor session = execution.getSession();
        if (session.getJdbcCoordinator().getLogicalConnection() instanceof ObservedConnection observed) {
            observed.onOperation();
            observed.users.beforeSelect(session, GeneratedSelect.isLoader(select, execution));
        }
    }

    /** Precedes the preparation of each procedure call. */
    public static void beforeCall(SharedSessionContractImplementor session, @Nullable DeclaredCall call) {
        if (session.getJdbcCoordinator().getLogicalConnection() instanceof ObservedConnection observed) {
            observed.beforeCall(call);
        }
    }

    public static void onCursorOpened(SharedSessionContractImplementor session) {
        if (session.getJdbcCoordinator().getLogicalConnection() instanceof ObservedConnection observed) {
            observed.users.onCursorOpened();
        }
    }

    public static void onTransactionBegin(SharedSessionContractImplementor session) {
        JdbcCoordinator jdbc = session.getJdbcCoordinator(); // null while the session is being constructed
        if (jdbc != null && jdbc.getLogicalConnection() instanceof ObservedConnection observed) {
            observed.onTransactionBegin();
        }
    }

    /** Returns whether the session holds a connection, without announcing a use of it. */
    public static boolean isConnected(SharedSessionContractImplementor session) {
        return logicalConnection(session).isPhysicallyConnected();
    }

    /** Returns the session's connection, and acquires it if necessary, without reporting that. */
    public static Connection connectionOf(SharedSessionContractImplementor session) {
        return logicalConnection(session).getPhysicalConnection();
    }

    /** As {@link #connectionOf}, for a statement of Concord's own, which may fix the transaction's snapshot. */
    public static Connection connectionForOwnSql(SharedSessionContractImplementor session) {
        if (session.getJdbcCoordinator().getLogicalConnection() instanceof ObservedConnection observed) {
            observed.hasOwnSql = true;
        }
        return connectionOf(session);
    }

    /** Returns whether {@link #connectionForOwnSql} was called in the current transaction. */
    public static boolean hasOwnSql(SharedSessionContractImplementor session) {
        return session.getJdbcCoordinator().getLogicalConnection() instanceof ObservedConnection observed
                && observed.hasOwnSql;
    }

    /** Returns whether the application has opened the session with its own connection. */
    public static boolean isProvided(SharedSessionContractImplementor session) {
        return logicalConnection(session) instanceof LogicalConnectionProvidedImpl;
    }

    /** Returns whether the application has supplied a connection whose statements the JDBC observer does not see. */
    public static boolean isUnobserved(SharedSessionContractImplementor session) {
        return isProvided(session) && isConnected(session) && !ObservedConnections.isObserved(connectionOf(session));
    }

    private static LogicalConnectionImplementor logicalConnection(SharedSessionContractImplementor session) {
        LogicalConnectionImplementor connection = session.getJdbcCoordinator().getLogicalConnection();
        return connection instanceof ObservedConnection observed ? observed.target : connection;
    }
}
