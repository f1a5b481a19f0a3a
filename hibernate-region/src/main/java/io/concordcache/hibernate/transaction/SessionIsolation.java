package io.concordcache.hibernate.transaction;

import io.concordcache.hibernate.compat.connection.ConnectionObserver;
import io.concordcache.hibernate.compat.reflect.SessionInternals;
import io.concordcache.hibernate.config.DatabaseSettings;
import io.concordcache.raft.jdbc.DriverConnections;
import io.concordcache.raft.jdbc.StreamingState;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Objects;
import org.hibernate.dialect.Dialect;
import org.hibernate.dialect.PostgreSQLDialect;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.jspecify.annotations.Nullable;

/** Finds the isolation level of a session's transaction. It asks the connection only if the application may have changed it. Confined to the session's thread. */
final class SessionIsolation {
    /** For each transaction. Its level is set at its start, whereas JDBC calls and hits may alternate throughout. */
    private static final int MAX_ASKED = 2;

    private final SharedSessionContractImplementor session;
    private final DatabaseTraits database;
    private @Nullable IsolationRule rule;
    private @Nullable Integer setBySql;
    private @Nullable Integer lastLevel;
    private boolean isPreparedBySpring;
    private boolean mustAsk;
    private boolean isUnconfirmed;
    private int asked;

    SessionIsolation(SharedSessionContractImplementor session, DatabaseTraits database) {
        this.session = session;
        this.database = database;
    }

    void onPreparedBySpring() {
        isPreparedBySpring = true;
    }

    /** Notes that the application has taken the connection before the first query. */
    void onExposure() {
        mustAsk = true;
        if (asked < MAX_ASKED) {
            rule = null;
        }
    }

    /** The JDBC observer reports a level that Spring's JDBC support sets, so its use is worth a round trip only for {@link #confirm}. */
    void onSpringJdbc() {
        isUnconfirmed = asked == 0;
    }

    /** Precedes a decision on an entry that is newer than the transaction, or on a select of keys. */
    void confirm() {
        if (isUnconfirmed) {
            isUnconfirmed = false;
            onExposure();
        }
    }

    /** @param level a constant of {@link Connection} */
    void onSetBySql(int level) {
        rule = null;
        mustAsk = true;
        setBySql = level;
    }

    IsolationRule rule() {
        return isIgnored() ? IsolationRule.LATEST_COMMIT : actualRule();
    }

    /** Disregards {@code isolation=ignore}, which concerns only hits. */
    IsolationRule actualRule() {
        if (rule == null) {
            lastLevel = level();
            rule = ruleOf(lastLevel);
        }
        rule = withChangedLevels(rule);
        return rule;
    }

    /** A level from JDBC code can only make the rule stricter, because it may apply only to the next transaction. */
    private IsolationRule withChangedLevels(IsolationRule assumed) {
        Map<Connection, Integer> levels = ChangedLevels.ofThisThread();
        IsolationRule strictest = assumed;
        if (!levels.isEmpty()) {
            for (Map.Entry<Connection, Integer> each : levels.entrySet()) {
                IsolationRule changed = ruleOf(each.getValue());
                if (changed.isStricterThan(strictest) && mayBeOwn(each.getKey())) {
                    strictest = changed;
                }
            }
        }
        return strictest;
    }

    @SuppressWarnings("ReferenceEquality") // one physical connection
    private boolean mayBeOwn(Connection other) {
        return SessionInternals.usesJta(session)
                || (ConnectionObserver.isConnected(session)
                        && DriverConnections.of(ConnectionObserver.connectionOf(session))
                                == DriverConnections.of(other));
    }

    /** Returns whether the pool's connections have this level too. */
    boolean isDefault() {
        return rule() == ruleOf(database.defaultIsolation().get());
    }

    /** Costs no round trip on PostgreSQL, which has no such level. */
    boolean readsUncommitted() {
        boolean mayAsk = mustAsk || hasPooledLevels() || ConnectionObserver.isProvided(session);
        return !(mayAsk && dialect() instanceof PostgreSQLDialect) && rule() == IsolationRule.DIRTY_READS;
    }

