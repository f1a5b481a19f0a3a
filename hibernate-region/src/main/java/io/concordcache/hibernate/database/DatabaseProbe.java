package io.concordcache.hibernate.database;

import io.concordcache.hibernate.compat.connection.ConnectionSources;
import io.concordcache.hibernate.config.DatabaseSettings;
import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.hibernate.mapping.CacheMapping;
import io.concordcache.hibernate.mapping.DependencyGraph;
import io.concordcache.hibernate.mapping.ViewGraph;
import io.concordcache.raft.jdbc.ReplicaDetector;
import io.concordcache.raft.jdbc.StatementFailures;
import io.concordcache.raft.log.DaemonThreads;
import io.concordcache.raft.store.concurrent.LeaseClock;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.hibernate.dialect.PostgreSQLDialect;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the database for its identity and schema. If that is not possible at startup, later uses of the cache trigger it in the background, so that no
 * session waits for it. {@link LateTables} finds the tables that are created later. Thread-safe.
 */
public final class DatabaseProbe {
    private static final Logger LOG = LoggerFactory.getLogger(DatabaseProbe.class);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long START_MILLIS = 10_000;

    private static final String SETTING = RegionSettings.PREFIX + "database";

    private final SessionFactoryImplementor factory;
    private final ReplicaDetector replicas;
    private final DatabaseSettings.Handling hiddenTriggers;
    private final ConnectionSources sources;
    private final boolean isAmbiguous;
    private final RowVisibility visibility;
    private final KnownSchema known;
    private final LateTables lateTables;
    private final CatalogRefresher refresher;
    private final AtomicBoolean isRunning = new AtomicBoolean();
    private volatile long nextAttemptNanos = System.nanoTime();
    private volatile boolean hasWarned;
    private volatile @Nullable String identity;
    private volatile @Nullable Baseline baseline;
    private volatile @Nullable DatabaseName name;
    private volatile @Nullable Integer isolation;
    private volatile @Nullable MvccDatabase mvcc;
    private volatile @Nullable Thread unawaitedProbe;

    /** @param replicas is shown the probe's connection, so that it knows the primary before the first session */
    public DatabaseProbe(
            SessionFactoryImplementor factory,
            CacheMapping mapping,
            RegionSettings settings,
            ReplicaDetector replicas) {
        this.replicas = replicas;
        hiddenTriggers = settings.visibility().hiddenTriggers();
        this.factory = factory;
        identity = settings.database().isEmpty() ? null : settings.database();
        sources = ConnectionSources.of(factory);
        isAmbiguous = identity == null && factory.getCurrentTenantIdentifierResolver() == null && sources.mayChoose();
        visibility = new RowVisibility(
                mapping,
                settings.visibility().rowLevelSecurity() == DatabaseSettings.Handling.RESPECT
                        && factory.getJdbcServices().getDialect() instanceof PostgreSQLDialect
                        && !CacheMapping.hasTenants(factory));
        known = new KnownSchema(factory, mapping, visibility);
        lateTables = new LateTables(factory, mapping, known, visibility);
        refresher = new CatalogRefresher(factory, known, lateTables);
    }

