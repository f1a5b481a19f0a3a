package io.concordcache.hibernate.compat;

import java.sql.Connection;
import java.util.function.Consumer;
import org.hibernate.SessionEventListener;
import org.hibernate.engine.jdbc.spi.JdbcCoordinator;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.resource.jdbc.internal.LogicalConnectionProvidedImpl;
import org.hibernate.resource.jdbc.spi.LogicalConnectionImplementor;
import org.hibernate.sql.exec.internal.JdbcSelectExecutorStandardImpl;

/** Reports who takes a session's JDBC connection. The connection itself is not wrapped, because applications cast it to their driver's class. */
public final class ConnectionObserver {
    private ConnectionObserver() {}

    /** Who has asked for the connection. */
    public enum User {
        /** To run a statement, or to create a value for one. */
        HIBERNATE,
        /** Spring, to set a transaction's isolation level or read-only flag. */
        SPRING_BEGIN,
        /** Spring, to reset them, or Hibernate before it looks into the query cache. */
        NO_STATEMENT,
        /** {@code JdbcTemplate} or a nested transaction, which may keep the connection. */
        SPRING_JDBC,
        /** Any other code, usually by {@code doWork}. It may keep the connection. */
        APPLICATION
    }

    /** Is called on the session's thread, before the user gets the connection. */
    public interface Listener {
        void onUse(SharedSessionContractImplementor owner, Connection connection, User user);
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

    /** Does nothing if the session's connection is already observed. */
    public static void observe(SharedSessionContractImplementor session, Listener listener) {
        JdbcCoordinator jdbc = session.getJdbcCoordinator();
        if (Proxies.isProxy(jdbc.getLogicalConnection())) {
            return;
        }
        UserFinder users = new UserFinder(session);
        Proxies.decorate(Coupling.LOGICAL_CONNECTION.member(), jdbc, (method, arguments, invocation) -> {
            Object result = invocation.proceed();
            if (Coupling.PHYSICAL_CONNECTION.hasName(method) && result instanceof Connection connection) {
                listener.onUse(session, connection, users.find());
            }
            return result;
        });
    }

    /** Returns the session's connection, and acquires it if necessary, without reporting that. */
    public static Connection connectionOf(SharedSessionContractImplementor session) {
        return logicalConnection(session).getPhysicalConnection();
    }

    /** Returns whether the application has opened the session with its own connection. */
    public static boolean isProvided(SharedSessionContractImplementor session) {
        return logicalConnection(session) instanceof LogicalConnectionProvidedImpl;
    }

    private static LogicalConnectionImplementor logicalConnection(SharedSessionContractImplementor session) {
        return (LogicalConnectionImplementor)
                Proxies.targetOf(session.getJdbcCoordinator().getLogicalConnection());
    }

    /** Spares the stack walk for each statement after the session's first, because Hibernate announces them. */
    private static final class UserFinder implements SessionEventListener {
        private static final long serialVersionUID = 1;

        private final transient SharedSessionContractImplementor session;
        private boolean isListening;
        private boolean isPreparing;

        UserFinder(SharedSessionContractImplementor session) {
            this.session = session;
        }

        User find() {
            User user = isPreparing ? User.HIBERNATE : user();
            isPreparing = false;
            if (user == User.HIBERNATE && !isListening) {
                isListening = true;
                session.getEventListenerManager().addListener(this);
            }
            return user;
        }

        @Override
        public void jdbcPrepareStatementStart() {
            isPreparing = true;
        }

        @Override
        public void jdbcPrepareStatementEnd() {
            isPreparing = false;
        }
    }

    private static User user() {
        return StackWalker.getInstance()
                .walk(frames -> frames.dropWhile(
                                frame -> frame.getClassName().startsWith(ConnectionObserver.class.getPackageName()))
                        .skip(1) // the proxy
                        .findFirst()
                        .map(ConnectionObserver::userAt)
                        .orElse(User.APPLICATION));
    }

    private static User userAt(StackWalker.StackFrame caller) {
        String type = caller.getClassName();
        if (SpringCoupling.isOrmClass(type)) {
            String method = caller.getMethodName();
            if (SpringCoupling.JPA_BEGIN.hasName(method) || SpringCoupling.NATIVE_BEGIN.hasName(method)) {
                return User.SPRING_BEGIN;
            }
            return SpringCoupling.JPA_RESET.hasName(method) || SpringCoupling.NATIVE_RESET.hasName(method)
                    ? User.NO_STATEMENT
                    : User.SPRING_JDBC;
        }
        if (type.equals(JdbcSelectExecutorStandardImpl.class.getName())) {
            return User.NO_STATEMENT;
        }
        boolean runsWork = type.equals(
                Coupling.LOGICAL_CONNECTION.member().getDeclaringClass().getName());
        return type.startsWith("org.hibernate.") && !runsWork ? User.HIBERNATE : User.APPLICATION;
    }
}
