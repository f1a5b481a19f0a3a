package io.concordcache.hibernate.transaction;

import io.concordcache.hibernate.compat.connection.ConnectionObserver;
import io.concordcache.hibernate.compat.connection.ConnectionUser;
import io.concordcache.hibernate.compat.reflect.SessionInternals;
import io.concordcache.hibernate.config.DatabaseSettings;
import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.hibernate.store.RecentLoads;
import io.concordcache.hibernate.store.StoreConnection;
import io.concordcache.raft.core.value.Stamp;
import io.concordcache.raft.jdbc.ProbePoint;
import io.concordcache.raft.jdbc.ServerRole;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.stream.Collectors;
import org.hibernate.dialect.MySQLDialect;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.jspecify.annotations.Nullable;

/** Relates what a session's connection shows to the store's timestamps: which entries it may hit, and how old its loads are. Confined to the session's thread. */
public final class ReadView {
    private static final String SETTING = RegionSettings.PREFIX
            + "isolation=ignore restores these hits, but gives up the level's guarantees for cached data, so that only a @Version prevents lost updates (see docs/databases.md)";

    private static final String REMEDY = ". This needs no action. " + SETTING;

    private static final String REMEDY_FOR_POOL =
            ". All connections report this level by default, so the cache saves almost no SQL. Use READ COMMITTED if the database has it (SQLite does not). Otherwise, "
                    + SETTING;

    private static final String REPLICA =
            "Sessions read from a replica. Its rows are not cached for a while after they change, or after their region is created or cleared. Set "
                    + RegionSettings.PREFIX
                    + "replica-lag (Spring Boot: concord.replica-lag), by default a minute, to the replica's longest lag (see docs/replicas.md)";

    private final SharedSessionContractImplementor session;
    private final StoreConnection store;
    private final DatabaseTraits database;
    private final SessionIsolation isolation;

    /** All commits before this timestamp are in the database's snapshot. */
    private long horizon;

    /** The sequence numbers of this node's last load before the transaction, and of the transaction's first, or 0. */
    private long lastEarlierLoad;

    private long firstOwnLoad;
    /** When Spring seemed to take the connection. If no transaction follows, it was the application, which may have a snapshot since. */
    private long preparedAt = Long.MAX_VALUE;

    private long beganMillis;
    private boolean mayHaveSnapshot;
    private boolean hasHit;
    private boolean hasQueried;
    private boolean hasReadPlainly;

    private boolean hasFixedSnapshot;
    private boolean isInQuery;

    /** Whether the current query has reached the database. */
    private boolean hasSentQuery;

    /** Whether each entity in the current query's rows proves that it has fixed the snapshot. */
    private boolean isQueryPlain;

    private boolean hasWarned;
    private @Nullable Connection examined;
    private ServerRole server = ServerRole.PRIMARY;
    private boolean hasReadUncommitted;

    /** Whether a query has gone to a replica that may have been further behind than the declared lag. */
    private boolean hasReadBeyondLag;

    /** Set while the connection is in a transaction that Hibernate has not begun, because auto-commit is off. */
    private boolean isImplicit;

    ReadView(SharedSessionContractImplementor session, StoreConnection store, DatabaseTraits database) {
        this.session = session;
        this.store = store;
        this.database = database;
        isolation = new SessionIsolation(session, database);
    }

    void afterCompletion() {
        isolation.afterCompletion();
    }

    SessionIsolation isolation() {
        return isolation;
    }

    /** Returns the timestamp of the snapshot that an implicit transaction may have, or 0 if there is none. */
    long implicitSnapshot() {
        return isImplicit && isolation.mayHaveSnapshot() ? horizon : Stamp.ZERO;
    }

    /** Returns whether nobody can have used the connection yet. A timestamp from now then holds at any isolation level. */
    boolean precedesStatements() {
        return !mayHaveSnapshot
                && preparedAt == Long.MAX_VALUE
                && !SessionInternals.usesJta(session)
                && !ConnectionObserver.isProvided(session)
                && !ConnectionObserver.hasOwnSql(session);
    }

    /** Returns whether the transaction may have taken something from the cache. */
    public boolean hasHit() {
        return hasHit;
    }

    /** Only for a transaction that has read nothing yet. */
    void advanceStart(long timestamp) {
        horizon = Math.max(horizon, timestamp);
    }

    /** Returns whether an entry that is cached from now on would be too new for the transaction. */
    boolean hidesLaterCommits() {
        return (hasHit || !precedesStatements()) && rule().hasSnapshot();
    }

