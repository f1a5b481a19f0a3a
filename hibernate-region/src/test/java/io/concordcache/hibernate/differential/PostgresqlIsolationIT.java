package io.concordcache.hibernate.differential;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.SharedServers;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

@Tag("system")
class PostgresqlIsolationIT extends IsolationContract {
    @Override
    int serverIndex() {
        return 0;
    }

    @Override
    DatabaseServer startServer(Path directory) throws Exception {
        return SharedServers.takePostgresql();
    }
}
