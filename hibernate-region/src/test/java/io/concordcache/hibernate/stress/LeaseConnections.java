package io.concordcache.hibernate.stress;

import com.zaxxer.hikari.HikariDataSource;
import io.concordcache.hibernate.stress.FaultyStore.Canary;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.regex.Pattern;

/** A pool that reports the statements of a commit through the outbox, and rewrites them for the lease's canaries. */
final class LeaseConnections extends HikariDataSource {
    private static final Pattern SHARE_LOCK = Pattern.compile(" (for share|lock in share mode)");
    private static final ThreadLocal<Boolean> OUTBOX_WRITTEN = ThreadLocal.withInitial(() -> false);

    private final Canary canary;

    LeaseConnections(String url, Canary canary) {
        this.canary = canary;
        setJdbcUrl(url);
    }

    /** Returns whether this thread has inserted outbox rows since the previous call. */
    static boolean takeOutboxWritten() {
        boolean written = OUTBOX_WRITTEN.get();
        OUTBOX_WRITTEN.remove();
        return written;
    }

    @Override
    public Connection getConnection() throws SQLException {
        Connection connection = super.getConnection();
        return proxy(
                Connection.class,
                (proxy, method, arguments) -> method.getName().equals("prepareStatement")
                        ? prepare(connection, method, arguments)
                        : call(connection, method, arguments));
    }

    private Object prepare(Connection connection, Method method, Object[] arguments) throws Throwable {
        String sql = (String) arguments[0];
        boolean readsToken = sql.startsWith("select token") && sql.contains("concord_lease");
        if (readsToken && canary == Canary.NO_SHARE_LOCK) {
            arguments[0] = SHARE_LOCK.matcher(sql).replaceFirst("");
        } else if (readsToken && canary == Canary.NO_LEASE_WAIT) {
            arguments[0] = sql.replace("select token", "select '1'");
        }
        Object statement = call(connection, method, arguments);
        if (readsToken && SHARE_LOCK.matcher(sql).find()) {
            return afterExecution(statement, OutboxStep.SHARE_LOCKED::reach);
        }
        if (sql.startsWith("insert into concord_outbox")) {
            return afterExecution(statement, () -> {
                OUTBOX_WRITTEN.set(true);
                OutboxStep.ROWS_INSERTED.reach();
            });
        }
        return statement;
    }

    private static PreparedStatement afterExecution(Object statement, Runnable action) {
        return proxy(PreparedStatement.class, (proxy, method, arguments) -> {
            Object result = call(statement, method, arguments);
            if (method.getName().startsWith("execute")) {
                action.run();
            }
            return result;
        });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(
                Proxy.newProxyInstance(LeaseConnections.class.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static Object call(Object target, Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
