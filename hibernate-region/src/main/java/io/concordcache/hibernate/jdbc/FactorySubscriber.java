package io.concordcache.hibernate.jdbc;

import io.concordcache.hibernate.check.DatabaseCheck;
import io.concordcache.hibernate.database.DatabaseName;
import io.concordcache.hibernate.region.RegionContext;
import io.concordcache.hibernate.registry.InstanceRegistry;
import io.concordcache.hibernate.store.StoreConnection;
import io.concordcache.hibernate.transaction.UncommittedChanges;
import io.concordcache.hibernate.write.WritePlan;
import io.concordcache.hibernate.write.WriteTranslator;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.function.Consumer;
import org.hibernate.cache.CacheException;
import org.hibernate.engine.jdbc.connections.spi.JdbcConnectionAccess;
import org.hibernate.engine.transaction.jta.platform.spi.JtaPlatform;
import org.hibernate.resource.transaction.spi.TransactionCoordinatorBuilder;
import org.jspecify.annotations.Nullable;

/** The second-level cache of a session factory, as observed connections see it. */
public final class FactorySubscriber implements Subscriber {
    private final RegionContext context;
    private final WriteTranslator translator;
    private final DatabaseCheck check;
    private final StoreConnection store;
    private final Scope scope;
    private final boolean usesJta;
    private final @Nullable JtaPlatform jta;

    public FactorySubscriber(RegionContext context, WriteTranslator translator, DatabaseCheck check) {
        this.check = check;
        this.context = context;
        this.translator = translator;
        store = context.store();
        scope = new Scope(store.store(), context.qualify(""));
        JtaPlatform platform = context.sessionFactory().getServiceRegistry().getService(JtaPlatform.class);
        usesJta = context.sessionFactory()
                .getServiceRegistry()
                .requireService(TransactionCoordinatorBuilder.class)
                .isJta();
        jta = usesJta || hasManager(platform) ? platform : null;
    }

    /** JDBC code can use JTA although Hibernate does not. Hibernate may then have guessed the platform from the class path. */
    private static boolean hasManager(@Nullable JtaPlatform platform) {
        try {
            return platform != null && platform.retrieveTransactionManager() != null;
        } catch (RuntimeException | LinkageError _) {
            return false;
        }
    }

    @Override
    public Scope scope() {
        return scope;
    }

    @Override
    public boolean mayCache(DatabaseName database) {
        DatabaseName own = context.database().name();
        return own == null || database.mayWrite(own);
    }

    @Override
    public boolean mayCache(DatabaseName database, Connection connection) {
        return mayCache(database) && context.database().isReachableFrom(connection, database, check::mayBePrimary);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // one factory
    public WritePlan planOf(String sql, @Nullable Object author) {
        return translator.planOf(sql, author == context.sessionFactory());
    }

    @Override
    public WritePlan planOfRowChange(String query) {
        return translator.planOfRowChange(query);
    }

    @Override
    public WritePlan anything() {
        return translator.anything();
    }

    @Override
    public @Nullable InstanceRegistry registry() {
        return context.writers() instanceof InstanceRegistry registry ? registry : null;
    }

    @Override
    public boolean isActive() {
        return !store.isClosed();
    }

    @Override
    public StoreConnection store() {
        return store;
    }

    @Override
    public UncommittedChanges uncommitted() {
        return context.uncommitted();
    }

    @Override
    public @Nullable JtaPlatform jta() {
        return jta;
    }

    @Override
    public void inJtaTransaction(Consumer<Connection> work) throws SQLException {
        if (!usesJta) {
            throw new CacheException(
                    "the second-level cache is unavailable, and a resource-local persistence unit cannot write its outbox in a JTA transaction; retry later");
        }
        JdbcConnectionAccess pool = context.sessionFactory().getJdbcServices().getBootstrapJdbcConnectionAccess();
        Connection connection = pool.obtainConnection();
        try {
            work.accept(connection);
        } finally {
            pool.releaseConnection(connection);
        }
    }

    @Override
    public DatabaseCheck check() {
        return check;
    }

    @Override
    public void afterSchemaChange() {
        check.afterSchemaChange();
    }
}
