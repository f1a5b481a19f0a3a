package io.concordcache.hibernate.differential;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Deque;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Consumer;
import org.hibernate.fixture.ListedProvider;

/** A connection pool that calls a listener around writes and commits. A statement that would wait for a row lock fails. */
@SuppressWarnings("serial") // never serialized
final class PausingConnections extends ListedProvider implements AutoCloseable {
    private static final Set<String> WRITES = Set.of("executeUpdate", "executeBatch");

    enum Point {
        /** The cache has chosen what to invalidate, and the database has not yet locked the rows. */
        BEFORE_WRITE,
        AFTER_WRITE,
        /** The soft lock is held. */
        BEFORE_COMMIT,
        /** The soft lock is still held. */
        AFTER_COMMIT
    }

    private final String url;
    private final int isolation;
    private final Deque<Connection> idle = new ConcurrentLinkedDeque<>();
    private final ThreadLocal<Consumer<Point>> listener = ThreadLocal.withInitial(() -> point -> {});
    private Connection snapshotHolder;
    private boolean reportsReadCommitted;

    PausingConnections(String url, int isolation) {
        this.url = url;
        this.isolation = isolation;
    }

    /** Hides the real level, for a canary. */
    PausingConnections reportingReadCommitted() {
        reportsReadCommitted = true;
        return this;
    }

    String url() {
        return url;
    }

    boolean isMysqlFamily() {
        return url.startsWith("jdbc:mariadb:") || url.startsWith("jdbc:mysql:");
    }

    boolean isDerby() {
        return url.startsWith("jdbc:derby:");
    }

    /** Keeps InnoDB from purging the index entries that are deleted from now on, which would widen gap locks at random times. */
    void suspendPurge() {
        if (isMysqlFamily()) {
            try {
                if (snapshotHolder == null) {
                    snapshotHolder = DriverManager.getConnection(url);
                }
                try (Statement statement = snapshotHolder.createStatement()) {
                    statement.execute("start transaction with consistent snapshot");
                }
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    /** Reports the points that the work passes on this thread. */
    void observe(Consumer<Point> observer, Runnable work) {
        listener.set(observer);
        try {
            work.run();
        } finally {
            listener.remove();
        }
    }

    @Override
    protected Connection connect() throws SQLException {
        Connection pooled = idle.poll();
        if (pooled != null) {
            return pooled;
        }
        Connection connection = DriverManager.getConnection(url);
        if (!isDerby()) { // where the timeout is a property of the database
            try (Statement statement = connection.createStatement()) {
                statement.execute(isMysqlFamily() ? "set innodb_lock_wait_timeout = 0" : "set lock_timeout = 1");
            }
        }
        connection.setTransactionIsolation(isolation);
        connection.setAutoCommit(false);
        return intercept(Connection.class, connection);
    }

    private <T> T intercept(Class<T> type, T target) {
        return type.cast(Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> invoke(target, method, arguments)));
    }

    private Object invoke(Object target, Method method, Object[] arguments) throws Throwable {
        if (reportsReadCommitted && method.getName().equals("getTransactionIsolation")) {
            return Connection.TRANSACTION_READ_COMMITTED;
        }
        boolean writes = WRITES.contains(method.getName());
        boolean pauses = writes || method.getName().equals("commit");
        if (pauses) {
            listener.get().accept(writes ? Point.BEFORE_WRITE : Point.BEFORE_COMMIT);
        }
        Object result;
        try {
            result = method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
        if (pauses) {
            listener.get().accept(writes ? Point.AFTER_WRITE : Point.AFTER_COMMIT);
        }
        return result instanceof PreparedStatement statement ? intercept(PreparedStatement.class, statement) : result;
    }

    @Override
    public void closeConnection(Connection connection) throws SQLException {
        connection.setAutoCommit(false);
        connection.rollback();
        idle.push(connection);
    }

    @Override
    public boolean supportsAggressiveRelease() {
        return false;
    }

    @Override
    public void close() throws SQLException {
        if (snapshotHolder != null) {
            snapshotHolder.close();
        }
        while (!idle.isEmpty()) {
            idle.pop().close();
        }
    }
}
