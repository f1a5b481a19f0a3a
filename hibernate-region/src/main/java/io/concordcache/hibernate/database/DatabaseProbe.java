package io.concordcache.hibernate.database;

import io.concordcache.hibernate.compat.connection.ConnectionObserver;
import io.concordcache.hibernate.compat.connection.RoutingDataSources;
import io.concordcache.hibernate.config.DatabaseSettings;
import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.hibernate.mapping.CacheMapping;
import io.concordcache.hibernate.mapping.DependencyGraph;
import io.concordcache.hibernate.mapping.Readers;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.mapping.ViewGraph;
import io.concordcache.raft.jdbc.ReplicaDetector;
import io.concordcache.raft.log.DaemonThreads;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.dialect.PostgreSQLDialect;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the database for its identity and schema. If that is not possible at startup, later uses of the cache trigger it in the background, so that no
 * session waits for it. Tables that are created later are read when a session uses them. Thread-safe.
 */
public final class DatabaseProbe {
    private static final Logger LOG = LoggerFactory.getLogger(DatabaseProbe.class);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long START_MILLIS = 10_000;

    /** How long a session waits for a reading on another connection. It may hold the pool's last one itself. */
    private static final long POOL_MILLIS = 200;

    /** Looking for unknown tables takes at most one part in this many of the time. */
    private static final long PAUSE_FACTOR = 1_000;

    /** The classes of SQL states for lost connections, conflicts, lack of resources, timeouts and concurrent DDL. */
    private static final Pattern TRANSIENT = Pattern.compile("08|40|5[3578]|70|XX000");

    private static final String SETTING = RegionSettings.PREFIX + "database";

    private final SessionFactoryImplementor factory;
    private final CacheMapping mapping;
    private final ReplicaDetector replicas;
    private final DatabaseSettings.Handling hiddenTriggers;
    private final boolean isAmbiguous;
    private final SnapshotIsolationCheck snapshotIsolation;
    private final RowVisibility visibility;
    private final UnseenWriteReport unseenWrites;
    private final PossibleViews possibleViews;
    /** The unknown tables that a statement has looked for. */
    private final Set<String> sought = ConcurrentHashMap.newKeySet();

    /** The same on another connection, which may not see a tenant's tables. */
    private final Set<String> soughtInPool = ConcurrentHashMap.newKeySet();

    private final Map<String, CompletableFuture<Boolean>> readings = new ConcurrentHashMap<>();
    private final AtomicBoolean isRunning = new AtomicBoolean();
    private volatile long nextAttemptNanos = System.nanoTime();
    private volatile boolean hasWarned;
    private volatile @Nullable String identity;
    private volatile @Nullable Integer isolation;
    private volatile @Nullable MvccDatabase mvcc;
    private volatile @Nullable DatabaseSchema schema;
    private volatile RoleTraits roles;
    private volatile ViewGraph views;
    private volatile @Nullable Consumer<Readers> lateViewListener;
    private volatile @Nullable Thread unawaitedProbe;
    private volatile Connections.Work<Catalog> catalogs = JdbcCatalog::new;

    /** @param replicas is shown the probe's connection, so that it knows the primary before the first session */
    public DatabaseProbe(
            SessionFactoryImplementor factory,
            CacheMapping mapping,
            RegionSettings settings,
            ReplicaDetector replicas,
            UnseenWriteReport unseenWrites) {
        this.unseenWrites = unseenWrites;
        this.replicas = replicas;
        hiddenTriggers = settings.visibility().hiddenTriggers();
        snapshotIsolation = new SnapshotIsolationCheck(factory, settings.visibility());
        this.factory = factory;
        this.mapping = mapping;
        identity = settings.database().isEmpty() ? null : settings.database();
        isAmbiguous = identity == null
                && factory.getCurrentTenantIdentifierResolver() == null
                && RoutingDataSources.isUsedBy(factory);
        visibility = new RowVisibility(
                mapping,
                settings.visibility().rowLevelSecurity() == DatabaseSettings.Handling.RESPECT
                        && factory.getJdbcServices().getDialect() instanceof PostgreSQLDialect
                        && !CacheMapping.hasTenants(factory));
        views = new ViewGraph(mapping, Map.of());
        roles = new RoleTraits(emptySchema(), mapping, views, factory);
        possibleViews = new PossibleViews(mapping, factory.getJdbcServices().getDialect(), emptySchema());
    }

    /** Waits a limited time for the database, unless the application forbids Hibernate to connect at startup. */
    public void start() {
        if (isAmbiguous) {
            LOG.warn(
                    "The second-level cache serves no reads, because the data source routes to several databases and the cache cannot tell which one a session uses."
                            + " If they are a primary and its read replicas, set {} to any name: loads from a replica are then cached with regard to replica-lag."
                            + " If their rows differ, use Hibernate's multi-tenancy. See docs/replicas.md",
                    SETTING);
        }
        boolean mayConnect = Stream.of(
                        "hibernate.boot.allow_jdbc_metadata_access", "hibernate.temp.use_jdbc_metadata_defaults")
                .map(key -> String.valueOf(factory.getProperties().get(key)))
                .noneMatch(value -> value.equalsIgnoreCase("false") || value.equalsIgnoreCase("disallow"));
        Thread thread = mayConnect ? probeInBackground() : null; // this thread may be in the application's transaction
        await(thread, START_MILLIS);
    }