    void onPreparedBySpring() {
        preparedAt = store.now();
        isolation.onPreparedBySpring();
    }

    void onJoin(long began) {
        preparedAt = Long.MAX_VALUE;
        horizon = began;
        if (!isImplicit) {
            markLoads();
        }
        beganMillis = System.currentTimeMillis();
        // In JTA, others use the transaction's connection unseen.
        mayHaveSnapshot = isImplicit || SessionInternals.usesJta(session) || ConnectionObserver.isProvided(session);
        hasHit = false;
        hasQueried &= isImplicit;
        hasFixedSnapshot &= isImplicit;
        hasReadPlainly = false;
        hasWarned = false;
        examined = null;
        server = ServerRole.PRIMARY;
        hasReadUncommitted = false;
        hasReadBeyondLag = false;
        isolation.onJoin();
    }

    private void markLoads() {
        lastEarlierLoad = store.recentLoads().lastSequence();
        firstOwnLoad = 0;
    }

    public RecentLoads.Origin nextLoad(long began) {
        long sequence = store.recentLoads().nextSequence();
        if (firstOwnLoad == 0) {
            firstOwnLoad = sequence;
        }
        return new RecentLoads.Origin(began, sequence, firstOwnLoad);
    }

    /** A later load may show an insert, which need not advance the store's clock. */
    private boolean wasLoadedInSnapshot(long version) {
        RecentLoads.Origin load = store.recentLoads().find(version, horizon);
        return load != null
                && load.began() <= horizon
                && (load.sequence() <= lastEarlierLoad || load.transaction() == firstOwnLoad);
    }

    /** Also true if the server could not be asked. */
    public boolean isOnReplica() {
        return server != ServerRole.PRIMARY;
    }

    /** Returns by how much the session's loads are backdated. */
    public long lagMillis() {
        return isOnReplica() ? database.settings().replicaLag().toMillis() : 0;
    }

    /** Runs a load that may hit entries which are newer than the snapshot. */
    public void withNewerHits(Runnable load) {
        long before = horizon;
        horizon = Long.MAX_VALUE;
        try {
            load.run();
        } finally {
            horizon = before;
        }
    }

    boolean isImplicit() {
        return isImplicit;
    }

    void beginImplicit() {
        horizon = Math.min(preparedAt, store.now());
        if (preparedAt == Long.MAX_VALUE) {
            markLoads();
        }
        mayHaveSnapshot = true;
        hasQueried = false;
        hasFixedSnapshot = false;
        isImplicit = true;
    }

    void endImplicit() {
        isImplicit = false;
    }

    void beforeStatement() {
        advanceHorizon();
        mayHaveSnapshot = true;
    }

    void onExposure(ConnectionUser user) {
        if (user == ConnectionUser.APPLICATION) {
            onPossibleCommit();
        }
        if (hasQueried && session.isTransactionInProgress()) {
            return; // too late to change the level
        }
        if (user == ConnectionUser.SPRING_JDBC) {
            isolation.onSpringJdbc();
        } else {
            isolation.onExposure();
        }
    }

    /** Asks all that loads depend on now, because a driver that streams rows accepts no other statement. */
    void beforeQuery(Connection connection) {
        hasQueried = true;
        hasSentQuery = true;
        hasFixedSnapshot |= anyQueryFixesSnapshot();
        examine(connection);
        hasReadUncommitted |= isolation.readsUncommitted();
        if (hasReadUncommitted) {
            warnOfNoHits("At READ UNCOMMITTED, mutable data is read from the database, and no load is cached");
        }
    }

    /** Finds out whether the next query would go to a replica. That acquires the connection, as the query would. */
    public void examineServer() {
        if (!database.settings().replicaLag().isZero()) {
            examine(ConnectionObserver.connectionForOwnSql(session));
        }
    }

    /** Releases the connection if Hibernate does so after each statement, because no query has followed its use by Concord. */
    public void afterOmittedQuery() {
        session.getJdbcCoordinator().getLogicalConnection().afterStatement();
    }

    @SuppressWarnings("ReferenceEquality") // one handle of the pool
    private void examine(Connection connection) {
        if (connection != examined && !database.settings().replicaLag().isZero()) {
            server = roleOf(connection);
            examined = server == ServerRole.UNKNOWN ? null : connection;
            if (server == ServerRole.REPLICA) {
                database.warnOnce().accept(REPLICA);
            }
        }
        if (server == ServerRole.REPLICA && !hasReadBeyondLag) {
            hasReadBeyondLag = !database.lagMeter()
                    .check(connection, ProbePoint.BEFORE_STATEMENT)
                    .allowsCaching();
        }
    }

