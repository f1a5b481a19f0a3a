package io.concordcache.hibernate.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.stress.Database;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
@Tag("one-version")
abstract class ServerIsolationContract extends IsolationContract {
    DatabaseServer server;

    abstract Database database();

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        server = DatabaseServer.start(database(), directory);
    }

    @AfterAll
    void stop() throws IOException {
        server.close();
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
