package io.concordcache.spring.database;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.stress.Database;
import io.concordcache.raft.jdbc.DriverConnections;
import io.concordcache.raft.jdbc.ProbePoint;
import io.concordcache.raft.jdbc.ReplicaDetector;
import io.concordcache.raft.jdbc.ServerRole;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;

/** Replica detection with the drivers of MariaDB and MySQL, through a pool and Spring's proxies. */
@Tag("system")
@Timeout(120)
class MysqlDetectionTest {
    @TempDir
    Path directory;

    @Test
    void mariadb() throws Exception {
        check(Database.MARIADB);
    }

    @Test
    @Tag("long")
    void mysql() throws Exception {
        check(Database.MYSQL);
    }

    private void check(Database database) throws Exception {
        try (DatabaseServer server = DatabaseServer.start(database, directory);
                HikariDataSource pool = Bank.pool(server.createDatabase());
                Connection connection =
                        new TransactionAwareDataSourceProxy(new LazyConnectionDataSourceProxy(pool)).getConnection()) {
            String url = pool.getJdbcUrl();
            DatabaseServer.execute(url, "create table account (id int)");
            JdbcTemplate jdbc = new JdbcTemplate(new SingleConnectionDataSource(connection, true));
            Supplier<Integer> selects =
                    () -> jdbc.queryForObject("show session status like 'Com_select'", (row, i) -> row.getInt(2));
            assertThat(DriverConnections.of(connection).getClass().getName()).containsIgnoringCase(database.name());

            ReplicaDetector detector = new ReplicaDetector();
            assertThat(detector.isReplica(connection)).isFalse();
            connection.setReadOnly(true);
            connection.setAutoCommit(false);
            int before = selects.get();
            assertThat(DriverConnections.mayHaveWritten(connection)).isEqualTo(database == Database.MARIADB);
            for (int i = 0; i < 3; i++) {
                assertThat(detector.isReplica(connection)).isFalse();
            }
            assertThat(selects.get()).isEqualTo(before + 1);

            DatabaseServer.execute(url, "insert into account values (1)");
            assertThat(jdbc.queryForList("select id from account"))
                    .as("no snapshot was taken")
                    .hasSize(1);
            connection.commit();

            DatabaseServer.execute(server.adminUrl(url), "set global read_only = on");
            assertThat(new ReplicaDetector().reportedRole(connection, ProbePoint.ANY_TIME))
                    .isEqualTo(ServerRole.REPLICA);
        }
    }
}
