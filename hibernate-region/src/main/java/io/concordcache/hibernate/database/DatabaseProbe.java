package io.concordcache.hibernate.database;

import io.concordcache.hibernate.compat.ConnectionObserver;
import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.hibernate.mapping.CacheMapping;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.raft.log.DaemonThreads;
import io.concordcache.raft.log.Log;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Asks the database for its identity and schema. If that is not possible at startup, later uses of the cache trigger it in the background, so that no
 * session waits for a second connection. Tables that are created later are read when a session uses them. Thread-safe.
 */
public final class DatabaseProbe {
    private static final Logger LOG = Log.of(DatabaseProbe.class);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long START_MILLIS = 10_000;

    /** Looking for unknown tables takes at most one part in this many of the time. */
    private static final long PAUSE_FACTOR = 1_000;

    private static final String SETTING = RegionSettings.PREFIX + "database";

    private final SessionFactoryImplementor factory;
    private final CacheMapping mapping;
    private final boolean isAmbiguous;
    /** The unknown tables that a statement has looked for. */
    private final Set<String> sought = ConcurrentHashMap.newKeySet();

    private final AtomicBoolean isRunning = new AtomicBoolean();
    private volatile long nextAttemptNanos = System.nanoTime();
    private volatile boolean hasWarned;
    private volatile @Nullable String identity;
    private volatile @Nullable Integer isolation;
    private volatile @Nullable DatabaseSchema schema;

    /** @param configuredName the value of the setting {@code database}; empty if it is not set */
    public DatabaseProbe(SessionFactoryImplementor factory, CacheMapping mapping, String configuredName) {
        this.factory = factory;
        this.mapping = mapping;
        identity = configuredName.isEmpty() ? null : configuredName;
        isAmbiguous = identity == null
                && factory.getCurrentTenantIdentifierResolver() == null
                && RoutingDataSources.isUsedBy(factory);
    }

    /** Waits a limited time for the database, unless the application forbids Hibernate to connect at startup. */
    public void start() {
        if (isAmbiguous) {
            LOG.warn(
                    "The second-level cache serves no reads, because the data source routes to several databases and the cache cannot tell which one a session uses."
                            + " Use Hibernate's multi-tenancy, or set {} to any name if all have the same rows",
                    SETTING);
        }
        boolean mayConnect = Stream.of(
                        "hibernate.boot.allow_jdbc_metadata_access", "hibernate.temp.use_jdbc_metadata_defaults")
                .map(key -> String.valueOf(factory.getProperties().get(key)))
                .noneMatch(value -> value.equalsIgnoreCase("false") || value.equalsIgnoreCase("disallow"));
        Thread thread = mayConnect ? probeInBackground() : null; // this thread may be in the application's transaction
        if (thread != null) {
            try {
                thread.join(START_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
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

    private DatabaseSchema emptySchema() {
        return new DatabaseSchema(
                List.of(),
                Map.of(),
                mapping.tables().stream()
                        .map(table -> SqlNames.normalize(table.getTableName().getText()))
                        .collect(Collectors.toSet()));
    }

    /** Makes the next statement read the tables again, because Hibernate has created or altered them. */
    public synchronized void forgetTables() {
        DatabaseSchema known = schema;
        if (known != null) {
            schema =
                    new DatabaseSchema(known.cascades(), Map.of(), emptySchema().unknownTables());
            sought.clear();
            nextAttemptNanos = System.nanoTime();
        }
    }

    /** Looks for an unknown table before its first query, because a cascade can reach its cached rows before any session writes it. */
    public void beforeRead(@Nullable Set<String> spaces, SharedSessionContractImplementor session) {
        DatabaseSchema known = schema;
        if (known != null && spaces != null && !known.unknownTables().isEmpty()) {
            spaces.stream()
                    .map(SqlNames::normalize)
                    .filter(table -> known.unknownTables().contains(table) && !sought.contains(table))
                    .forEach(table -> beforeWrite(table, session));
        }
    }

    /**
     * Looks for the unknown tables on the session's own connection, before it writes a table. That happens for the first write of each such table, and
     * otherwise at intervals, because some never appear in the metadata.
     */
    public void beforeWrite(String table, SharedSessionContractImplementor session) {
        DatabaseSchema known = schema;
        if (known == null || known.unknownTables().isEmpty()) {
            return;
        }
        long began = System.nanoTime();
        boolean isDue = began - nextAttemptNanos >= 0;
        if (!isDue && (!known.unknownTables().contains(table) || sought.contains(table))) {
            return;
        }
        nextAttemptNanos = began + RETRY_NANOS;
        try {
            Connection connection = ConnectionObserver.connectionOf(session);
            DatabaseSchema found = isDue ? known : SchemaReader.read(connection, mapping, known, Set.of(table));
            if (isDue || !found.unknownTables().contains(table)) {
                update(known, SchemaReader.read(connection, mapping, found, found.unknownTables()));
            }
        } catch (SQLException | RuntimeException e) {
            LOG.debug("Cannot read the metadata of the tables {}", known.unknownTables(), e);
        }
        if (known.unknownTables().contains(table)) {
            sought.add(table);
        }
        nextAttemptNanos = began + Math.max(RETRY_NANOS, (System.nanoTime() - began) * PAUSE_FACTOR);
    }

    @SuppressWarnings("ReferenceEquality") // a compare-and-set
    private synchronized void update(DatabaseSchema before, DatabaseSchema after) {
        if (schema == before && !after.unknownTables().equals(before.unknownTables())) {
            schema = after;
        }
    }

    /** Returns the thread, or null if no attempt is due. */
    private @Nullable Thread probeInBackground() {
        if (schema == null && System.nanoTime() - nextAttemptNanos >= 0 && isRunning.compareAndSet(false, true)) {
            Thread thread = DaemonThreads.named("concord-hibernate-probe").newThread(this::probe);
            thread.start();
            return thread;
        }
        return null;
    }

    private void probe() {
        try {
            schema = Connections.run(factory, connection -> {
                isolation = connection.getTransactionIsolation();
                if (identity == null && !isAmbiguous) {
                    identity = DatabaseIdentity.of(connection);
                }
                DatabaseSchema empty = emptySchema();
                return SchemaReader.read(connection, mapping, empty, empty.unknownTables());
            });
        } catch (SQLException | RuntimeException | AbstractMethodError e) { // old drivers lack getSchema
            if (!hasWarned) {
                hasWarned = true;
                LOG.warn(
                        "The second-level cache cannot read the database's metadata, and retries. Meanwhile each delete clears all regions, and reads are served only if {} names the database: {}",
                        SETTING,
                        e.toString());
            }
        } finally {
            nextAttemptNanos = System.nanoTime() + RETRY_NANOS;
            isRunning.set(false);
        }
    }
}
