package io.concordcache.hibernate.transaction;

import io.concordcache.hibernate.compat.ConnectionObserver;
import io.concordcache.hibernate.compat.SessionInternals;
import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.hibernate.store.RecentLoads;
import io.concordcache.hibernate.store.StoreConnection;
import io.concordcache.raft.core.Stamp;
import java.sql.Connection;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.jspecify.annotations.Nullable;

/** Relates what a session's connection shows to the store's timestamps: which entries it may hit, and how old its loads are. Confined to the session's thread. */
public final class ReadView {
    private static final String REMEDY = ". To use the cache as at READ COMMITTED, set " + RegionSettings.PREFIX
            + "isolation=ignore (see docs/databases.md)";

    private final SharedSessionContractImplementor session;
    private final StoreConnection store;
    private final DatabaseTraits database;
    private final SessionIsolation isolation;

    /** All commits before this timestamp are in the database's snapshot. */
    private long horizon;

    /** The sequence numbers of this node's last load before the transaction, and of the transaction's first, or 0. */
    private long lastEarlierLoad;

    private long firstOwnLoad;
    private long beganMillis;
    private boolean mayHaveSnapshot;
    private boolean hasQueried;
    private @Nullable Connection examined;
    private boolean isOnReplica;
    private boolean hasReadUncommitted;

    /** Set while the connection is in a transaction that Hibernate has not begun, because auto-commit is off. */
    private boolean isImplicit;

    ReadView(SharedSessionContractImplementor session, StoreConnection store, DatabaseTraits database) {
        this.session = session;
        this.store = store;
        this.database = database;
        isolation = new SessionIsolation(session, database);
    }

    SessionIsolation isolation() {
        return isolation;
    }

    /** Returns the timestamp of a transaction that begins now, and may continue an implicit one. */
    long startTimestamp() {
        return isImplicit && isolation.mayHaveSnapshot() ? horizon : store.now();
    }

    void onJoin(long began) {
        horizon = began;
        if (!isImplicit) {
            markLoads();
        }
        beganMillis = System.currentTimeMillis();
        // In JTA, others use the transaction's connection unseen.
        mayHaveSnapshot = isImplicit || SessionInternals.usesJta(session) || ConnectionObserver.isProvided(session);
        hasQueried &= isImplicit;
        examined = null;
        isOnReplica = false;
        hasReadUncommitted = false;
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

    boolean isImplicit() {
        return isImplicit;
    }

    void beginImplicit() {
        horizon = store.now();
        markLoads();
        mayHaveSnapshot = true;
        hasQueried = false;
        isImplicit = true;
    }

    void endImplicit() {
        isImplicit = false;
    }

    void beforeStatement() {
        advanceHorizon();
        mayHaveSnapshot = true;
    }

    void onExposure() {
        if (!hasQueried || !session.isTransactionInProgress()) {
            isolation.onExposure();
        }
    }

    /** Asks all that loads depend on now, because a driver that streams rows accepts no other statement. */
    @SuppressWarnings("ReferenceEquality") // one handle of the pool
    void beforeQuery(Connection connection) {
        hasQueried = true;
        if (connection != examined && !database.settings().replicaLag().isZero()) {
            examined = connection;
            isOnReplica = isReplica(connection);
        }
        hasReadUncommitted |= isolation.readsUncommitted();
        if (hasReadUncommitted) {
            database.warnOnce()
                    .accept("What transactions load at READ UNCOMMITTED is not cached, because it may be rolled back"
                            + REMEDY);
        }
    }

    private boolean isReplica(Connection connection) {
        if (session.getTenantIdentifierValue() != null) {
            return database.replicas().reportsReplica(connection); // another server may be the tenant's own
        }
        return session.isDefaultReadOnly() || database.spring().isReadOnly()
                ? database.replicas().isReplicaWhenReadOnly(connection)
                : database.replicas().isReplica(connection);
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
        if (hasReadUncommitted || isolation.readsUncommitted()) {
            return Stamp.ZERO;
        }
        return isOnReplica
                ? Stamp.next(
                        Stamp.ZERO,
                        Stamp.millis(began) - database.settings().replicaLag().toMillis())
                : began;
    }

    private IsolationRule rule() {
        IsolationRule rule = isolation.rule();
        return rule.hasSnapshot() && (isImplicit || session.isTransactionInProgress())
                ? rule
                : IsolationRule.LATEST_COMMIT;
    }

    /** Returns whether data that can change may come from the cache now. */
    public boolean allowsHits() {
        IsolationRule rule = rule();
        if (rule == IsolationRule.SERIALIZABLE) {
            database.warnOnce()
                    .accept("SERIALIZABLE transactions read mutable data from the database, which must see their reads"
                            + REMEDY);
            return false;
        }
        if (rule == IsolationRule.STRICT_SNAPSHOT && !hasQueried) {
            database.warnOnce()
                    .accept("At REPEATABLE READ, a transaction's first read goes to the database, to fix its snapshot"
                            + REMEDY);
            return false;
        }
        return true;
    }

    /** Returns whether the database would show the state of a current entry that has this version. */
    public boolean shows(long version) {
        if (version < horizon || !rule().hasSnapshot()) {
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
}
