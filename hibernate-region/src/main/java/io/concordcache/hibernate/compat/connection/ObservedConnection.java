package io.concordcache.hibernate.compat.connection;

import io.concordcache.hibernate.compat.reflect.Coupling;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.sql.Connection;
import java.util.function.BiConsumer;
import org.hibernate.ConnectionReleaseMode;
import org.hibernate.resource.jdbc.ResourceRegistry;
import org.hibernate.resource.jdbc.spi.LogicalConnectionImplementor;
import org.hibernate.resource.jdbc.spi.PhysicalConnectionHandlingMode;
import org.hibernate.resource.jdbc.spi.PhysicalJdbcTransaction;
import org.jspecify.annotations.Nullable;

/** Reports each request for a session's JDBC connection. Not a dynamic proxy, because each session has one. Confined to the session's thread. */
public final class ObservedConnection implements LogicalConnectionImplementor {
    final LogicalConnectionImplementor target;
    final ConnectionUserFinder users;
    private final BiConsumer<Connection, ConnectionUser> listener;

    /** Set from a request that was taken for Spring's, until the transaction that must follow it. */
    private @Nullable Connection unconfirmed;

    /** Set until Hibernate prepares that call. */
    private @Nullable DeclaredCall call;

    /** Whether Concord has taken the connection for its own SQL since the transaction began. */
    boolean hasOwnSql;

    ObservedConnection(
            LogicalConnectionImplementor target,
            ConnectionUserFinder users,
            BiConsumer<Connection, ConnectionUser> listener) {
        this.target = target;
        this.users = users;
        this.listener = listener;
    }

    @Override
    public Connection getPhysicalConnection() {
        ConnectionUser user = users.find();
        correctLastUser();
        Connection connection = target.getPhysicalConnection();
        if (connection != null) {
            listener.accept(connection, user);
            unconfirmed = user == ConnectionUser.SPRING_BEGIN ? connection : null;
            if (call != null && user == ConnectionUser.HIBERNATE) {
                return call.observe(connection, () -> call = null);
            }
        }
        return connection;
    }

    void beforeCall(@Nullable DeclaredCall next) {
        call = next;
    }

    void onTransactionBegin() {
        hasOwnSql = false;
        unconfirmed = null;
    }

    void onOperation() {
        call = null; // it has failed before it was prepared
        correctLastUser();
        users.onOperation();
    }

    /** An operation that ends early is not announced, so a {@code doWork} after it looks like Spring's request. */
    private void correctLastUser() {
        Connection taken = unconfirmed;
        if (taken != null) {
            unconfirmed = null;
            listener.accept(taken, ConnectionUser.APPLICATION);
        }
    }

    @Override
    public PhysicalConnectionHandlingMode getConnectionHandlingMode() {
        correctLastUser();
        PhysicalConnectionHandlingMode mode = target.getConnectionHandlingMode();
        users.onModeQuery(mode.getReleaseMode());
        return mode;
    }

    /** Hibernate 8 asks this instead of the handling mode. Outside a transaction, the answer makes it release the connection. */
    public ConnectionReleaseMode resolvedConnectionReleaseMode() {
        correctLastUser();
        ConnectionReleaseMode mode = (ConnectionReleaseMode) Coupling.RELEASE_MODE.get(target);
        users.onModeQuery(mode);
        return mode;
    }

    @Override
    public boolean isPhysicallyConnected() {
        users.onConnectedQuery();
        return target.isPhysicallyConnected();
    }

    /** Hibernate 6.6 lacks it. */
    @Override
    public void markRollbackOnly() {
        var _ = Coupling.MARK_ROLLBACK_ONLY.getOrNull(target);
    }

    @Override
    public boolean isOpen() {
        return target.isOpen();
    }

    @Override
    public Connection close() {
        return target.close();
    }

    @Override
    public ResourceRegistry getResourceRegistry() {
        return target.getResourceRegistry();
    }

    @Override
    public void afterStatement() {
        target.afterStatement();
    }

    @Override
    public void beforeTransactionCompletion() {
        target.beforeTransactionCompletion();
    }

    @Override
    public void afterTransaction() {
        target.afterTransaction();
    }

    @Override
    public Connection manualDisconnect() {
        return target.manualDisconnect();
    }

    @Override
    public void manualReconnect(Connection connection) {
        target.manualReconnect(connection);
    }

    @Override
    public PhysicalJdbcTransaction getPhysicalJdbcTransaction() {
        return target.getPhysicalJdbcTransaction();
    }

    @Override
    public void serialize(ObjectOutputStream out) throws IOException {
        target.serialize(out);
    }
}
