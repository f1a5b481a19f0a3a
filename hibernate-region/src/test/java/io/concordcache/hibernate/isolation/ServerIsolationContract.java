package io.concordcache.hibernate.isolation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.SharedServers;
import io.concordcache.hibernate.stress.Database;
import java.io.IOException;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.hibernate.Session;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
abstract class ServerIsolationContract extends IsolationContract {
    DatabaseServer server;

    abstract Database database();

    @BeforeAll
    void takeServer() throws IOException {
        server = SharedServers.take(database());
    }

    @Override
    String createDatabase() {
        return server.createDatabase();
    }

    @Test
    void aLevelThatANativeStatementSetsCounts() {
        openWarm(Map.of(LEVEL, Connection.TRANSACTION_READ_COMMITTED));

        assertThat(selects(session -> {
                    nativeStatement(session, "set transaction isolation level serializable");
                    readAll(session);
                }))
                .isEqualTo(5);
        assertThat(selects(BankFixture::readAll)).isZero();
    }

    @Test
    void aLevelThatSqlLeavesOnAPooledConnectionCountsForItsNextBorrower() {
        String database = createDatabase();
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(database);
            pool.setMaximumPoolSize(1);
            pool.setTransactionIsolation("TRANSACTION_READ_COMMITTED");
            open(database, Map.of("hibernate.connection.datasource", pool));
            warm(node);
            String setLevel = database().isMysqlFamily()
                    ? "set session transaction isolation level "
                    : "set session characteristics as transaction isolation level ";

            for (BiConsumer<Session, String> run :
                    List.<BiConsumer<Session, String>>of(BankFixture::jdbc, BankFixture::nativeStatement)) {
                node.inTransaction(session -> run.accept(session, setLevel + "serializable"));
                assertThat(selects(session -> balance(session, 1))).isOne();

                node.inTransaction(session -> run.accept(session, setLevel + "read committed"));
                await().pollDelay(Duration.ZERO).until(() -> selects(session -> balance(session, 1)) == 0);
            }
            close();
        }
    }
}
