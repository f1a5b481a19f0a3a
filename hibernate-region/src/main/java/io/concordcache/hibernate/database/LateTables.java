package io.concordcache.hibernate.database;

import io.concordcache.hibernate.compat.connection.ConnectionObserver;
import io.concordcache.hibernate.mapping.CacheMapping;
import io.concordcache.hibernate.mapping.Readers;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.raft.log.DaemonThreads;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Searches for the tables and views that were missing when the schema was first read, as sessions use them. Thread-safe. */
public final class LateTables {
    /** How long a session waits for a reading on another connection. It may hold the pool's last one itself. */
    static final long POOL_MILLIS = 200;

    private static final Logger LOG = LoggerFactory.getLogger(LateTables.class);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Looking for unknown tables takes at most one part in this many of the time. */
    private static final long PAUSE_FACTOR = 1_000;

    private final SessionFactoryImplementor factory;
    private final CacheMapping mapping;
    private final KnownSchema published;
    private final RowVisibility visibility;
    private final PossibleViews possibleViews;

    /** The unknown tables that a statement has looked for. */
    private final Set<String> sought = ConcurrentHashMap.newKeySet();

    /** The same on another connection, which may not see a tenant's tables. */
    private final Set<String> soughtInPool = ConcurrentHashMap.newKeySet();

    private final Map<String, CompletableFuture<Boolean>> readings = new ConcurrentHashMap<>();
    private volatile long nextAttemptNanos = System.nanoTime();
    private volatile @Nullable Consumer<Readers> lateViewListener;

    LateTables(
            SessionFactoryImplementor factory, CacheMapping mapping, KnownSchema published, RowVisibility visibility) {
        this.factory = factory;
        this.mapping = mapping;
        this.published = published;
        this.visibility = visibility;
        possibleViews = published.possibleViews();
    }

    /** Begins the interval until the next search, because all tables have just been read. */
    void postponeSearch() {
        nextAttemptNanos = System.nanoTime() + RETRY_NANOS;
    }

    /** Makes the next statement read the tables again, because Hibernate has created or altered them. */
    public void forgetTables() {
        if (published.forgetTables()) {
            sought.clear();
            soughtInPool.clear();
            possibleViews.forgetInvisible();
            nextAttemptNanos = System.nanoTime();
        }
    }

    /** Looks for an unknown table before its first query, because a cascade can reach its cached rows before any session writes it. */
    public void beforeRead(
            @Nullable Set<String> spaces, SharedSessionContractImplementor session, BooleanSupplier mayUseSession) {
        DatabaseSchema known = published.schema();
        if (known != null && spaces != null && !known.unknownTables().isEmpty()) {
            spaces.stream()
                    .map(SqlNames::normalize)
                    .filter(table -> known.unknownTables().contains(table) && !sought.contains(table))
                    .forEach(table -> lookForTables(table, session, mayUseSession));
        }
        if (visibility.isEnabled() && spaces != null && !spaces.isEmpty()) {
            // The readers of an unknown table bypass the cache, and may never write.
            var _ = lookForTables(SqlNames.normalize(spaces.iterator().next()), session, mayUseSession);
            visibility.beforeRead(spaces, session);
        }
    }

    /**
     * Follows a select that has succeeded on the database, which proves that its names exist. One that the catalog does not show even now is invisible,
     * and no longer counts as a missing view.
     */
    public void afterSelect(
            String sql,
            @Nullable Set<String> spaces,
            SharedSessionContractImplementor session,
            BooleanSupplier mayUseSession) {
        for (String name : possibleViews.missingIn(sql, spaces)) {
            DatabaseSchema known = published.schema();
            if (known == null || !known.unknownTables().contains(name) || !mayUseSession.getAsBoolean()) {
                continue;
            }
            try {
                Connection connection = ConnectionObserver.connectionForOwnSql(session);
                DatabaseSchema found = published.read(connection, known, Set.of(name));
                if (!found.unknownTables().contains(name)) {
                    update(known, published.read(connection, found, found.unknownTables()));
                    continue;
                }
            } catch (SQLException | RuntimeException e) {
                LOG.debug("Cannot read the metadata of the table {}", name, e);
            }
            possibleViews.markInvisible(name);
        }
    }

