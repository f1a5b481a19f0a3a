package io.concordcache.hibernate.differential;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.stress.Database;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

@Tag("system")
class MariadbIsolationIT extends IsolationContract {
    @Override
    int serverIndex() {
        return 1;
    }

    @Override
    DatabaseServer startServer(Path directory) throws Exception {
        return closeLater(DatabaseServer.start(Database.MARIADB, directory));
    }
}
