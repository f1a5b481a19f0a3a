package io.concordcache.hibernate.reference;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.SharedServers;
import io.concordcache.hibernate.stress.Database;
import java.io.IOException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

@Tag("system")
@Tag("long")
class MariadbMissingRowsTest extends MissingRowsContract {
    private DatabaseServer server;

    @BeforeAll
    void takeServer() throws IOException {
        server = SharedServers.take(Database.MARIADB);
    }

    @Override
    String createDatabase() {
        return server.createDatabase();
    }
}
