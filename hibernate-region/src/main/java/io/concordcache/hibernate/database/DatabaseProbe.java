package io.concordcache.hibernate.database;

import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.hibernate.mapping.CacheMapping;
import io.concordcache.raft.log.DaemonThreads;
import io.concordcache.raft.log.Log;
import java.sql.SQLException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Asks the database once for its identity and schema. If that is not possible at startup, later uses of the cache trigger it in the background, so that no
 * session waits for a second connection. Thread-safe.
 */
public final class DatabaseProbe {
    private static final Logger LOG = Log.of(DatabaseProbe.class);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long START_MILLIS = 10_000;
    private static final String SETTING = RegionSettings.PREFIX + "database";

    private final SessionFactoryImplementor factory;
    private final CacheMapping mapping;
    private final boolean isAmbiguous;
    private final AtomicBoolean isRunning = new AtomicBoolean();
    private volatile long nextAttemptNanos = System.nanoTime();
    private volatile boolean hasWarned;
    private volatile @Nullable String identity;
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

    /** Returns the schema, or null while it is unknown. Does not block. */
    public @Nullable DatabaseSchema schema() {
        probeInBackground();
        return schema;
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
                if (identity == null && !isAmbiguous) {
                    identity = DatabaseIdentity.of(connection);
                }
                return SchemaReader.read(connection, mapping);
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