    /** Waits briefly for the schema if it is unknown, once for each attempt to read it. */
    public void awaitSchema() {
        if (schema() == null) {
            await(unawaitedProbe, POOL_MILLIS);
        }
    }

    private void await(@Nullable Thread probe, long millis) {
        if (probe != null) {
            try {
                probe.join(millis);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            unawaitedProbe = null;
        }
    }

    /** Returns the database's identity, or null while it is unknown. Does not block. */
    public @Nullable String identity() {
        probeInBackground();
        return identity;
    }

    /**
     * Returns the JDBC isolation level of a connection from the pool, or null while it is unknown. It is known no later than an identity that comes from the
     * database. Does not block.
     */
    public @Nullable Integer isolation() {
        probeInBackground();
        return isolation;
    }

    /** Returns the schema, or null while it is unknown. Does not block. */
    public @Nullable DatabaseSchema schema() {
        probeInBackground();
        return schema;
    }

    /** Returns null if a select may take locks at READ COMMITTED. It is known no later than the schema. */
    public @Nullable MvccDatabase mvcc() {
        return mvcc;
    }

    /** Returns what is known of the cached roles so far. */
    public RoleTraits roles() {
        return roles;
    }

    /** Returns the views that are known so far, no later than their schema. */
    public ViewGraph views() {
        return views;
    }

    /** Returns the dependencies of the mapping, and those through the views that are known so far. */
    public DependencyGraph graph() {
        return views.graph();
    }

    public PossibleViews possibleViews() {
        return possibleViews;
    }

    public UnseenWriteReport unseenWrites() {
        return unseenWrites;
    }

    /** Returns which tables rely on the database to detect lost updates. */
    public SnapshotIsolationCheck snapshotIsolation() {
        return snapshotIsolation;
    }

    /** Returns which rows all connections share. Does not block. */
    public RowVisibility visibility() {
        probeInBackground();
        return visibility;
    }

    private DatabaseSchema emptySchema() {
        return new DatabaseSchema(
                List.of(),
                Map.of(),
                SchemaReader.candidatesOf(mapping).stream()
                        .map(table -> SqlNames.normalize(table.getTableName().getText()))
                        .collect(Collectors.toSet()));
    }

    /** Makes the next statement read the tables again, because Hibernate has created or altered them. */
    public synchronized void forgetTables() {
        DatabaseSchema known = schema;
        if (known != null) {
            publish(known.forgetting(emptySchema().unknownTables()));
            sought.clear();
            soughtInPool.clear();
            possibleViews.forgetInvisible();
            nextAttemptNanos = System.nanoTime();
        }
    }

    /** Looks for an unknown table before its first query, because a cascade can reach its cached rows before any session writes it. */
    public void beforeRead(
            @Nullable Set<String> spaces, SharedSessionContractImplementor session, BooleanSupplier mayUseSession) {
        DatabaseSchema known = schema;
        if (known != null && spaces != null && !known.unknownTables().isEmpty()) {
            spaces.stream()
                    .map(SqlNames::normalize)
                    .filter(table -> known.unknownTables().contains(table) && !sought.contains(table))
                    .forEach(table -> lookForTables(table, session, mayUseSession));
        }
        if (visibility.isEnabled() && spaces != null && !spaces.isEmpty()) {
            // The readers of an unknown table bypass the cache, and may never write.
            var unused = lookForTables(SqlNames.normalize(spaces.iterator().next()), session, mayUseSession);
            visibility.beforeRead(spaces, session);
        }
    }

    /** Looks for the unknown names in a query's formulas, restrictions and subselects, which are not among its spaces. */
    public void lookForUnmappedSources(
            String sql, SharedSessionContractImplementor session, BooleanSupplier mayUseSession) {
        for (String source : possibleViews.unmappedIn(sql)) {
            var unused = lookForTables(source, session, mayUseSession);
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
            DatabaseSchema known = schema;
            if (known == null || !known.unknownTables().contains(name) || !mayUseSession.getAsBoolean()) {
                continue;
            }
            try {
                Connection connection = ConnectionObserver.connectionForOwnSql(session);
                DatabaseSchema found = read(connection, known, Set.of(name));
                if (!found.unknownTables().contains(name)) {
                    update(known, read(connection, found, found.unknownTables()));
                    continue;
                }
                if (!mapping.table(name).isPhysical()) {
                    dismiss(name);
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

    private synchronized void dismiss(String table) {
        DatabaseSchema known = Objects.requireNonNull(schema);
        Set<String> unknown = new HashSet<>(known.unknownTables());
        if (unknown.remove(table)) {
            publish(known.withUnknownTables(unknown));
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
        DatabaseSchema known = schema;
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
            DatabaseSchema found = isDue ? known : read(connection, known, Set.of(table));
            if (isDue
                    || !found.traits().equals(known.traits())
                    || !found.unknownTables().contains(table)) {
                update(known, read(connection, found, found.unknownTables()));
            }
            return true;
        };
        try {
            var unused = usesSession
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
                || !Objects.requireNonNull(schema).unknownTables().contains(table);
    }

    /** Reads a known table again, to find a new index. Does not block. */
    void reread(String table, SharedSessionContractImplementor session) {
        var unused = inBackground(table, session, connection -> {
            DatabaseSchema known = Objects.requireNonNull(schema);
            update(known, read(connection, known, Set.of(table)));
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

    private void update(DatabaseSchema before, DatabaseSchema after) {
        Consumer<Readers> listener = replace(before, after) ? lateViewListener : null;
        if (listener != null) {
            listener.accept(mapping.viewCandidates()
                    .readersOf(after.views().keySet().stream()
                            .filter(view -> !before.views().containsKey(view))
                            .map(SqlNames::normalize)));
        }
    }

    @SuppressWarnings("ReferenceEquality") // a compare-and-set
    private synchronized boolean replace(DatabaseSchema before, DatabaseSchema after) {
        boolean replaces = schema == before && !after.equals(before);
        if (replaces) {
            publish(after);
        }
        return replaces;
    }

    private synchronized void publish(DatabaseSchema found) {
        ViewGraph graph = new ViewGraph(mapping, found.views());
        RoleTraits traits = new RoleTraits(found, mapping, graph, factory);
        if (!roles.tablesWithHiddenTriggers().containsAll(traits.tablesWithHiddenTriggers())) {
            LOG.warn(
                    "Commits do not cache what they write to the tables {}, and the next reader loads it, because MySQL hides whether a trigger changes it."
                            + " To save that select, grant the TRIGGER privilege on them, or set {}hidden-triggers=ignore if none does",
                    traits.tablesWithHiddenTriggers(),
                    RegionSettings.PREFIX);
        }
        roles = traits;
        views = graph;
        possibleViews.update(found);
        schema = found;
        visibility.update(found);
        unseenWrites.update(found, graph);
    }

    private DatabaseSchema read(Connection connection, DatabaseSchema known, Set<String> wanted) throws SQLException {
        return new SchemaReader(connection, catalogs.execute(connection), mapping).read(known, wanted);
    }

    /** Chooses the catalog, and reads all tables. A database that only imitates PostgreSQL or MySQL may refuse their statements. */
    private DatabaseSchema readFirst(Connection connection) throws SQLException {
        DatabaseSchema empty = emptySchema();
        DatabaseMetaData database = connection.getMetaData();
        String product = database.getDatabaseProductName();
        try {
            if (product.equals("PostgreSQL")
                    && database.getDatabaseMajorVersion() >= PostgresqlSystemCatalog.FIRST_VERSION) {
                SearchPath path = visibility.isEnabled() ? SearchPath.of(connection) : null;
                visibility.start(path);
                catalogs = each -> new PostgresqlSystemCatalog(each, path);
                return read(connection, empty, empty.unknownTables());
            }
            if (product.equals("MySQL") || product.equals("MariaDB")) {
                catalogs = each -> new MysqlCatalog(each, hiddenTriggers);
                return read(connection, empty, empty.unknownTables());
            }
        } catch (SQLException e) {
            if (TRANSIENT.matcher(String.valueOf(e.getSQLState())).lookingAt()) {
                throw e;
            }
            LOG.warn(
                    "The second-level cache cannot detect triggers, collations or row-level security in this database: {}",
                    e.toString());
            if (!connection.getAutoCommit()) {
                connection.rollback();
            }
        }
        catalogs = JdbcCatalog::new;
        DatabaseSchema found = read(connection, empty, empty.unknownTables());
        visibility.start(null);
        return found;
    }

    /** Returns the thread, or null if no attempt is due. */
    private @Nullable Thread probeInBackground() {
        if (schema == null && System.nanoTime() - nextAttemptNanos >= 0 && isRunning.compareAndSet(false, true)) {
            Thread thread = DaemonThreads.named("concord-hibernate-probe").newThread(this::probe);
            thread.start();
            unawaitedProbe = thread;
            return thread;
        }
        return null;
    }

    private void probe() {
        try {
            publish(Connections.run(factory, connection -> {
                mvcc = MvccDatabase.of(connection);
                isolation = connection.getTransactionIsolation();
                snapshotIsolation.run(connection);
                var unused = replicas.isReplica(connection);
                if (identity == null && !isAmbiguous) {
                    identity = DatabaseIdentity.of(connection);
                }
                return readFirst(connection);
            }));
        } catch (SQLException | RuntimeException | AbstractMethodError e) { // old drivers lack getSchema
            if (!hasWarned) {
                hasWarned = true;
                LOG.warn(
                        "The second-level cache cannot read the database's metadata, and retries. Meanwhile a write may clear all regions, and reads may go to the database: {}",
                        e.toString());
            }
        } finally {
            nextAttemptNanos = System.nanoTime() + RETRY_NANOS;
            isRunning.set(false);
        }
    }
}
