package io.concordcache.hibernate.differential;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.stress.Database;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.CacheStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/** Runs the mappings on a single node and MySQL or MariaDB, at the server's default isolation level. */
abstract class ServerDifferentialContract extends DifferentialContract {
    private DatabaseServer server;

    abstract Database database();

    @BeforeAll
    void startServer(@TempDir Path directory) throws IOException {
        server = closeLater(DatabaseServer.start(database(), directory));
    }

    @Override
    List<? extends CacheStore> startStores() {
        return Collections.nCopies(2, closeLater(MemberStore.start(MemberSettings.memory())));
    }

    @Override
    String createDatabase() {
        return server.createDatabase();
    }

    /** On MariaDB, the temporal mapping fails without a cache too. */
    @Override
    Stream<Model> models() {
        return Model.plain().filter(model -> model.isSupported() && model != Model.TEMPORAL);
    }
}
