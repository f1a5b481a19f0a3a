package io.concordcache.faults.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.stress.PostgreSql;
import io.concordcache.raft.cluster.Child;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;

/** A PostgreSQL server, and the committed states of its rows. */
final class PriceTable implements AutoCloseable {
    record State(int amount, int version) {}

    private final Child server;
    private final String url;
    private final Connection connection;
    private int rows;

    /** @param directory empty, and within reach of the user {@code nobody} */
    PriceTable(Path directory, Path log) throws IOException, SQLException {
        assertThat(PostgreSql.isInstalled())
                .as("this test needs PostgreSQL (Debian: apt-get install postgresql)")
                .isTrue();
        Member address = LocalCluster.freeMembers("database").get(0);
        server = Child.start(
                PostgreSql.command(address.host(), directory), log, Map.of("PGPORT", String.valueOf(address.port())));
        url = PostgreSql.url(address.address());
        connection = await().atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .until(() -> DriverManager.getConnection(url), opened -> true);
        execute("create table price (id int primary key, amount int not null, version int not null)");
    }

    String url() {
        return url;
    }

    /** Returns the id of a new row. */
    int insert() throws SQLException {
        rows++;
        execute("insert into price values (" + rows + ", 0, 0)");
        return rows;
    }

    State read(int row) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet found = statement.executeQuery("select amount, version from price where id = " + row)) {
            found.next();
            return new State(found.getInt(1), found.getInt(2));
        }
    }

    private void execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    @Override
    public void close() throws SQLException {
        try {
            connection.close();
        } finally {
            server.end();
        }
    }
}
