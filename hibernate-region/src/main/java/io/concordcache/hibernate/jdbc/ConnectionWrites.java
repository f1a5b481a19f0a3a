package io.concordcache.hibernate.jdbc;

import io.concordcache.hibernate.compat.connection.StatementAuthor;
import io.concordcache.hibernate.compat.jdbc.ConnectionAdvice;
import io.concordcache.hibernate.compat.jdbc.DriverCall;
import io.concordcache.hibernate.compat.jdbc.ExecutionListener;
import io.concordcache.hibernate.compat.jdbc.ObservedConnections;
import io.concordcache.hibernate.compat.jdbc.Parameters;
import io.concordcache.hibernate.compat.jdbc.StatementAdvice;
import io.concordcache.hibernate.database.DatabaseName;
import io.concordcache.hibernate.sql.SqlTrait;
import io.concordcache.hibernate.transaction.ChangedLevels;
import io.concordcache.hibernate.transaction.EarlyCommits;
import io.concordcache.hibernate.transaction.SqlEffect;
import io.concordcache.hibernate.write.WritePlan;
import io.concordcache.raft.jdbc.DriverConnections;
import io.concordcache.raft.jdbc.SilentRollbacks;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.hibernate.cache.CacheException;
import org.jspecify.annotations.Nullable;

/** Finds what the statements of one connection change, and passes that to its transaction. Confined to the connection's thread. */
final class ConnectionWrites implements ConnectionAdvice {
    private static final long UNPLANNED = -1;

    /** The class of the SQL states with which a database reports that it has rolled back, as after a deadlock. */
    private static final String TRANSACTION_ROLLBACK = "40";

    private final Audience audience;
    private final Connection target;
    private final ConnectionChecks checks;
    private boolean isSingle;
    private @Nullable Boolean isObservedBelow;
    private @Nullable Runnable forgetLevel;

    /** Whether the next execution writes some table, even if it returns rows. */
    private boolean hasPlannedWrite;

    /** Whether no statement has run since a rollback. Hibernate restores auto-commit mode before it reports that. */
    private boolean isRolledBack;

    /** Both are null until the first statement that matters. */
    private @Nullable DatabaseName database;

    private volatile @Nullable ConnectionTransaction transaction;

    ConnectionWrites(Audience audience, Connection target) {
        this.audience = audience;
        this.target = target;
        checks = new ConnectionChecks(audience, target);
    }

    /** Creates the advice of a connection that may stay open, with its transaction, when it is closed. */
    static ConnectionWrites ofSingle(Audience audience, Connection target) {
        ConnectionWrites writes = new ConnectionWrites(audience, target);
        writes.isSingle = true;
        return writes;
    }

    boolean reportsTo(Audience other) {
        return audience.equals(other);
    }

    private ConnectionTransaction transaction() {
        ConnectionTransaction known = transaction;
        if (known == null) {
            known = new ConnectionTransaction(target);
            transaction = known;
        }
        return known;
    }

    /** Adds the plan of each subscriber to a write set. Returns null if there is none yet, and no plan needs one. */
    private @Nullable WriteSet collect(
            @Nullable WriteSet earlier,
            Function<Subscriber, WritePlan> plans,
            @Nullable String sql,
            Parameters parameters)
            throws SQLException {
        if (isObservedBelow()) {
            return null;
        }
        WriteSet writes = earlier;
        List<Subscriber> subscribers = audience.subscribers();
        for (int i = 0; i < subscribers.size(); i++) {
            Subscriber subscriber = subscribers.get(i) instanceof StartupSubscriber startup
                    ? startup.of(database())
                    : subscribers.get(i);
            WritePlan plan = plans.apply(subscriber);
            hasPlannedWrite |= plan.writes() || !plan.tables().isEmpty();
            if (WriteSet.needs(subscriber, plan) && subscriber.mayCache(database(), target)) {
                writes = with(writes, subscriber, plan, sql, parameters);
            }
        }
        List<Subscriber> guests = Audience.GUESTS.subscribers();
        for (int i = 0; i < guests.size(); i++) {
            Subscriber guest = guests.get(i);
            if (!audience.covers(guest) && guest.mayCache(database())) {
                WritePlan plan = plans.apply(guest);
                writes = plan.isEmpty() || !guest.mayCache(database(), target)
                        ? writes
                        : with(writes, guest, plan, sql, parameters);
            }
        }
        return writes;
    }

