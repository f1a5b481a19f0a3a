package io.concordcache.raft.jdbc;

import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks one physical connection about its server, and remembers the answer. Holds no reference to the connection. Thread-safe. */
final class ServerProbe {
    static final long VALIDITY_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final Logger LOG = LoggerFactory.getLogger(ServerProbe.class);

    /** After this many failures in a row, the server is taken not to support the query. */
    private static final int MAX_FAILURES = 3;

    /** A missing method costs an exception, and without a pool each transaction has a new connection. A list pins no class of this library. */
    private static final ClassValue<List<@Nullable Method>> DRIVER_METHODS = new ClassValue<>() {
        @Override
        protected List<@Nullable Method> computeValue(Class<?> driver) {
            return Arrays.<@Nullable Method>asList(
                    method(driver, "getParameterStatus", String.class),
                    method(driver, "getTransactionState"),
                    method(driver, "isReadOnly", boolean.class));
        }
    };

    /** The id is null if the server has not answered. */
    record Server(@Nullable String id, boolean reportsReplica) {
        static final Server UNKNOWN = new Server(null, false);

        ServerRole role() {
            return reportsReplica ? ServerRole.REPLICA : id == null ? ServerRole.UNKNOWN : ServerRole.PRIMARY;
        }
    }

    private record Answer(Server server, long nanos, int failures) {}

    private final String product;
    private final String address;
    private final @Nullable Method parameterStatus;
    private final @Nullable Method transactionState;
    private final @Nullable Method localReadOnly;

    /** One for each value of the read-only flag, by which some drivers switch servers. */
    private final AtomicReferenceArray<@Nullable Answer> answers = new AtomicReferenceArray<>(2);

    /** When a transaction was last found read-only, which tells nothing about the server. Indexed like {@link #answers}. */
    private final AtomicReferenceArray<@Nullable Long> inconclusiveNanos = new AtomicReferenceArray<>(2);

    ServerProbe(Connection driver) throws SQLException {
        DatabaseMetaData metaData = driver.getMetaData();
        product = String.valueOf(metaData.getDatabaseProductName()).toLowerCase(Locale.ROOT);
        address = addressOf(metaData);
        List<@Nullable Method> methods = DRIVER_METHODS.get(driver.getClass());
        parameterStatus = methods.get(0);
        transactionState = methods.get(1);
        localReadOnly = methods.get(2);
    }

    private static String addressOf(DatabaseMetaData metaData) {
        try {
            return String.valueOf(metaData.getURL()).replaceFirst("[?;].*", "");
        } catch (SQLException | UnsupportedOperationException e) {
            return ""; // some drivers have no URL
        }
    }

    private static @Nullable Method method(Class<?> driver, String name, Class<?>... parameters) {
        try {
            Method method = driver.getMethod(name, parameters);
            return method.trySetAccessible() ? method : null;
        } catch (NoSuchMethodException e) {
            return null;
        }
    }

    /** Avoids {@link Connection#isReadOnly} where it runs a statement: in MySQL's driver, and in H2, which ignores the flag. */
    boolean isReadOnly(Connection driver, ProbePoint point) throws SQLException, ReflectiveOperationException {
        if (localReadOnly != null) {
            return (Boolean) localReadOnly.invoke(driver, false);
        }
        if (product.equals("mysql")
                && !driver.getClass().getName().startsWith("org.mariadb.")
                && point == ProbePoint.ANY_TIME) {
            throw new SQLException("a wrapper hides the driver, which may run a statement for isReadOnly");
        }
        return !product.equals("h2") && driver.isReadOnly();
    }

