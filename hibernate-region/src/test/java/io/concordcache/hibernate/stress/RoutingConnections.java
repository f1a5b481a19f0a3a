package io.concordcache.hibernate.stress;

import com.zaxxer.hikari.HikariDataSource;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.fixture.ListedProvider;

/** Gives read-only transactions a connection to the replica, and all others one to the primary. */
@SuppressWarnings("serial") // never serialized
final class RoutingConnections extends ListedProvider {
    private static final ThreadLocal<Boolean> READ_ONLY = ThreadLocal.withInitial(() -> false);
    private static final AtomicLong REPLICA_TRANSACTIONS = new AtomicLong();

    private final HikariDataSource primary;
    private final HikariDataSource replica;

    RoutingConnections(String primaryUrl) {
        primary = pool(primaryUrl);
        replica = pool(Database.replicaUrl(primaryUrl));
        replica.setReadOnly(true);
    }

    private static HikariDataSource pool(String url) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setMinimumIdle(0);
        pool.setInitializationFailTimeout(-1);
        return pool;
    }

    static void inReadOnlyTransaction(SessionFactory factory, Consumer<Session> work) {
        READ_ONLY.set(true);
        try {
            factory.inTransaction(work::accept);
            REPLICA_TRANSACTIONS.incrementAndGet();
        } finally {
            READ_ONLY.remove();
        }
    }

    static boolean isReadOnly() {
        return READ_ONLY.get();
    }

    static long replicaTransactions() {
        return REPLICA_TRANSACTIONS.get();
    }

    @Override
    protected Connection connect() throws SQLException {
        return (isReadOnly() ? replica : primary).getConnection();
    }

    @Override
    public void closeConnection(Connection connection) throws SQLException {
        connection.close();
    }

    @Override
    public boolean supportsAggressiveRelease() {
        return false;
    }
}