    private boolean isIgnored() {
        return database.settings().isolation() == DatabaseSettings.Handling.IGNORE;
    }

    private Dialect dialect() {
        return session.getJdbcServices().getDialect();
    }

    private IsolationRule ruleOf(@Nullable Integer level) {
        return IsolationRule.of(Objects.requireNonNullElse(level, Connection.TRANSACTION_REPEATABLE_READ), dialect());
    }

    private @Nullable Integer level() {
        if (setBySql != null) {
            return setBySql;
        }
        Integer declared = isPreparedBySpring || SessionInternals.usesJta(session)
                ? database.spring().level()
                : null;
        if (declared != null) {
            return declared;
        }
        // Spring prepares a connection for one of two reasons. Without either, another of its transactions is the
        // current one.
        boolean isHidden = isPreparedBySpring && !database.spring().isReadOnly();
        Integer level = isHidden || mustAsk || ConnectionObserver.isProvided(session) || hasOwnPooledLevel()
                ? ask()
                : database.defaultIsolation().get();
        return hasPooledLevels() && !knowsConnection() ? withPooledLevels(level) : level;
    }

    private boolean hasPooledLevels() {
        return !database.pooledLevels().isEmpty();
    }

    private boolean hasOwnPooledLevel() {
        return hasPooledLevels()
                && knowsConnection()
                && database.pooledLevels().covers(ConnectionObserver.connectionOf(session));
    }

    /** Returns false if the next statement may run on any connection of the pool. */
    private boolean knowsConnection() {
        return session.isTransactionInProgress() && ConnectionObserver.isConnected(session);
    }

    private @Nullable Integer withPooledLevels(@Nullable Integer assumed) {
        Integer strictest = assumed;
        for (Integer each : database.pooledLevels().all()) {
            if (ruleOf(each).isStricterThan(ruleOf(strictest))) {
                strictest = each;
            }
        }
        return strictest;
    }

    private @Nullable Integer ask() {
        if (!ConnectionObserver.isConnected(session)) {
            return database.defaultIsolation().get();
        }
        if (isScrolling()) {
            return lastLevel; // found before the query; a change would have ended the stream
        }
        asked++;
        try {
            return ConnectionObserver.connectionOf(session).getTransactionIsolation();
        } catch (SQLException e) {
            return null;
        }
    }

    /** Returns whether the driver streams a result of the session, which its query for the level would disturb. */
    private boolean isScrolling() {
        return session.getJdbcCoordinator()
                        .getLogicalConnection()
                        .getResourceRegistry()
                        .hasRegisteredResources()
                && StreamingState.of(ConnectionObserver.connectionOf(session)) == StreamingState.STREAMING;
    }

    /** Tells without a round trip. */
    boolean mayHaveSnapshot() {
        return mustAsk
                || hasPooledLevels()
                || withChangedLevels(ruleOf(database.defaultIsolation().get())).hasSnapshot();
    }

    static boolean isReadCommittedByDefault(DatabaseTraits database) {
        return Objects.equals(database.defaultIsolation().get(), Connection.TRANSACTION_READ_COMMITTED)
                && database.pooledLevels().isEmpty();
    }

    /** Returns false in any doubt, and so needs no round trip. */
    boolean isCertainlyReadCommitted() {
        Integer declared = database.spring().level();
        return isReadCommittedByDefault(database)
                && !mustAsk
                && !SessionInternals.usesJta(session)
                && !isUnconfirmed
                && !ConnectionObserver.isProvided(session)
                && (declared == null
                        ? !isPreparedBySpring || database.spring().isReadOnly()
                        : declared == Connection.TRANSACTION_READ_COMMITTED);
    }

    void onJoin() {
        rule = null;
        asked = 0;
    }

    /** A level that the application has set may stay with the connection. */
    void afterCompletion() {
        mustAsk = mustAsk && rule != ruleOf(database.defaultIsolation().get());
        isPreparedBySpring = false;
        setBySql = null;
        isUnconfirmed = false;
        onJoin();
    }
}
