package io.concordcache.hibernate;

import io.concordcache.hibernate.stress.Database;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/** A temporary database server on a loopback address of its own. No user has a password. */
public interface DatabaseServer extends AutoCloseable {
    /** The application's role, which has no privileges outside its databases. */
    String USER = "app";

    /** Starts a server in an empty directory, whose parents all users can enter. */
    static DatabaseServer start(Database database, Path directory) throws IOException {
        return switch (database) {
            case POSTGRESQL, NEWEST_POSTGRESQL -> new PostgresqlServer(database, directory);
            case MARIADB, MYSQL -> new MysqlServer(database, directory);
        };
    }

    static void execute(String url, String... statements) {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the first column of the first row. */
    static String select(String url, String sql) {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            rows.next();
            return String.valueOf(rows.getString(1));
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the URL of a new, empty database, for its owner {@link #USER}. */
    String createDatabase();

    /** Makes READ COMMITTED the default of new connections, so that a transaction's first read can be a hit. Returns this server. */
    default DatabaseServer atReadCommitted() {
        return this;
    }

    /** Returns the superuser's URL of the same database. */
    default String adminUrl(String url) {
        return url.replace("user=" + USER, "user=" + Database.ADMIN);
    }

    @Override
    void close() throws IOException;
}
