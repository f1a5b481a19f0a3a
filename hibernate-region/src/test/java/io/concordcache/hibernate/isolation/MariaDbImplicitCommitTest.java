package io.concordcache.hibernate.isolation;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.stress.Database;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
@Tag("one-version")
class MariaDbImplicitCommitTest extends ImplicitCommitTest {
    private DatabaseServer server;

    @BeforeAll
    void startServer(@TempDir Path directory) throws IOException {
        server = DatabaseServer.start(Database.MARIADB, directory);
    }

    @AfterAll
    void stopServer() throws IOException {
        server.close();
    }

    @Override
    String createDatabase() {
        return server.createDatabase();
    }

    @Override
    String procedure() {
        return "create procedure save_work() commit";
    }
}