    private ServerRole roleOf(Connection connection) {
        if (session.getTenantIdentifierValue() != null) {
            // Another server may be the tenant's own.
            return database.replicas().reportedRole(connection, ProbePoint.BEFORE_STATEMENT);
        }
        // Between transactions, open-in-view keeps the connection of a read-only one.
        boolean isReadOnly =
                session.isDefaultReadOnly() || database.spring().isReadOnly() || !session.isTransactionInProgress();
        return isReadOnly
                ? database.replicas().roleWhenReadOnly(connection, ProbePoint.BEFORE_STATEMENT)
                : database.replicas().role(connection, ProbePoint.BEFORE_STATEMENT);
    }

    /**
     * An idle client begins with an old timestamp, and learns a newer one from its first read. Any that it has seen before the
     * snapshot is safe, so a wrong clock does no harm.
     */
    private void advanceHorizon() {
        if (!mayHaveSnapshot) {
            horizon = Math.max(horizon, Math.min(store.now(), Stamp.next(Stamp.ZERO, beganMillis)));
        }
    }

    /** Returns the timestamp before which the connection shows all commits, and nothing else. */
    long loadTimestamp(long began) {
        if (hasReadUncommitted || hasReadBeyondLag || isolation.readsUncommitted()) {
            return Stamp.ZERO;
        }
        return isOnReplica() ? Stamp.next(Stamp.ZERO, Stamp.millis(began) - lagMillis()) : began;
    }

    /** Returns whether the application has supplied the connection, and may have begun its transaction without the session. */
    boolean mayBeInForeignTransaction() {
        return ConnectionObserver.isProvided(session)
                && (isImplicit
                        || (!session.isTransactionInProgress()
                                && ConnectionObserver.isConnected(session)
                                && !SessionInternals.isAutoCommit(ConnectionObserver.connectionOf(session))));
    }

    private IsolationRule rule() {
        IsolationRule rule = isolation.rule();
        if (rule.hasSnapshot() && mayBeInForeignTransaction()) {
            return IsolationRule.SERIALIZABLE; // its snapshot may have any age
        }
        return !rule.hasSnapshot() || isImplicit || session.isTransactionInProgress()
                ? rule
                : IsolationRule.LATEST_COMMIT;
    }

    /** Returns whether later statements are known to show all that their server has committed by now. */
    public boolean showsLatestCommits() {
        if (!mayHaveSnapshot || (!isImplicit && !session.isTransactionInProgress())) {
            return true;
        }
        isolation.confirm();
        return database.settings().isolation() == DatabaseSettings.Handling.RESPECT && !rule().hasSnapshot();
    }

    /** Returns whether some hit might be newer than what a query would read now. */
    public boolean mayLagBehindHits() {
        return isOnReplica()
                || (database.settings().isolation() == DatabaseSettings.Handling.IGNORE
                        && mayHaveSnapshot
                        && (isImplicit || session.isTransactionInProgress())
                        && isolation.actualRule().hasSnapshot());
    }

    /** Returns whether data that can change may come from the cache now. */
    public boolean allowsHits() {
        IsolationRule rule = rule();
        if (rule == IsolationRule.SERIALIZABLE) {
            warnOfNoHits(
                    "SERIALIZABLE transactions read mutable data from the database, which must see their reads. So do those at REPEATABLE READ, except on PostgreSQL, MySQL and MariaDB");
            return false;
        }
        if (lacksSnapshot()) {
            database.warnOnce()
                    .accept("At REPEATABLE READ, a transaction's first read goes to the database, to fix its snapshot"
                            + REMEDY);
            return false;
        }
        return rule != IsolationRule.DIRTY_READS;
    }

    /** Precedes a lookup, and returns whether all that prevents a hit is that no query is known to have fixed the snapshot. */
    public boolean lacksSnapshot() {
        // Hibernate looks into the cache during a query that it has sent only for a row that refers to an entity.
        hasFixedSnapshot |= isInQuery && hasSentQuery && isQueryPlain;
        return !hasFixedSnapshot && rule() == IsolationRule.SNAPSHOT;
    }

    /** Returns whether the transaction is known to end after its first load by id, so that no other read needs its snapshot. */
    public boolean endsAfterFirstFind() {
        return lacksSnapshot() && database.spring().isSingleFind();
    }

