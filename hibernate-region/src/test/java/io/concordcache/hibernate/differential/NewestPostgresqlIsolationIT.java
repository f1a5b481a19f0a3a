package io.concordcache.hibernate.differential;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.stress.Database;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

@Tag("system")
@Tag("long")
class NewestPostgresqlIsolationIT extends IsolationContract {
    @Override
    int serverIndex() {
        return 2;
    }

    @Override
    DatabaseServer startServer(Path directory) throws Exception {
        return closeLater(DatabaseServer.start(Database.NEWEST_POSTGRESQL, directory));
    }
}