    private static WriteSet with(
            @Nullable WriteSet earlier,
            Subscriber subscriber,
            WritePlan plan,
            @Nullable String sql,
            Parameters parameters) {
        WriteSet writes = earlier == null ? new WriteSet() : earlier;
        writes.add(subscriber, plan, sql, parameters);
        return writes;
    }

    /** Not asked before the first statement, so that a lazy proxy stays lazy. */
    private boolean isObservedBelow() {
        if (isObservedBelow == null) {
            isObservedBelow = ObservedConnections.isObserved(target);
        }
        return isObservedBelow;
    }

    private DatabaseName database() throws SQLException {
        if (database == null) {
            database = audience.nameOf(target);
        }
        return database;
    }

    @Override
    public StatementAdvice newStatement(@Nullable String sql) {
        checks.beforeUse();
        return new StatementWrites(sql, StatementAuthor.get());
    }

    @Override
    public void onIsolationLevel(int level) {
        forgetLevel = ChangedLevels.record(target, level);
    }

    @Override
    public void beforeSetSchema(String schema) {
        checks.checked().forEach(each -> each.beforeSetSchema(schema));
    }

    @Override
    public void beforeSetCatalog(String catalog) {
        checks.checked().forEach(each -> each.beforeSetCatalog(catalog));
    }

    private @Nullable WriteSet everything() throws SQLException {
        WriteSet all = collect(null, Subscriber::anything, null, new Parameters());
        hasPlannedWrite = false;
        return all;
    }

    /** Precedes the end of a transaction whose plans may be incomplete. */
    private void addEverything() throws SQLException {
        if (everything() instanceof WriteSet all) {
            var _ = transaction().execute(all, () -> null, Runnable::run);
        }
    }

    @Override
    public void commit(DriverCall call) throws SQLException {
        if (checks.endTransaction() && !target.getAutoCommit()) {
            addEverything();
        }
        if (transaction == null) {
            var _ = withFlushedChanges(call).run();
        } else {
            transaction().commit(withFlushedChanges(call));
        }
    }

    /** A commit also commits what Hibernate has flushed on the connection, and has not locked yet. */
    private DriverCall withFlushedChanges(DriverCall commit) {
        if (isRolledBack) {
            return commit;
        }
        return () -> {
            Runnable release;
            try {
                release = EarlyCommits.lock(target);
            } catch (CacheException e) {
                throw HeldLocks.refusal(e);
            }
            try {
                return commit.run();
            } finally {
                release.run();
            }
        };
    }

    @Override
    public void mayCommit(DriverCall call) throws SQLException {
        if (transaction == null) {
            var _ = call.run();
        } else {
            transaction().mayCommit(call);
        }
    }

    @Override
    public void rollback(DriverCall call) throws SQLException {
        var _ = call.run();
        isRolledBack = true;
        var _ = checks.endTransaction();
        if (transaction != null) {
            transaction().end();
        }
    }

    @Override
    public void close(DriverCall call) throws SQLException {
        if (forgetLevel != null) {
            forgetLevel.run();
        }
        if (transaction == null) {
            var _ = call.run();
        } else if (isSingle) {
            transaction().closeSingle(call);
        } else {
            transaction().close(call);
        }
    }

