package io.concordcache.hibernate.outbox;

import io.concordcache.hibernate.compat.connection.ConnectionSources;
import io.concordcache.hibernate.config.LockFailurePolicy;
import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.hibernate.store.BestEffort;
import io.concordcache.hibernate.store.StoreConnection;
import io.concordcache.raft.log.DaemonThreads;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.OutboxLeases;
import io.concordcache.raft.store.StoreInstruments;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.hibernate.cache.CacheException;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/** Starts the outbox lease of a session factory, runs its renewals and probes, and reports its loss. Thread-safe. */
public final class LeaseService implements AutoCloseable {
    /** Longer than the default timeouts of connection pools, whose own message is more useful. */
    private static final long START_TIMEOUT_SECONDS = 45;

    private static final long CLOSE_TIMEOUT_SECONDS = 3;

    private final SessionFactoryImplementor factory;
    private final StoreConnection store;
    private final RegionSettings settings;
    private final ReservedConnection connection;
    private final StoreProbe probe;
    private final ScheduledThreadPoolExecutor renewals =
            new ScheduledThreadPoolExecutor(1, DaemonThreads.named("concord-hibernate-lease"));

    /** A probe and a renewal may both hang, so reports have a thread of their own. */
    private final ScheduledThreadPoolExecutor monitors =
            new ScheduledThreadPoolExecutor(2, DaemonThreads.named("concord-hibernate-lease-monitor"));

    private volatile CacheStore.@Nullable Subscription registration;

    private record Installation(LeaseDialect dialect, LeaseStatements statements, LeaseRenewer renewer) {}

    public LeaseService(SessionFactoryImplementor factory, StoreConnection store, RegionSettings settings) {
        this.factory = factory;
        this.store = store;
        this.settings = settings;
        connection = new ReservedConnection(factory.getJdbcServices().getBootstrapJdbcConnectionAccess());
        probe = new StoreProbe(store.store());
    }

    /**
     * Checks the database, attaches the lease to the store connection, and waits briefly for the first renewal.
     *
     * @param row the entity that maps the lease's table
     * @throws CacheException if the lease would be unsafe, or cannot be written. This service is then closed
     */
    public void start(OutboxTable outbox, EntityPersister row) {
        Installation found = await(
                renewals.submit(() -> install(outbox, row))); // this thread may be in the application's transaction
        OutboxLease lease = found.renewer.lease();
        OutboxLeases meters = StoreInstruments.of(store.store()).outboxLeases();
        registration = meters.add(lease::isHeld);
        if (settings.onUnavailable() == LockFailurePolicy.OUTBOX) {
            store.setOutbox(new LeasedOutbox(outbox, found.statements, lease, meters));
        }
        store.lease()
                .attach(lease::isHeld, () -> probe.isSilentFor(OutboxLease.DURATION), found.dialect.abortsSnapshots());
        repeat(monitors, probe::run, Duration.ZERO);
        BestEffort.await(CompletableFuture.runAsync(found.renewer::run, renewals));
        repeat(renewals, found.renewer::run, LeaseRenewer.INTERVAL);
        LeaseLossReporter reporter = new LeaseLossReporter(System::nanoTime);
        repeat(monitors, () -> reporter.update(lease.isHeld() ? null : found.renewer.obstacle()), OutboxLease.DURATION);
    }

    private Installation install(OutboxTable outbox, EntityPersister row) throws SQLException {
        if (factory.getSessionFactoryOptions().isMultiTenancyEnabled()
                || factory.getProperties().get("hibernate.multi_tenant.schema_mapper") != null) {
            throw LeaseDialect.refusal("each tenant has its own database or schema", "use a discriminator column");
        }
        if (settings.database().isEmpty() && ConnectionSources.of(factory).isRouter()) {
            throw LeaseDialect.refusal(
                    "the data source routes to several databases",
                    "set " + RegionSettings.PREFIX + "database if they are a primary and its replicas");
        }
        List<String> tables =
                List.of(outbox.name(), row.getIdentifierTableDetails().getTableName());
        LeaseDialect dialect = connection.run(
                jdbc -> LeaseDialect.of(jdbc, tables, settings.lockTimeout().plus(OutboxLease.DURATION)));
        connection.checkPoolSize();
        outbox.checkExists(connection::run, "outbox-lease");
        LeaseStatements statements = new LeaseStatements(row, outbox.name(), dialect);
        LeaseRenewer renewer = new LeaseRenewer(connection, statements, outbox, probe);
        try {
            var _ = connection.run(statements::checkWritable);
            renewer.observeToken();
        } catch (SQLException e) {
            if (!ReservedConnection.isContention(e)) { // otherwise the renewals try again, and report failures
                throw e;
            }
        }
        return new Installation(dialect, statements, renewer);
    }

    private Installation await(Future<Installation> installation) {
        CacheException failure;
        try {
            return installation.get(START_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            failure = cause instanceof CacheException refusal
                    ? refusal
                    : new CacheException(
                            LeaseDialect.SETTING
                                    + " needs write access to the tables concord_lease and concord_outbox on the primary database;"
                                    + " create them with hibernate.hbm2ddl.auto or as shown in docs/outbox.md: "
                                    + cause.getMessage(),
                            cause);
        } catch (TimeoutException e) {
            failure = LeaseDialect.refusal(
                    "the pool has not provided two working connections in " + START_TIMEOUT_SECONDS + " s",
                    "check the database and the pool's size");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            failure = new CacheException("interrupted while starting " + LeaseDialect.SETTING, e);
        }
        installation.cancel(true);
        close();
        throw failure;
    }

    /** An executor would never again run a task that has thrown. */
    private static void repeat(ScheduledThreadPoolExecutor executor, Runnable task, Duration firstDelay) {
        Runnable guarded = () -> {
            try {
                task.run();
            } catch (VirtualMachineError e) {
                // The heap may be full, so logging could fail too. The next run tries again.
            }
        };
        var _ = executor.scheduleWithFixedDelay(
                guarded, firstDelay.toMillis(), LeaseRenewer.INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Waits briefly until the connection is back in the pool. An interrupt could close an embedded database's file. */
    @Override
    public synchronized void close() {
        if (renewals.isShutdown()) {
            return;
        }
        CacheStore.Subscription registered = registration;
        if (registered != null) {
            registered.close();
        }
        monitors.shutdownNow();
        renewals.execute(connection::close);
        renewals.shutdown();
        try {
            var _ = renewals.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
