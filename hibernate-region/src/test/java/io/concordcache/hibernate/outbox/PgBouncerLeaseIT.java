package io.concordcache.hibernate.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.PgBouncer;
import io.concordcache.hibernate.PostgresqlServer;
import io.concordcache.hibernate.SharedServers;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Behind PgBouncer in transaction mode, the reserved connection reserves no server connection. */
@Tag("system")
@Tag("long")
class PgBouncerLeaseIT extends LeaseFixture {
    /** PgBouncer's {@code default_pool_size}. */
    private static final int SERVER_CONNECTIONS = 20;

    @Override
    String createDatabase() throws IOException {
        PostgresqlServer server = SharedServers.takePostgresql();
        String direct = server.createDatabase();
        PgBouncer bouncer = server.startPgBouncer();
        resources.push(bouncer);
        return bouncer.url(direct);
    }

    @Test
    void theLogNamesBusyServerConnectionsAndOneSpareConnectionSuffices() throws SQLException {
        Instance only = startWithStock();
        for (int busy = 1; busy < SERVER_CONNECTIONS; busy++) {
            occupyServerConnection();
        }
        awaitRenewal();
        only.awaitHit(1, 0);

        Connection last = occupyServerConnection();
        eventually().until(() -> !meters.areHeld());
        eventually()
                .untilAsserted(() -> assertThat(log.all())
                        .anyMatch(
                                line -> line.contains("PgBouncer in transaction mode") && line.contains("pool_size")));

        last.close();
        only.awaitHit(1, 0);
    }

    private Connection occupyServerConnection() throws SQLException {
        Connection connection = DriverManager.getConnection(url);
        resources.push(connection);
        connection.setAutoCommit(false);
        try (Statement statement = connection.createStatement()) {
            statement.execute("select 1");
        }
        return connection;
    }
}