    @Override
    public void afterAbort() {
        ConnectionTransaction known = transaction;
        if (known != null) {
            known.afterAbort();
        }
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // a marker
    public void beforeEscape() throws SQLException {
        if (StatementAuthor.get() != StatementAuthor.CONCORD && !transaction().hasEscaped()) {
            if (everything() instanceof WriteSet all) {
                transaction().escape(all);
            }
        }
    }

    private final class StatementWrites implements StatementAdvice {
        private final @Nullable String prepared;
        private final @Nullable Object author;
        private @Nullable String lastSql;
        private boolean mayRollBack;
        private @Nullable WriteSet batch;

        /** The audience's version before the next execution or batch was planned. */
        private long planVersion = UNPLANNED;

        /** Set while the driver may not have completed the last execution. */
        private @Nullable Runnable completion;

        StatementWrites(@Nullable String prepared, @Nullable Object author) {
            this.prepared = prepared;
            this.author = author;
        }

        @SuppressWarnings("ReferenceEquality") // a marker
        private @Nullable WriteSet add(@Nullable WriteSet earlier, @Nullable String given, Parameters parameters)
                throws SQLException {
            String sql = given == null ? prepared : given;
            boolean isRepeated = Objects.equals(sql, lastSql);
            lastSql = sql;
            if (sql == null || author == StatementAuthor.CONCORD) {
                return earlier;
            }
            if (author == null && !isRepeated) {
                ChangedLevels.levelOf(sql).ifPresent(ConnectionWrites.this::onIsolationLevel);
            }
            mayRollBack = isRepeated ? mayRollBack : SqlEffect.mayRollBack(sql);
            if (mayRollBack) {
                SilentRollbacks.record();
            }
            checks.beforeStatement(sql, parameters);
            if (planVersion == UNPLANNED) {
                planVersion = audience.planVersion();
            }
            return given == null
                    ? collect(earlier, subscriber -> subscriber.planOf(sql, author), sql, parameters)
                    : collect(earlier, subscriber -> subscriber.planOf(sql, null), sql, new Parameters());
        }

        @Override
        public @Nullable Object execute(@Nullable String sql, Parameters parameters, DriverCall call)
                throws SQLException {
            if (sql == null && prepared != null && !isObservedBelow()) {
                ExecutionListener.beforeExecution(prepared, parameters);
            }
            return run(add(null, sql, parameters), call);
        }

        @SuppressWarnings("ReferenceEquality") // a marker
        private @Nullable Object run(@Nullable WriteSet writes, DriverCall call) throws SQLException {
            Runnable earlier = completion;
            completion = null;
            boolean isWrite = hasPlannedWrite;
            hasPlannedWrite = false;
            isRolledBack = false;
            try {
                if (writes != null && writes.has(SqlTrait.ENDS) && checks.endTransaction()) {
                    addEverything();
                }
                Object result = writes == null
                        ? call.run()
                        : transaction()
                                .execute(
                                        writes,
                                        commitsFlushes(writes) ? withFlushedChanges(call) : call,
                                        end -> completion = end);
                if (author != StatementAuthor.CONCORD) {
                    afterAnswer(writes, isWrite || !(result instanceof ResultSet));
                }
                return result;
            } catch (SQLException e) {
                if (String.valueOf(e.getSQLState()).startsWith(TRANSACTION_ROLLBACK)
                        || DriverConnections.isAborted(target)) {
                    SilentRollbacks.record(); // the application may catch the exception, and commit
                }
                throw e;
            } finally {
                if (earlier != null) {
                    earlier.run();
                }
            }
        }

        /** Hibernate's writes to a table without transactions are left out, because each would lock all earlier ones again. */
        private boolean commitsFlushes(WriteSet writes) {
            return writes.has(SqlTrait.MAY_COMMIT)
                    && !(author != null && prepared != null && SqlEffect.isPlainDml(prepared));
        }

        /** A write in auto-commit mode has no later commit at which an incomplete plan could be repaired. */
        private void afterAnswer(@Nullable WriteSet writes, boolean mayBeWrite) throws SQLException {
            long planned = planVersion;
            planVersion = UNPLANNED;
            boolean isEnd = writes != null && writes.has(SqlTrait.ENDS);
            checks.afterAnswer(mayBeWrite && !isEnd);
            boolean changesVersion = isEnd || (writes != null && writes.has(SqlTrait.CHANGES_SCHEMA));
            if (mayBeWrite
                    && !changesVersion
                    && planned != UNPLANNED
                    && planned != audience.planVersion()
                    && target.getAutoCommit()
                    && everything() instanceof WriteSet all) {
                HeldLocks.invalidate(all);
            }
        }

        @Override
        public void addBatch(@Nullable String sql, Parameters parameters) throws SQLException {
            batch = add(batch, sql, parameters);
        }

        @Override
        public void clearBatch() {
            batch = null;
        }

        @Override
        public @Nullable Object executeBatch(DriverCall call) throws SQLException {
            Object result = run(batch, call);
            batch = null; // not after a failure, because the driver may have kept the batch
            return result;
        }

        @Override
        public void changeRow(DriverCall call) throws SQLException {
            String query = lastSql;
            var _ = run(
                    collect(
                            null,
                            each -> query == null ? each.anything() : each.planOfRowChange(query),
                            null,
                            new Parameters()),
                    call);
        }

        @Override
        public void afterClose() {
            Runnable due = completion;
            completion = null;
            if (due != null) {
                due.run();
            }
        }
    }
}
