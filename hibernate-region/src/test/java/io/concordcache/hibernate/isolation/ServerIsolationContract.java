package io.concordcache.hibernate.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.SharedServers;
import io.concordcache.hibernate.stress.Database;
import java.io.IOException;
import java.sql.Connection;
import java.util.Map;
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
}
