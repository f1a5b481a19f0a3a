package io.concordcache.raft.jdbc;

import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/** Asks one physical connection about its server, and remembers the answer. Holds no reference to the connection. Thread-safe. */
final class ServerProbe {
    static final long VALIDITY_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final System.Logger LOG = System.getLogger(ServerProbe.class.getName());

    /** After this many failures in a row, the server is taken not to support the query. */
    private static final int MAX_FAILURES = 3;

    /** The id is null if the server has not answered. */
    record Server(@Nullable String id, boolean reportsReplica) {}

    private record Answer(Server server, long nanos, int failures) {}

    private final String product;
    private final String address;
    private final @Nullable Method parameterStatus;
    private final @Nullable Method transactionState;
    private final @Nullable Method localReadOnly;

    /** One for each value of the read-only flag, by which some drivers switch servers. */
    private final AtomicReferenceArray<@Nullable Answer> answers = new AtomicReferenceArray<>(2);

    ServerProbe(Connection driver) throws SQLException {
        DatabaseMetaData metaData = driver.getMetaData();
        product = String.valueOf(metaData.getDatabaseProductName()).toLowerCase(Locale.ROOT);
        address = String.valueOf(metaData.getURL()).replaceFirst("[?;].*", "");
        parameterStatus = method(driver, "getParameterStatus", String.class);
        transactionState = method(driver, "getTransactionState");
        localReadOnly = method(driver, "isReadOnly", boolean.class);
    }

    private static @Nullable Method method(Connection driver, String name, Class<?>... parameters) {
        try {
            Method method = driver.getClass().getMethod(name, parameters);
            return method.trySetAccessible() ? method : null;
        } catch (NoSuchMethodException e) {
            return null;
        }
    }

    /** Avoids {@link Connection#isReadOnly} where it runs a statement: in MySQL's driver, and in H2, which ignores the flag. */
    boolean isReadOnly(Connection driver) throws SQLException, ReflectiveOperationException {
        if (localReadOnly != null) {
            return (Boolean) localReadOnly.invoke(driver, false);
        }
        return !product.equals("h2") && driver.isReadOnly();
    }

    Server server(Connection driver, long nowNanos) throws SQLException, ReflectiveOperationException {
        if (parameterStatus != null && parameterStatus.invoke(driver, "in_hot_standby") instanceof String standby) {
            return new Server(address, isOn(standby));
        }
        boolean isPostgresql = product.equals("postgresql");
        if (!isPostgresql && !product.equals("mysql") && !product.equals("mariadb")) {
            return new Server(address, false);
        }
        int slot = isReadOnly(driver) ? 1 : 0;
        Answer last = answers.get(slot);
        if (last != null
                && nowNanos - last.nanos < VALIDITY_NANOS
                && (last.failures == 0 || last.failures >= MAX_FAILURES)) {
            return last.server;
        }
        Answer next;
        try {
            next = new Answer(isPostgresql ? askPostgresql(driver) : askMysql(driver), nowNanos, 0);
        } catch (SQLException e) {
            LOG.log(System.Logger.Level.DEBUG, "The database did not report whether it is a replica", e);
            next = last == null
                    ? new Answer(new Server(isPostgresql ? address : null, false), nowNanos, 1)
                    : new Answer(last.server, nowNanos, last.failures + 1);
        }
        answers.set(slot, next);
        return next.server;
    }

    /** A query without a table neither starts a transaction nor takes its snapshot. */
    private static Server askMysql(Connection driver) throws SQLException {
        try (Statement statement = driver.createStatement();
                ResultSet row = statement.executeQuery(
                        "select concat_ws(':', @@hostname, @@port, @@server_id), @@read_only, @@innodb_read_only")) {
            row.next();
            return new Server(row.getString(1), isOn(row.getString(2)) || isOn(row.getString(3)));
        }
    }

    /** Asks before the transaction begins, or else within a savepoint, so that a failure does not abort it. */
    private Server askPostgresql(Connection driver) throws SQLException, ReflectiveOperationException {
        if (driver.getAutoCommit()) {
            return queryRecovery(driver);
        }
        if (transactionState != null
                && String.valueOf(transactionState.invoke(driver)).equals("IDLE")) {
            try {
                return queryRecovery(driver);
            } finally {
                driver.rollback();
            }
        }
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
