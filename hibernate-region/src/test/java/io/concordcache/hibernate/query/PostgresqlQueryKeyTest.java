package io.concordcache.hibernate.query;

import io.concordcache.hibernate.Deployment;
import io.concordcache.hibernate.SharedServers;
import io.concordcache.hibernate.stress.Database;
import java.io.IOException;
import org.junit.jupiter.api.Tag;

/** The same on clients, and with a driver that takes arrays and intervals as objects of its own. */
@Tag("system")
@Tag("one-version")
class PostgresqlQueryKeyTest extends QueryKeyTest {
    @Override
    Deployment.Layout layout() {
        return Deployment.Layout.CLIENTS;
    }

    @Override
    String createDatabase() throws IOException {
        return SharedServers.take(Database.POSTGRESQL).createDatabase();
    }

    /** Not a test here, because PostgreSQL cannot compare a column with a large object. */
    @Override
    void aLobIsLeftToTheDatabase() {}
}
