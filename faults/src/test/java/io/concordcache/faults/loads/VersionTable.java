package io.concordcache.faults.loads;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;

/** The table of versions in the database. Each statement commits before it returns. Thread-safe. */
final class VersionTable {
    private static final int CONNECTIONS = 4;

    private final BlockingQueue<Connection> idle = new ArrayBlockingQueue<>(CONNECTIONS);

    /** Connects, and creates the rows if they are missing. */
    VersionTable(String url) throws SQLException {
        for (int i = 0; i < CONNECTIONS; i++) {
            idle.add(DriverManager.getConnection(url));
        }
        try (Statement statement = idle.element().createStatement()) {
            statement.execute("create table if not exists item (id int primary key, version bigint not null)");
            statement.execute("insert into item select generate_series(0, " + (LoadPath.allRows() - 1)
                    + "), 1 on conflict do nothing");
        }
    }

    long version(int row) {
        return query("select version from item where id = ?", row);
    }

    /** Returns the new version. */
    long increment(int row) {
        return query("update item set version = version + 1 where id = ? returning version", row);
    }

    private long query(String sql, int row) {
        Connection connection = take();
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            statement.setInt(1, row);
            try (ResultSet result = statement.executeQuery()) {
                result.next();
                return result.getLong(1);
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        } finally {
            idle.add(connection);
        }
    }

    private Connection take() {
        try {
            return idle.take();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
