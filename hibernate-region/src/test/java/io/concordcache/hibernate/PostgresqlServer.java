package io.concordcache.hibernate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.stress.Database;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;

/** A temporary PostgreSQL server on a loopback address of this JVM's own. */
public final class PostgresqlServer implements AutoCloseable {
    private static final long PID = ProcessHandle.current().pid();
    public static final String ADDRESS = "127.54." + PID / 250 % 250 + "." + (1 + PID % 250);
    private static final String ADMIN_URL = Database.POSTGRESQL.url(ADDRESS);

    private final Process process;
    private int databases;

    public PostgresqlServer(Path directory) throws IOException {
        process = new ProcessBuilder(Database.POSTGRESQL.command(ADDRESS, directory))
                .redirectError(directory.resolve("server.log").toFile())
                .start();
        await().atMost(Duration.ofMinutes(1)).ignoreExceptions().untilAsserted(() -> execute(ADMIN_URL, "select 1"));
    }

    public static void execute(String url, String sql) {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the URL of a new, empty database. */
    public String createDatabase() {
        String name = "db" + databases++;
        execute(ADMIN_URL, "create database " + name);
        return ADMIN_URL.replace("/postgres?", "/" + name + "?");
    }

    @Override
    public void close() throws IOException {
        process.getOutputStream().close();
        assertThat(process.onExit()).succeedsWithin(Duration.ofMinutes(1));
    }
}
