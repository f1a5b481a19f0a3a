package io.concordcache.hibernate.jdbc;

import io.concordcache.hibernate.check.DatabaseCheck;
import io.concordcache.hibernate.database.DatabaseName;
import io.concordcache.hibernate.registry.InstanceRegistry;
import io.concordcache.hibernate.store.StoreConnection;
import io.concordcache.hibernate.transaction.UncommittedChanges;
import io.concordcache.hibernate.write.WritePlan;
import io.concordcache.raft.store.CacheStore;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.function.Consumer;
import org.hibernate.engine.transaction.jta.platform.spi.JtaPlatform;
import org.jspecify.annotations.Nullable;

/** A cache that observed connections must invalidate. Thread-safe. */
public interface Subscriber {
    /** The regions that have one prefix in one store. */
    record Scope(CacheStore store, String prefix) {}

    /** Returns its {@link Scope}, or itself if that is unknown. */
    Object scope();

    /** Returns whether it may hold data that a connection to this database writes. */
    boolean mayCache(DatabaseName database);

    /** The same for a connection that is about to write. May run a statement on it. */
    default boolean mayCache(DatabaseName database, Connection connection) {
        return mayCache(database);
    }

    /**
     * Returns what a statement changes. Never blocks.
     *
     * @param author the session factory that has prepared it, if any
     */
    WritePlan planOf(String sql, @Nullable Object author);

    /** Returns what a change through the updatable result of a query changes. */
    WritePlan planOfRowChange(String query);

    WritePlan anything();

    /** Returns null unless other application versions may use its regions. */
    default @Nullable InstanceRegistry registry() {
        return null;
    }

    /** Returns false once the cache has stopped. */
    boolean isActive();

    StoreConnection store();

    UncommittedChanges uncommitted();

    /** Returns null if the application has no JTA. */
    @Nullable
    JtaPlatform jta();

    /** Runs work on a connection that is enlisted in this thread's JTA transaction. */
    void inJtaTransaction(Consumer<Connection> work) throws SQLException;

    /** Returns null if the cache has no session factory yet. */
    default @Nullable DatabaseCheck check() {
        return null;
    }

    /** Follows a transaction that may have changed the schema, while its changes are still locked. Waits briefly for the new catalog. */
    void afterSchemaChange();
}
