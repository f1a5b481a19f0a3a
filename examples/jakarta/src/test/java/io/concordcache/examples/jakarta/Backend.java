package io.concordcache.examples.jakarta;

import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.raft.core.CacheInfo;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.StoreHolder;
import java.io.IOException;
import java.net.URI;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;
import java.util.UUID;

/** The H2 server and the Concord member that the application servers share. Both run in the test's JVM. */
final class Backend implements AutoCloseable {
    private final ConcordCachingProvider provider = new ConcordCachingProvider();
    private final String memberAddress;
    private final CacheStore store;
    private final org.h2.tools.Server database;
    private final String databaseName = "mem:" + UUID.randomUUID();
    private final Connection connection;

    Backend() throws IOException, SQLException {
        memberAddress = "127.0.0.1:" + Server.freePort();
        store = provider.getCacheManager(URI.create("concord:local?members=" + memberAddress), null)
                .unwrap(StoreHolder.class)
                .store();
        // The credentials are those of WildFly's default data source. The POM sets h2.bindAddress.
        connection = DriverManager.getConnection("jdbc:h2:" + databaseName, "sa", "sa");
        database = org.h2.tools.Server.createTcpServer("-tcpPort", "0").start();
    }

    String concordUri() {
        return "concord://" + memberAddress;
    }

    String jdbcUrl() {
        return "jdbc:h2:tcp://127.0.0.1:" + database.getPort() + "/" + databaseName;
    }

    /** Changes the database, bypassing Hibernate and the cache. */
    void execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    /** Clears a cache in Concord, bypassing Hibernate. */
    void clearCache(String name) {
        CacheInfo cache = Objects.requireNonNull(store.cache(name), () -> "Concord has no cache " + name);
        store.execute(new Command.Clear(cache.id()));
    }

    @Override
    public void close() throws SQLException {
        try (provider;
                connection) {
            database.stop();
        }
    }
}