    /** Sets what receives the readers of the views that are found from now on. Only the first call counts. */
    public void setLateViewListener(Consumer<Readers> listener) {
        if (lateViewListener == null) {
            lateViewListener = listener;
        }
    }

    /** Makes the next use of an unknown table look for it again, because a statement may have failed for lack of it. */
    public void onInvalidStatement() {
        sought.clear();
    }

    /**
     * Looks for the unknown tables before a session uses a table. That happens for the first use of each such table, and otherwise at intervals,
     * because some never appear in the metadata.
     *
     * @param mayUseSession false if the application would notice statements on its connection
     * @return false if the table is still unknown, and only the session's connection could tell more
     */
    public boolean lookForTables(
            String table, SharedSessionContractImplementor session, BooleanSupplier mayUseSession) {
        DatabaseSchema known = published.schema();
        if (known == null || known.unknownTables().isEmpty()) {
            return true;
        }
        long began = System.nanoTime();
        boolean isDue = began - nextAttemptNanos >= 0;
        boolean isUnknown = known.unknownTables().contains(table);
        if (!isDue && (!isUnknown || sought.contains(table))) {
            return true;
        }
        boolean usesSession = mayUseSession.getAsBoolean();
        if (!usesSession && !isDue && !soughtInPool.add(table)) {
            return false;
        }
        nextAttemptNanos = began + RETRY_NANOS;
        Connections.Work<Boolean> search = connection -> {
            DatabaseSchema found = isDue ? known : published.read(connection, known, Set.of(table));
            if (isDue
                    || !found.traits().equals(known.traits())
                    || !found.unknownTables().contains(table)) {
                update(known, published.read(connection, found, found.unknownTables()));
            }
            return true;
        };
        try {
            var _ = usesSession
                    ? search.execute(ConnectionObserver.connectionForOwnSql(session))
                    : inBackground(table, session, search).join();
        } catch (SQLException | RuntimeException e) {
            LOG.debug("Cannot read the metadata of the tables {}", known.unknownTables(), e);
        }
        if (isUnknown && usesSession) {
            sought.add(table);
        }
        nextAttemptNanos = began + Math.max(RETRY_NANOS, (System.nanoTime() - began) * PAUSE_FACTOR);
        return sought.contains(table)
                || !Objects.requireNonNull(published.schema()).unknownTables().contains(table);
    }

    /** Reads a known table again, to find a new index. Does not block. */
    void reread(String table, SharedSessionContractImplementor session) {
        var _ = inBackground(table, session, connection -> {
            DatabaseSchema known = Objects.requireNonNull(published.schema());
            update(known, published.read(connection, known, Set.of(table)));
            return true;
        });
    }

    /** Reads on a connection from the pool, unless a reading for the table is running. The result is false if that fails or is late. */
    private CompletableFuture<Boolean> inBackground(
            String table, SharedSessionContractImplementor session, Connections.Work<Boolean> reading) {
        Connection inUse = ConnectionObserver.connectionOf(session);
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        CompletableFuture<Boolean> running = readings.putIfAbsent(table, result);
        if (running != null) {
            return running;
        }
        Runnable task = () -> {
            try {
                result.complete(Connections.runBeside(inUse, factory, reading));
            } catch (SQLException | RuntimeException e) {
                LOG.debug("Cannot read the metadata of the table {}", table, e);
            } finally {
                readings.remove(table);
                result.complete(false);
            }
        };
        DaemonThreads.named("concord-hibernate-probe").newThread(task).start();
        return result.completeOnTimeout(false, POOL_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Reads all tables again. Returns false if another reading has been published meanwhile, which may be older. */
    @SuppressWarnings("ReferenceEquality") // a compare-and-set
    boolean readAll(Connection connection) throws SQLException {
        DatabaseSchema before = Objects.requireNonNull(published.schema());
        DatabaseSchema after = published.readAll(connection);
        update(before, after);
        DatabaseSchema now = published.schema();
        sought.clear();
        soughtInPool.clear();
        return now == after || after.equals(now);
    }

    private void update(DatabaseSchema before, DatabaseSchema after) {
        Consumer<Readers> listener = published.replace(before, after) ? lateViewListener : null;
        if (listener != null) {
            listener.accept(mapping.viewCandidates()
                    .readersOf(after.views().keySet().stream()
                            .filter(view -> !before.views().containsKey(view))
                            .map(SqlNames::normalize)));
        }
    }
}
