package io.concordcache.raft.jdbc;

import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Whether a connection to MySQL or MariaDB has a result with unread rows. Another statement would make MariaDB's driver buffer them all, and
 * MySQL's fail or discard them.
 */
public enum StreamingState {
    IDLE,
    STREAMING,

    /** Another driver, or one whose internals are inaccessible. */
    UNKNOWN;

    /** The field of a MariaDB client that holds its streaming statement, or with several hosts its current client. */
    private static final ClassValue<Optional<Field>> CLIENT_FIELDS = new ClassValue<>() {
        @Override
        protected Optional<Field> computeValue(Class<?> client) {
            for (Class<?> type = client; type != null; type = type.getSuperclass()) {
                for (Field field : type.getDeclaredFields()) {
                    if (field.getName().equals("streamStmt") || field.getName().equals("currentClient")) {
                        return Optional.of(field).filter(Field::trySetAccessible);
                    }
                }
            }
            return Optional.empty();
        }
    };

    /** Asks the driver behind any wrappers. Sends nothing, and never throws. */
    public static StreamingState of(Connection connection) {
        Connection driver = DriverConnections.of(connection);
        String type = driver.getClass().getName();
        try {
            if (type.startsWith("org.mariadb.")) {
                return ofMariadb(get(driver, "getClient"));
            }
            if (type.startsWith("com.mysql.")
                    || Proxy.isProxyClass(driver.getClass())) { // with several hosts, it is a proxy
                return get(get(get(driver, "getSession"), "getProtocol"), "getStreamingData") == null
                        ? IDLE
                        : STREAMING;
            }
            return UNKNOWN;
        } catch (ReflectiveOperationException | SQLException | RuntimeException | LinkageError e) {
            return UNKNOWN;
        }
    }

    private static StreamingState ofMariadb(@Nullable Object client) throws IllegalAccessException, SQLException {
        Field field =
                client == null ? null : CLIENT_FIELDS.get(client.getClass()).orElse(null);
        if (field == null) {
            return UNKNOWN;
        }
        Object value = field.get(client);
        if (!Statement.class.isAssignableFrom(field.getType())) {
            return ofMariadb(value);
        }
        return value instanceof Statement statement && !statement.isClosed() ? STREAMING : IDLE;
    }

    private static @Nullable Object get(@Nullable Object target, String getter) throws ReflectiveOperationException {
        if (target == null) {
            throw new NoSuchMethodException(getter);
        }
        return target.getClass().getMethod(getter).invoke(target);
    }
}
