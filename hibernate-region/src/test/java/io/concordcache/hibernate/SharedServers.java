package io.concordcache.hibernate;

import io.concordcache.hibernate.stress.Database;
import io.concordcache.raft.cluster.Disks;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;

/**
 * One database server of each kind for all test classes of a JVM, which run one at a time. A test that stops the server,
 * changes its settings or reads its log needs {@link DatabaseServer#start}. All default to READ COMMITTED.
 */
public final class SharedServers {
    private static final Map<Database, DatabaseServer> STARTED = new EnumMap<>(Database.class);

    private SharedServers() {}

    /** Returns the server, which the caller must not close. It may drop the databases of earlier callers. */
    public static synchronized DatabaseServer take(Database database) throws IOException {
        DatabaseServer server = STARTED.get(database);
        if (server == null) {
            server = start(database);
            STARTED.put(database, server);
        } else if (server instanceof PostgresqlServer postgresql) {
            postgresql.reset();
        }
        return server;
    }

    public static PostgresqlServer takePostgresql() throws IOException {
        return (PostgresqlServer) take(Database.POSTGRESQL);
    }

    private static DatabaseServer start(Database database) throws IOException {
        Path directory = Files.createTempDirectory("concord-database");
        DatabaseServer server = DatabaseServer.start(database, directory).atReadCommitted();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            try {
                server.close();
                Disks.delete(directory);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }));
        return server;
    }
}
