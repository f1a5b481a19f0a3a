package io.concordcache.raft.jdbc;

import com.github.benmanes.caffeine.cache.Caffeine;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds the driver's connection behind pools and proxies. */
public final class DriverConnections {
    private static final int NETWORK_TIMEOUT_MILLIS = 15_000;

    private static final int MAX_WRAPPERS = 8;

    /** For pools that unwrap only to a type that their own connections lack. */
    private static final ClassValue<List<Class<?>>> DRIVER_TYPES = new ClassValue<>() {
        @Override
        protected List<Class<?>> computeValue(Class<?> wrapper) {
            List<Class<?>> types = new ArrayList<>();
            for (String name : List.of(
                    "org.postgresql.PGConnection", "com.mysql.cj.jdbc.JdbcConnection", "org.mariadb.jdbc.Connection")) {
                try {
                    types.add(Class.forName(name, false, wrapper.getClassLoader()));
                } catch (ClassNotFoundException | LinkageError ignored) {
                    // The application does not have this driver.
                }
            }
            return types;
        }
    };

    /** Concord's own proxy of a connection. Unwrapping it to a driver's class would count as a write of everything. */
    public interface Observed {
        Connection observedConnection();
    }

    private DriverConnections() {}

    /** Returns the innermost connection that can be reached. Makes a lazy proxy fetch its target. Sends nothing, and never throws. */
    @SuppressWarnings("ReferenceEquality") // a proxy may equal its target
    public static Connection of(Connection connection) {
        Connection current = connection;
        for (int i = 0; i < MAX_WRAPPERS; i++) {
            Connection outer = current;
            current = orElse(
                    outer,
                    () -> outer.isWrapperFor(Observed.class)
                            ? outer.unwrap(Observed.class).observedConnection()
                            : outer);
            if (current == outer) {
                current = orElse(outer, () -> outer.unwrap(Connection.class));
            }
            if (current == outer) {
                current = orElse(outer, () -> unwrapToDriverType(outer));
            }
            if (current == outer) {
                current = orElse(outer, () -> outer.getMetaData().getConnection());
            }
            if (current == outer) {
                break;
            }
        }
        return current;
    }

    /** Returns whether PostgreSQL will answer a commit with a rollback, which its driver reports as a success. Sends nothing, and never throws. */
    public static boolean isAborted(Connection connection) {
        return "FAILED".equals(transactionState(connection));
    }

    /** Returns whether PostgreSQL's own driver reports that no transaction is open. Sends nothing, and never throws. */
    public static boolean isIdle(Connection connection) {
        return "IDLE".equals(transactionState(connection));
    }

    /**
     * Returns false if the connection is known to have no uncommitted writes. PostgreSQL and MySQL refuse them on a read-only connection, and H2
     * can be asked. Other drivers may take the flag as a hint. Runs no statement, and never throws.
     */
    public static boolean mayHaveWritten(Connection connection) {
        Connection driver = of(connection);
        Class<?> type = driver.getClass();
        try {
            if (driver.getAutoCommit()) {
                return false;
            } else if (type.getName().startsWith("org.postgresql.")) {
                // Unlike isReadOnly, this respects the option readOnlyMode=ignore.
                return !(boolean) type.getMethod("hintReadOnly").invoke(driver);
            } else if (type.getName().startsWith("com.mysql.cj.")) {
                // Without this argument, the driver asks the server.
                return !(boolean) type.getMethod("isReadOnly", boolean.class).invoke(driver, false);
            } else if (type.getName().startsWith("org.h2.")) {
                Method session = type.getMethod("getSession");
                return (boolean) session.getReturnType()
                        .getMethod("hasPendingTransaction")
                        .invoke(session.invoke(driver));
            }
            return true;
        } catch (SQLException | ReflectiveOperationException | RuntimeException e) {
            return true;
        }
    }

    /** Returns the id that the server has told a driver's connection at its login, or -1 for an unknown driver. Sends nothing, and never throws. */
    public static long sessionId(Connection driver) {
        Class<?> type = driver.getClass();
        String getter = type.getName().startsWith("org.postgresql.")
                ? "getBackendPID"
                : type.getName().startsWith("org.mariadb.") ? "getThreadId" : "getId";
        try {
            return type.getMethod(getter).invoke(driver) instanceof Number id ? id.longValue() : -1;
        } catch (ReflectiveOperationException | RuntimeException _) {
            return -1;
        }
    }

    /** Returns a thread-safe map that compares connections by identity, and does not keep them from being collected. */
    public static <V> Map<Connection, V> newMap() {
        return Caffeine.newBuilder()
                .weakKeys()
                .executor(Runnable::run)
                .<Connection, V>build()
                .asMap();
    }

    /** Returns whether {@link #isAborted} can tell, which needs PostgreSQL's own driver. */
    public static boolean reportsAborts(Connection connection) {
        return transactionState(connection) != null;
    }

    private static @Nullable String transactionState(Connection connection) {
        Connection driver = of(connection);
        try {
            return driver.getClass().getName().contains("postgresql")
                    ? String.valueOf(
                            driver.getClass().getMethod("getTransactionState").invoke(driver))
                    : null;
        } catch (ReflectiveOperationException e) {
            return null;
        }
    }

    private static @Nullable Object unwrapToDriverType(Connection connection) throws SQLException {
        for (Class<?> type : DRIVER_TYPES.get(connection.getClass())) {
            if (connection.isWrapperFor(type)) {
                return connection.unwrap(type);
            }
        }
        return null;
    }

    private static Connection orElse(Connection outer, Unwrapping unwrapping) {
        try {
            return unwrapping.get() instanceof Connection inner ? inner : outer;
        } catch (SQLException | RuntimeException | AbstractMethodError e) {
            return outer;
        }
    }

    private interface Unwrapping {
        @Nullable
        Object get() throws SQLException;
    }

    /** Restores a connection's setting. */
    interface Restorer extends AutoCloseable {
        @Override
        void close() throws SQLException;
    }

    /** Ends the wait for a server that has vanished without closing its connections. */
    static Restorer setNetworkTimeout(Connection driver) throws SQLException {
        int before = driver.getNetworkTimeout();
        driver.setNetworkTimeout(Runnable::run, NETWORK_TIMEOUT_MILLIS);
        return () -> {
            if (!driver.isClosed()) {
                driver.setNetworkTimeout(Runnable::run, before);
            }
        };
    }
}