    Server server(Connection driver, ProbePoint point, long nowNanos)
            throws SQLException, ReflectiveOperationException {
        if (parameterStatus != null && parameterStatus.invoke(driver, "in_hot_standby") instanceof String standby) {
            return new Server(address, isOn(standby));
        }
        boolean isPostgresql = product.equals("postgresql");
        if (!isPostgresql && !product.equals("mysql") && !product.equals("mariadb")) {
            return new Server(address, false);
        }
        int slot = isReadOnly(driver, point) ? 1 : 0;
        Answer last = answers.get(slot);
        if (last != null
                && nowNanos - last.nanos < VALIDITY_NANOS
                && (last.failures == 0 || last.failures >= MAX_FAILURES)) {
            return last.server;
        }
        // A primary may have been demoted since its answer.
        Server unanswered = last != null && last.server.reportsReplica ? last.server : Server.UNKNOWN;
        Answer next;
        try {
            Server server = isPostgresql ? askPostgresql(driver, point, slot, nowNanos) : askMysql(driver, point);
            if (server == null) {
                return unanswered;
            }
            next = new Answer(server, nowNanos, 0);
        } catch (SQLException e) {
            LOG.debug("The database did not report whether it is a replica", e);
            next = new Answer(unanswered, nowNanos, last == null ? 1 : last.failures + 1);
        }
        answers.set(slot, next);
        return next.server;
    }

    /** Returns null if a result may be open. A query without a table neither starts a transaction nor takes its snapshot. */
    private @Nullable Server askMysql(Connection driver, ProbePoint point) throws SQLException {
        StreamingState state = StreamingState.of(driver);
        if (state == StreamingState.STREAMING || (state == StreamingState.UNKNOWN && point == ProbePoint.ANY_TIME)) {
            return null;
        }
        try (Statement statement = driver.createStatement()) {
            try (ResultSet row = statement.executeQuery(
                    "select concat_ws(':', @@hostname, @@port, @@server_id), @@read_only, @@innodb_read_only")) {
                row.next();
                return new Server(row.getString(1), isOn(row.getString(2)) || isOn(row.getString(3)));
            } catch (SQLException e) {
                // A compatible server may lack a variable.
                try (ResultSet row = statement.executeQuery("select @@read_only")) {
                    return new Server(address, row.next() && isOn(row.getString(1)));
                }
            }
        }
    }

    /** Returns null if only a select can tell, and would fix the snapshot of the application's transaction. */
    private @Nullable Server askPostgresql(Connection driver, ProbePoint point, int slot, long nowNanos)
            throws SQLException, ReflectiveOperationException {
        boolean isAutoCommit = driver.getAutoCommit();
        String state = transactionState == null
                ? (isAutoCommit ? "IDLE" : "")
                : String.valueOf(transactionState.invoke(driver));
        if (state.equals("IDLE")) {
            try {
                return queryRecovery(driver);
            } finally {
                if (!isAutoCommit) {
                    driver.rollback();
                }
            }
        }
        Long asked = inconclusiveNanos.get(slot);
        if (state.equals("OPEN") && (asked == null || nowNanos - asked >= VALIDITY_NANOS)) {
            if (isWritable(driver)) {
                return new Server(address, false);
            }
            inconclusiveNanos.set(slot, nowNanos);
        }
        return point == ProbePoint.BEFORE_STATEMENT && !state.equals("FAILED") ? queryInSavepoint(driver) : null;
    }

    /** All transactions of a standby are read-only. Unlike a select, {@code show} takes no snapshot. */
    private static boolean isWritable(Connection driver) throws SQLException {
        try (Statement statement = driver.createStatement();
                ResultSet row = statement.executeQuery("show transaction_read_only")) {
            return row.next() && !isOn(row.getString(1));
        }
    }

    /** The savepoint keeps a failure from aborting the transaction. */
    private Server queryInSavepoint(Connection driver) throws SQLException {
        Savepoint savepoint = driver.setSavepoint();
        try {
            return queryRecovery(driver);
        } catch (SQLException e) {
            driver.rollback(savepoint);
            throw e;
        } finally {
            driver.releaseSavepoint(savepoint);
        }
    }

    private Server queryRecovery(Connection driver) throws SQLException {
        try (Statement statement = driver.createStatement();
                ResultSet row = statement.executeQuery("select pg_catalog.pg_is_in_recovery()")) {
            return new Server(address, row.next() && row.getBoolean(1));
        }
    }

    private static boolean isOn(@Nullable String value) {
        return value != null && !value.equals("0") && !value.equalsIgnoreCase("off");
    }
}
