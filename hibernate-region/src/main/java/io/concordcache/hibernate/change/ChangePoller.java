package io.concordcache.hibernate.change;

import io.concordcache.hibernate.database.Connections;
import io.concordcache.hibernate.mapping.CacheMapping;
import io.concordcache.hibernate.mapping.WatchedTable;
import io.concordcache.hibernate.region.RegionContext;
import io.concordcache.hibernate.store.ChangeReplay;
import io.concordcache.hibernate.store.ClearCause;
import io.concordcache.hibernate.store.StoreConnection;
import io.concordcache.raft.log.DaemonThreads;
import io.concordcache.raft.log.Log;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.cache.CacheException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Polls the change table and the state of the triggers, invalidates what has changed, and then opens the {@link FreshnessGate}. Every node does so, without
 * coordination. It holds no connection while it waits for the store. Thread-safe.
 */
public final class ChangePoller implements AutoCloseable {
    private static final Logger LOG = Log.of(ChangePoller.class);
    private static final int POLLS_PER_BOUND = 5;
    private static final long PURGE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final Duration START_TIMEOUT = Duration.ofSeconds(30);
    private static final long CLOSE_TIMEOUT_SECONDS = 2;

    private static final String PERMISSION_DENIED = "42501";

    private final RegionContext context;
    private final StoreConnection store;
    private final List<WatchedTable> tables;
    private final Duration maxStaleness;
    private final PostgresqlDdl ddl;
    private final PostgresqlCatalog catalog;
    private final PostgresqlChangeTable changeTable;
    private final ChangeTranslator translator;
    private final ScheduledThreadPoolExecutor timer =
            new ScheduledThreadPoolExecutor(1, DaemonThreads.named("concord-hibernate-changes"));
    private final AtomicBoolean isInstallDue = new AtomicBoolean();

    private volatile @Nullable Installation installation;
    private volatile @Nullable String failure;
    private volatile long polledAtNanos = System.nanoTime();
    private volatile long backlog;
    private volatile Duration largestBound;

    // Confined to the timer's thread.
    private String inspectedSnapshot = "";
    private long nextPurgeNanos = System.nanoTime();

