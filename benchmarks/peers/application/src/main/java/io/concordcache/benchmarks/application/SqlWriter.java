package io.concordcache.benchmarks.application;

import io.concordcache.benchmarks.application.shop.Column;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;

/** A connection to a shop's database that bypasses Hibernate. */
final class SqlWriter implements AutoCloseable {
    private final Connection connection;

    SqlWriter(Column column) throws SQLException {
        connection = DriverManager.getConnection(column.jdbcUrl() + "&socketTimeout=" + Testbed.TIMEOUT.toSeconds());
    }

    void begin() throws SQLException {
        connection.setAutoCommit(false);
    }

    void commit() throws SQLException {
        connection.commit();
        connection.setAutoCommit(true);
    }

    void execute(String sql, long... parameters) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < parameters.length; i++) {
                statement.setLong(i + 1, parameters[i]);
            }
            statement.execute();
        }
    }

    /** Returns the CPU time that PostgreSQL has used for this connection. */
    long ownCpuNanos() throws SQLException, IOException {
        return cpuNanos("select pg_backend_pid()");
    }

    /** Returns the CPU time that PostgreSQL has used for the connections of the shop's instances. */
    long shopCpuNanos() throws SQLException, IOException {
        return cpuNanos("select pid from pg_stat_activity where datname = current_database()"
                + " and backend_type = 'client backend' and pid <> pg_backend_pid()");
    }

    /** Reads the scheduler's statistics, because {@link ProcessHandle} counts in ticks of 10 ms. */
    private long cpuNanos(String pidQuery) throws SQLException, IOException {
        long nanos = 0;
        try (PreparedStatement statement = connection.prepareStatement(pidQuery);
                ResultSet pids = statement.executeQuery()) {
            while (pids.next()) {
                String statistics = Files.readString(Path.of("/proc", pids.getString(1), "schedstat"));
                nanos += Long.parseLong(statistics.split(" ", -1)[0]);
            }
        }
        return nanos;
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
