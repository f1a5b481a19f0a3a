package io.concordcache.hibernate.transaction;

import io.concordcache.hibernate.compat.ConnectionObserver;
import io.concordcache.hibernate.compat.SessionInternals;
import java.sql.Connection;
import java.sql.SQLException;
import org.hibernate.engine.spi.SharedSessionContractImplementor;

/** What has happened on a session's JDBC connection in the current transaction. Confined to the session's thread. */
public final class SessionConnection {
    private final SharedSessionContractImplementor session;
    private final Runnable onExposure;
    private boolean isExposed;
    private long exposures;

    /** @param onExposure runs each time that the application takes the connection */
    SessionConnection(SharedSessionContractImplementor session, Runnable onExposure) {
        this.session = session;
        this.onExposure = onExposure;
    }

    public void onUse(Connection connection, ConnectionObserver.User user) {
        if (user == ConnectionObserver.User.APPLICATION) {
            expose();
        }
    }

    private void expose() {
        isExposed = true;
        exposures++;
        onExposure.run();
    }

    /** Returns whether the application has the connection. It may then change rows, or roll a flush back, without Hibernate's knowledge. */
    public boolean isExposed() {
        return isExposed || ConnectionObserver.isProvided(session);
    }

    /** Returns how often the application has taken the connection since the session was opened. */
    public long exposures() {
        return exposures;
    }

    /** Returns false if the database will answer the commit with a rollback, or if that cannot be told. */
    boolean canCommit() {
        if (!SessionInternals.abortsOnError(session)) {
            return true;
        }
        try {
            boolean isAborted = SessionInternals.isAborted(ConnectionObserver.connectionOf(session));
            session.getJdbcCoordinator().afterStatementExecution();
            return !isAborted;
        } catch (SQLException | RuntimeException e) {
            return false;
        }
    }

    void afterCompletion() {
        isExposed = false;
    }
}
