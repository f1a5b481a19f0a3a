package io.concordcache.hibernate.differential;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.differential.InterleavedNodes.Mode;
import io.concordcache.hibernate.stress.Database;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;

@Tag("system")
@Tag("long")
class MysqlIsolationIT extends IsolationContract {
    @Override
    int serverIndex() {
        return 3;
    }

    @Override
    DatabaseServer startServer(Path directory) throws Exception {
        DatabaseServer server = closeLater(DatabaseServer.start(Database.MYSQL, directory));
        closeLater(new LockWaitCanceller(server.adminUrl(server.createDatabase())));
        return server;
    }

    @Override
    long firstWriterSeed() {
        return 7;
    }

    @Override
    List<Mode> criticalLevels() {
        return List.of(Mode.REPEATABLE_READ);
    }
}
