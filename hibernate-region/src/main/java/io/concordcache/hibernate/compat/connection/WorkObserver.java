package io.concordcache.hibernate.compat.connection;

import io.concordcache.hibernate.compat.reflect.Coupling;
import io.concordcache.hibernate.compat.reflect.Proxies;
import org.hibernate.engine.jdbc.spi.JdbcCoordinator;
import org.hibernate.engine.jdbc.spi.StatementPreparer;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.jspecify.annotations.Nullable;

/** Reports the calls of {@code doWork} on a session's connection, and the SQL of its queries and procedure calls. */
public final class WorkObserver {
    private WorkObserver() {}

    /** Is called on the session's thread. */
    public interface Listener {
        void beforeWork();

        /** Also follows a failure. */
        void afterWork(@Nullable Object result);

        void beforeStatement(String sql);
    }

    private record Reporter(Listener listener, StatementPreparer preparer) implements Proxies.Advice {
        @Override
        public @Nullable Object around(String method, Object[] arguments, Proxies.Invocation invocation)
                throws Throwable {
            if (!Coupling.COORDINATE_WORK.hasName(method)) {
                Object result = invocation.proceed();
                return result instanceof StatementPreparer ? preparer : result;
            }
            Object result = null;
            listener.beforeWork();
            try {
                result = invocation.proceed();
                return result;
            } finally {
                listener.afterWork(result);
            }
        }
    }

    /** Does nothing if the session's connection is already observed. */
    public static void observe(SharedSessionContractImplementor session, Listener listener) {
        JdbcCoordinator jdbc = session.getJdbcCoordinator();
        if (Proxies.isProxy(jdbc)) {
            return;
        }
        StatementPreparer preparer =
                Proxies.of(StatementPreparer.class, jdbc.getStatementPreparer(), (method, arguments, invocation) -> {
                    if (arguments != null && arguments[0] instanceof String sql) {
                        listener.beforeStatement(sql);
                    }
                    return invocation.proceed();
                });
        Proxies.decorate(Coupling.JDBC_COORDINATOR.member(), session, new Reporter(listener, preparer));
    }

    /** Returns the listener of the session's connection, which child sessions share, or null. */
    public static @Nullable Listener listenerOf(SharedSessionContractImplementor session) {
        return Proxies.adviceOf(session.getJdbcCoordinator()) instanceof Reporter reporter ? reporter.listener : null;
    }
}