    public ChangePoller(RegionContext context, List<WatchedTable> tables) {
        this.context = context;
        this.tables = tables;
        store = context.store();
        maxStaleness = context.settings().sqlChanges().maxStaleness();
        largestBound = maxStaleness;
        ddl = new PostgresqlDdl(
                context.sessionFactory().getSqlStringGenerationContext().getDefaultSchema());
        catalog = new PostgresqlCatalog(ddl, tables);
        changeTable = new PostgresqlChangeTable(ddl);
        translator = new ChangeTranslator(context, tables);
        timer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /** Starts polling. Waits for the first poll, unless the database has not responded yet. */
    public void start() {
        context.freshness()
                .watch(
                        tables.stream().map(WatchedTable::name).collect(Collectors.toSet()),
                        translator.readersOf(tables.stream()),
                        CacheMapping.hasTenants(context.sessionFactory()));
        if (context.database().schema() != null) {
            var unused = pollNow(START_TIMEOUT);
        }
        timer.execute(this::pollRepeatedly);
    }

    /** Installs what is missing or outdated, and waits for that. */
    public void install() {
        isInstallDue.set(true);
        var unused = pollNow(START_TIMEOUT);
    }

    /** Returns whether a poll that began after this call has found all tables watched. */
    private boolean pollNow(Duration timeout) {
        long requested = System.nanoTime();
        return succeeds(
                timer.submit(() -> {
                    if (polledAtNanos - requested < 0) {
                        poll();
                    }
                    return failure == null && unwatchedTables() == 0;
                }),
                timeout);
    }

    private static boolean succeeds(Future<Boolean> task, Duration timeout) {
        try {
            return task.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException | CancellationException e) {
            task.cancel(false);
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CacheException("interrupted while waiting for changes by plain SQL", e);
        }
    }

    /** Waits until no node serves state from before this call. If that cannot be confirmed, the bound guarantees it once it has elapsed. */
    public void awaitVisible() {
        long began = System.nanoTime();
        boolean isPolled = pollNow(maxStaleness);
        long deadline = began + largestBound.toNanos();
        FutureTask<Boolean> others = new FutureTask<>(() -> inDatabase(connection -> {
            changeTable.awaitCursors(connection);
            return true;
        }));
        if (isPolled) {
            // On this thread, the pool might return the connection of the caller's transaction.
            DaemonThreads.named("concord-hibernate-await").newThread(others).start();
        }
        if (!isPolled || !succeeds(others, Duration.ofNanos(deadline - System.nanoTime()))) {
            var unused = succeeds(new CompletableFuture<>(), Duration.ofNanos(deadline - System.nanoTime()));
        }
    }

    private void pollRepeatedly() {
        try {
            poll();
        } finally {
            if (!timer.isShutdown()) {
                var unused = timer.schedule(
                        this::pollRepeatedly,
                        maxStaleness.toNanos() / (failure == null ? POLLS_PER_BOUND : 1),
                        TimeUnit.NANOSECONDS);
            }
        }
    }

    private void poll() {
        try {
            long began = System.nanoTime();
            if (isInstallDue.get()) {
                repair();
            }
            Installation known = installation;
            if ((known != null && known.hasSharedObjects() && failure == null)
                    || inspect().hasSharedObjects()) {
                applyChanges(began);
            }
            if (failure != null) {
                LOG.info("Polling for changes by plain SQL succeeds again");
            }
            failure = null;
        } catch (SQLException | RuntimeException e) {
            if (failure == null && !timer.isShutdown()) {
                LOG.warn(
                        "Polling for changes by plain SQL failed; retrying, and reading the watched tables from the database meanwhile: {}{}",
                        e.toString(),
                        e instanceof SQLException sql && PERMISSION_DENIED.equals(sql.getSQLState())
                                ? ". Grant the application select, insert, update and delete on concord_change and concord_change_cursor"
                                : "");
                LOG.debug("Polling for changes by plain SQL failed", e);
            }
            failure = e.getClass().getSimpleName() + "; see the log"; // health is not authenticated
        }
    }

    private void applyChanges(long beganNanos) throws SQLException {
        String cursor = translator.cursorId();
        PostgresqlChangeTable.Pending pending =
                inDatabase(connection -> changeTable.read(connection, cursor, maxStaleness));
        backlog = pending.rows();
        largestBound = pending.cursor().largestBound();
        // After the read, so that it shows any fault that has kept a change out of the pending ones.
        Installation known = installation;
        Installation found = known != null && pending.snapshot().equals(inspectedSnapshot) ? known : inspect();
        inspectedSnapshot = pending.snapshot();
        List<String> versions = found.versions();
        List<String> applied = pending.cursor().versions();
        List<RowChange> changes = new ArrayList<>(pending.changes());
        for (int i = 0; i < tables.size(); i++) {
            if (!pending.isComplete() || i >= applied.size() || !applied.get(i).equals(versions.get(i))) {
                changes.add(RowChange.ofWholeTable(tables.get(i).name()));
            }
        }
        ChangeReplay.invalidate(store, translator.translate(changes), ClearCause.PLAIN_SQL);
        context.freshness()
                .recordPoll(
                        beganNanos,
                        translator.readersOf(found.unwatched().stream().map(Installation.TableState::table)));
        polledAtNanos = beganNanos;
        if (!changes.isEmpty() || pending.cursor().needsRenewal()) {
            var unused = inDatabase(connection -> {
                changeTable.advance(connection, pending, versions);
                return true;
            });
        }
        if (beganNanos - nextPurgeNanos >= 0 && !inDatabase(changeTable::purge)) {
            nextPurgeNanos = beganNanos + PURGE_INTERVAL_NANOS;
        }
    }

    private <T> T inDatabase(Connections.Work<T> work) throws SQLException {
        return Statements.run(context.sessionFactory(), work);
    }

    private Installation inspect() throws SQLException {
        Installation found = inDatabase(catalog::inspect);
        Installation before = installation;
        String fault = found.fault();
        if (!Objects.equals(fault, before == null ? null : before.fault())) {
            if (fault == null) {
                LOG.info("Changes by plain SQL are recorded for all {} watched tables", tables.size());
            } else {
                LOG.error(
                        "Changes by plain SQL are not recorded, so the affected tables are read from the database: {}.{}",
                        fault,
                        found.repairs().isEmpty()
                                ? ""
                                : " Run this as the owner of the tables:\n" + String.join("", found.repairs()));
            }
        }
        installation = found;
        return found;
    }

    private void repair() throws SQLException {
        var unused = inDatabase(connection -> {
            for (String script : catalog.inspect(connection).repairs()) {
                try {
                    PostgresqlCatalog.apply(connection, script);
                } catch (SQLException e) {
                    LOG.warn(
                            "Schema generation could not install a trigger for changes by plain SQL: {}",
                            e.getMessage());
                }
            }
            return true;
        });
        isInstallDue.set(false);
    }

    /** Omits views and keeps the key columns of other mappings, if the database has responded. */
    public String installScript() {
        Installation known = installation;
        Stream<String> triggers = known == null
                ? tables.stream().map(table -> ddl.createTriggers(table, List.of()))
                : known.tables().stream().map(Installation.TableState::ddl);
        return ddl.createShared() + triggers.collect(Collectors.joining());
    }

    public String removalScript() {
        return ddl.dropAll();
    }

    /** Returns the time since the last complete poll began, or since startup. */
    public long lagMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - polledAtNanos);
    }

    /** Returns the number of rows that the last poll found pending, up to a million. */
    public long backlog() {
        return backlog;
    }

    public int unwatchedTables() {
        Installation known = installation;
        return known == null ? tables.size() : known.unwatched().size();
    }

    /** Returns why reads bypass the cache or soon will, or null. */
    public @Nullable String problem() {
        String failed = failure;
        Installation known = installation;
        if (failed != null || known == null) {
            return "changes cannot be read or invalidated: "
                    + Objects.toString(failed, "the database has not responded yet");
        }
        String fault = known.fault();
        return fault != null || lagMillis() <= maxStaleness.toMillis()
                ? fault
                : "the last poll of the change table is older than max-staleness; check the connection pool and the store";
    }

    @Override
    public void close() {
        timer.shutdown();
        try {
            if (!timer.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                timer.shutdownNow();
            }
        } catch (InterruptedException e) {
            timer.shutdownNow();
            Thread.currentThread().interrupt();
        }
    }
}
