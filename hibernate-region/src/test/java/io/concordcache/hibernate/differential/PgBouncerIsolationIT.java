package io.concordcache.hibernate.differential;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.PgBouncer;
import io.concordcache.hibernate.PostgresqlServer;
import io.concordcache.hibernate.differential.InterleavedNodes.Mode;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

@Tag("system")
@Tag("long")
class PgBouncerIsolationIT extends IsolationContract {
    private PgBouncer pool;

    @Override
    int serverIndex() {
        return 4;
    }

    @Override
    DatabaseServer startServer(Path directory) throws Exception {
        PostgresqlServer server = closeLater(new PostgresqlServer(directory));
        pool = closeLater(server.startPgBouncer());
        return server;
    }

    /** A session's settings do not follow it to the next server connection, so they are the database's defaults. */
    @Override
    String createDatabase(Mode level) {
        String url = super.createDatabase(level);
        String set = "alter database " + DatabaseServer.select(url, "select current_database()") + " set ";
        String isolation = level.name().replace('_', ' ');
        DatabaseServer.execute(
                url, set + "lock_timeout = 1", set + "default_transaction_isolation = '" + isolation + "'");
        return pool.url(url);
    }
}