    /** Waits a limited time for the database, unless the application forbids Hibernate to connect at startup. */
    public void start() {
        if (isAmbiguous && !sources.isRouter()) {
            LOG.warn(
                    "The second-level cache serves no reads, because {} may choose a database or schema for each connection."
                            + " If all its connections show the same rows, add the setting {}=main. If it selects tenants, add a CurrentTenantIdentifierResolver",
                    sources.unlisted(),
                    SETTING);
        } else if (isAmbiguous) {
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
            await(unawaitedProbe, LateTables.POOL_MILLIS);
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

    /** Returns null while it is unknown, and if the sessions may use several databases. */
    public @Nullable DatabaseName name() {
        return name;
    }

    /** Refines {@link DatabaseName#mayWrite} for a connection of the application that is about to write. May run a statement on it. */
    public boolean isReachableFrom(Connection connection, DatabaseName database, Predicate<String> isOwnServer) {
        DatabaseName own = name;
        DatabaseSchema schema = known.schema();
        WriteCatalog catalog = schema == null ? null : schema.writes();
        return own == null
                || catalog == null
                || !own.product().equals("MySQL")
                || own.equals(database)
                || known.others().mayWrite(connection, database.catalog(), catalog, isOwnServer);
    }

    public ConnectionSources sources() {
        return sources;
    }

    /** Returns null until the schema is known. Does not start a probe. */
    public @Nullable Baseline baseline() {
        return known.schema() == null ? null : baseline;
    }

    /** Returns the schema, or null while it is unknown. Does not block. */
    public @Nullable DatabaseSchema schema() {
        probeInBackground();
        return known.schema();
    }

    /** Makes all writes count as unreadable, until a later call of {@link #rereadCatalog} has succeeded. Does not block. */
    public void distrustCatalog() {
        refresher.distrust();
    }

    /** Returns whether the schema may have changed since it was read. */
    public boolean isCatalogOutdated() {
        return refresher.isOutdated();
    }

    /**
     * Reads the whole catalog again and publishes it, which drops the plans of statements.
     *
     * @param connection one that sees the committed schema, as from {@link Connections#run}
     * @throws SQLException if the old catalog remains, also because it has never been read
     */
    public void rereadCatalog(Connection connection) throws SQLException {
        refresher.reread(connection);
    }

    /** Rereads the catalog in the background if that is due, because a statement has used a name that it lacks. */
    public void lookForNewObjects() {
        refresher.rereadIfDue();
    }

    /** Returns null if a select may take locks at READ COMMITTED. It is known no later than the schema. */
    public @Nullable MvccDatabase mvcc() {
        return mvcc;
    }

    /** Returns what is known of the cached roles so far. */
    public RoleTraits roles() {
        return known.roles();
    }

    /** Returns the normalized names of the tables and views whose reading fixes no snapshot. */
    public Set<String> withoutSnapshot() {
        return known.withoutSnapshot();
    }

    /** Returns the views that are known so far, no later than their schema. */
    public ViewGraph views() {
        return known.views();
    }

    /** Returns the dependencies of the mapping, and those through the views that are known so far. */
    public DependencyGraph graph() {
        return known.views().graph();
    }

    public PossibleViews possibleViews() {
        return known.possibleViews();
    }

    public LateTables lateTables() {
        return lateTables;
    }

    /** Returns what the roles and queries read, or null while the schema is unknown. Does not block. */
    public @Nullable InputAnalysis inputs() {
        probeInBackground();
        return known.inputs();
    }

    /** Returns which rows all connections share. Does not block. */
    public RowVisibility visibility() {
        probeInBackground();
        return visibility;
    }

    /** Chooses the catalog, and reads all tables. A database that only imitates PostgreSQL or MySQL may refuse their statements. */
    private DatabaseSchema readFirst(Connection connection) throws SQLException {
        DatabaseMetaData database = connection.getMetaData();
        String product = database.getDatabaseProductName();
        try {
            if (product.equals("PostgreSQL")
                    && database.getDatabaseMajorVersion() >= PostgresqlSystemCatalog.FIRST_VERSION) {
                SearchPath path = visibility.isEnabled() ? SearchPath.of(connection) : null;
                visibility.start(path);
                return known.readAll(connection, each -> new PostgresqlSystemCatalog(each, path, hiddenTriggers));
            }
            if (product.equals("MySQL") || product.equals("MariaDB")) {
                return known.readAll(connection, each -> new MysqlCatalog(each, hiddenTriggers));
            }
        } catch (SQLException e) {
            if (StatementFailures.isTransient(e)) {
                throw e;
            }
            LOG.warn(
                    "The second-level cache cannot detect triggers, collations or row-level security in this database: {}",
                    e.toString());
            if (!connection.getAutoCommit()) {
                connection.rollback();
            }
        }
        DatabaseSchema found = known.readAll(connection, each -> new JdbcCatalog(each, hiddenTriggers));
        visibility.start(null);
        return found;
    }

    /** Returns the thread, or null if no attempt is due. */
    private @Nullable Thread probeInBackground() {
        if (known.schema() == null
                && System.nanoTime() - nextAttemptNanos >= 0
                && isRunning.compareAndSet(false, true)) {
            Thread thread = DaemonThreads.named("concord-hibernate-probe").newThread(this::probe);
            thread.start();
            unawaitedProbe = thread;
            return thread;
        }
        return null;
    }

    private void probe() {
        try {
            DatabaseSchema found = Connections.run(factory, connection -> {
                mvcc = MvccDatabase.of(connection);
                name = factory.getSessionFactoryOptions().isMultiTenancyEnabled() || sources.mayChoose()
                        ? null
                        : DatabaseName.of(connection);
                isolation = connection.getTransactionIsolation();
                var _ = replicas.isReplica(connection);
                if (identity == null && !isAmbiguous) {
                    identity = DatabaseIdentity.of(connection);
                }
                long began = LeaseClock.nanos();
                FingerprintReader reader = FingerprintReader.of(connection);
                Fingerprint fingerprint = reader == null ? new Fingerprint(null, Map.of()) : reader.read(connection);
                DatabaseSchema schema = readFirst(connection);
                baseline = new Baseline(
                        String.valueOf(connection.getMetaData().getURL()),
                        ConnectionDefaults.of(connection, reader, visibility.poolPath()),
                        reader,
                        fingerprint,
                        began);
                return schema;
            });
            lateTables.postponeSearch();
            known.publish(found);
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