    /**
     * Fixes the snapshot with a trivial select, in place of a query whose result is cached. Returns whether that has succeeded.
     *
     * @param tables those of the query that are no views, as its SQL names them
     */
    public boolean fixSnapshot(List<String> tables) {
        boolean needsTable = !anyQueryFixesSnapshot();
        if (needsTable && (tables.isEmpty() || !(session.getJdbcServices().getDialect() instanceof MySQLDialect))) {
            return false;
        }
        String columns = needsTable
                ? tables.stream()
                        .map(table -> "(select 1 from " + table + " limit 1)")
                        .collect(Collectors.joining(", "))
                : "1";
        beforeStatement();
        hasQueried = true;
        try (Statement statement =
                ConnectionObserver.connectionForOwnSql(session).createStatement()) {
            statement.executeQuery("select " + columns).close();
            hasFixedSnapshot = true;
        } catch (SQLException _) {
            return false; // the query runs instead, and reports the failure if it has the same cause
        } finally {
            afterOmittedQuery();
        }
        return true;
    }

    private boolean anyQueryFixesSnapshot() {
        return IsolationRule.anyQueryFixesSnapshot(session.getJdbcServices().getDialect());
    }

    void setQueryDue(boolean isDue) {
        if (isDue) {
            hasSentQuery = false;
            isQueryPlain = false;
        }
        isInQuery = isDue;
    }

    /** Returns whether it matters if the query that is due fixes the snapshot. */
    public boolean awaitsProofOfSnapshot() {
        return !hasFixedSnapshot && !anyQueryFixesSnapshot();
    }

    /** Notes that Hibernate has generated the query that is due, and that it takes no lock. */
    public void onPlainQuery() {
        isQueryPlain = true;
    }

    boolean isQueryDue() {
        return isInQuery;
    }

    /** Returns whether the query that has just ended may be the one that has fixed the snapshot. A cached result fixes none. */
    public boolean mayHaveJustFixedSnapshot() {
        return hasSentQuery && !hasFixedSnapshot;
    }

    public void onSnapshotFixed() {
        hasFixedSnapshot = true;
    }

    private void warnOfNoHits(String cause) {
        if (!hasWarned) {
            hasWarned = true;
            database.warnOnce().accept(cause + (isolation.isDefault() ? REMEDY_FOR_POOL : REMEDY));
        }
    }

    /** Notes that the application has read rows without a lock, from the database or the cache. */
    public void onPlainRead() {
        hasReadPlainly = true;
    }

    public boolean hasReadPlainly() {
        return hasReadPlainly;
    }

    /** Returns whether a plain read would now fix a snapshot, as far as that is known without a round trip. */
    public boolean awaitsSnapshot() {
        return !hasReadPlainly && session.isTransactionInProgress() && isolation.mayHaveSnapshot();
    }

    /** Notes SQL that may end the database's transaction, and its snapshot. */
    void onPossibleCommit() {
        hasFixedSnapshot = false;
        hasReadPlainly = false;
    }

    /** May acquire the connection, so a write must follow. */
    public SelectEffect effectOfSelect() {
        isolation.confirm();
        IsolationRule rule = isolation.actualRule();
        if (rule == IsolationRule.SERIALIZABLE) {
            return SelectEffect.LOCKS;
        }
        if (!rule.hasSnapshot()) {
            return SelectEffect.NONE;
        }
        if (!session.isTransactionInProgress()) {
            return SessionInternals.isAutoCommit(ConnectionObserver.connectionOf(session))
                    ? SelectEffect.NONE
                    : SelectEffect.FIXES_SNAPSHOT;
        }
        return hasReadPlainly ? SelectEffect.USES_SNAPSHOT : SelectEffect.FIXES_SNAPSHOT;
    }

    /** Returns whether the database would show the state of a current entry that has this version. */
    public boolean shows(long version) {
        hasHit = true;
        if (version < horizon) {
            return true;
        }
        isolation.confirm();
        if (!rule().hasSnapshot()) {
            return true;
        }
        advanceHorizon();
        if (version < horizon || wasLoadedInSnapshot(version)) {
            return true;
        }
        database.warnOnce()
                .accept("At REPEATABLE READ, a transaction reads from the database what was cached after it began"
                        + REMEDY);
        return false;
    }

    /** Returns whether the database shows all commits before a timestamp. */
    public boolean showsCommitsBefore(long timestamp) {
        if (timestamp <= horizon) {
            return true;
        }
        isolation.confirm();
        if (!rule().hasSnapshot()) {
            return true;
        }
        advanceHorizon();
        return timestamp <= horizon;
    }
}
