package io.concordcache.hibernate.transaction;

import io.concordcache.hibernate.compat.connection.ConnectionObserver;
import io.concordcache.hibernate.compat.connection.ConnectionUser;
import io.concordcache.hibernate.compat.reflect.SessionInternals;
import io.concordcache.hibernate.sql.SqlSyntax;
import io.concordcache.hibernate.sql.SqlText;
import io.concordcache.raft.jdbc.DriverConnections;
import jakarta.transaction.Synchronization;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.hibernate.SessionEventListener;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.spi.EventSource;
import org.jspecify.annotations.Nullable;

/** What has happened on a session's JDBC connection in the current transaction. Confined to the session's thread. */
public final class SessionConnection {
    private static final List<String> SAVEPOINT = List.of("savepoint", "save", "rollback");

    private final SharedSessionContractImplementor session;
    private final ReadView view;
    private final CommitBarrier barrier;
    private final CommitTracker commits;
    private final Runnable onExposure;
    private boolean isExposed;

    /** Set in JTA, where the session may have released its handle, or be closed, by the commit. */
    private @Nullable Connection driver;

    private boolean mayHaveNewSettings;
    private boolean observesReleases;
    private boolean observesCompletion;
    private boolean hasImplicitWrites;

    /** @param onExposure runs each time that the application takes the connection */
    SessionConnection(
            SharedSessionContractImplementor session, ReadView view, CommitTracker commits, Runnable onExposure) {
        this.view = view;
        this.commits = commits;
        this.barrier = new CommitBarrier(session, commits);
        this.session = session;
        this.onExposure = onExposure;
    }

    CommitBarrier barrier() {
        return barrier;
    }

    CommitTracker commits() {
        return commits;
    }

    public ReadView view() {
        return view;
    }

    /** Announces a query, which the query cache may answer without the connection. */
    public void setQueryDue(boolean isDue) {
        view.setQueryDue(isDue);
    }

    /** Locks what was postponed if the statement may commit, as DDL, a procedure or a script does. */
    public void beforeSql(String sql) {
        if (sql.indexOf(';') >= 0 || !isDml(sql, session)) {
            view.onPossibleCommit();
            barrier.close();
        }
    }

    public static boolean isDml(String sql, SharedSessionContractImplementor session) {
        return SqlEffect.beginsWithDml(sql, session.getJdbcServices().getDialect());
    }

    /** Precedes an HQL, criteria or native statement that is no query. */
    public void beforeBulkStatement(String sql) {
        beforeSql(sql);
        if (SqlEffect.isPlainDml(sql)) {
            return;
        }
        SqlText text = SqlText.of(sql, SqlSyntax.of(session.getJdbcServices().getDialect()));
        IsolationStatement.levelOf(text).ifPresent(view.isolation()::onSetBySql);
        mayHaveNewSettings |= mayBeginWith(text, List.of("set"));
        if (mayBeginWith(text, SAVEPOINT)) {
            expose();
        }
    }

    private static boolean mayBeginWith(SqlText text, List<String> keywords) {
        return text.may(script -> script.statements().stream().anyMatch(each -> each.isAny(0, keywords)));
    }

    /** Follows the locks of a procedure call, which Hibernate has prepared before the transaction had written anything. */
    public void afterLocksOfCall(String sql) {
        commits.beforeSql(sql);
    }

    public void onUse(Connection connection, ConnectionUser user) {
        switch (user) {
            case SPRING_BEGIN -> view.onPreparedBySpring();
            case NO_STATEMENT -> {}
            case APPLICATION, SPRING_JDBC -> {
                beforeStatement(connection);
                view.onExposure(user);
                commits.onExposure(user);
                expose();
            }
            case HIBERNATE -> {
                beforeStatement(connection);
                if (driver == null
                        && session.isTransactionInProgress()
                        && SessionInternals.usesJta(session)
                        && SessionInternals.abortsOnError(session)) {
                    driver = DriverConnections.of(connection);
                }
                if (view.isQueryDue()) {
                    view.beforeQuery(connection);
                }
            }
        }
    }

    private void beforeStatement(Connection connection) {
        if (!view.isImplicit() && !session.isTransactionInProgress() && !SessionInternals.isAutoCommit(connection)) {
            view.beginImplicit();
            observeReleases();
        }
        view.beforeStatement();
        if (!(session instanceof EventSource) && !observesCompletion && session.isTransactionInProgress()) {
            observeCompletion();
            if (SessionInternals.isAutoCommit(connection)) {
                barrier.close();
            }
        }
    }

    /** A stateless session does not report it to its cache. */
    private void observeCompletion() {
        observesCompletion = true;
        session.getTransactionCoordinator().getLocalSynchronizations().registerSynchronization(new Synchronization() {
            @Override
            public void beforeCompletion() {
                // nothing to prepare
            }

            @Override
            public void afterCompletion(int status) {
                observesCompletion = false;
                SessionConnection.this.afterCompletion();
            }
        });
    }

    private void observeReleases() {
        if (!observesReleases) {
            observesReleases = true;
            session.getEventListenerManager().addListener(new SessionEventListener() {
                @Override
                public void jdbcConnectionReleaseEnd() {
                    endImplicit();
                }
            });
        }
    }

    private void endImplicit() {
        view.endImplicit();
        hasImplicitWrites = false;
    }

    void afterWriteWithoutTransaction() {
        hasImplicitWrites |= view.isImplicit();
    }

    /** Returns whether the session has written without a transaction and without auto-commit, so that nothing may ever commit that. */
    boolean hasImplicitWrites() {
        return hasImplicitWrites;
    }

    /** Returns true once after the transaction's first use of JDBC, and after each native {@code set} statement. Either may select a tenant. */
    public boolean takeNewSettings() {
        boolean were = mayHaveNewSettings;
        mayHaveNewSettings = false;
        return were;
    }

    private void expose() {
        mayHaveNewSettings |= !isExposed;
        isExposed = true;

        onExposure.run();
        barrier.close();
    }

    /** Returns whether the application has the connection. It may then change rows, or roll a flush back, without Hibernate's knowledge. */
    public boolean isExposed() {
        return isExposed || ConnectionObserver.isProvided(session);
    }

    /** Returns false if the database will answer the commit with a rollback, or if that cannot be told. */
    boolean canCommit() {
        if (!SessionInternals.abortsOnError(session)) {
            return true;
        }
        try {
            if (driver != null && !driver.isClosed()) {
                return !SessionInternals.isAborted(driver);
            }
            boolean isAborted = SessionInternals.isAborted(ConnectionObserver.connectionOf(session));
            session.getJdbcCoordinator().afterStatementExecution();
            return !isAborted;
        } catch (SQLException | RuntimeException e) {
            return false;
        }
    }

    void afterCompletion() {
        endImplicit();
        view.afterCompletion();
        barrier.reset();

        driver = null;
        isExposed = false;
        mayHaveNewSettings = false;
    }
}
