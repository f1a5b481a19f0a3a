package io.concordcache.hibernate.change;

import io.concordcache.hibernate.compat.connection.SpringConnections;
import io.concordcache.hibernate.compat.connection.WorkObserver;
import io.concordcache.hibernate.mapping.CacheMapping;
import io.concordcache.hibernate.mapping.WatchedTable;
import io.concordcache.hibernate.region.RegionContext;
import io.concordcache.hibernate.store.ChangeReplay;
import io.concordcache.hibernate.store.ClearCause;
import io.concordcache.hibernate.store.StoreConnection;
import io.concordcache.raft.access.RateLimitedLogger;
import io.concordcache.raft.log.DaemonThreads;
import io.concordcache.raft.store.concurrent.BackgroundTimer;
import io.concordcache.raft.store.concurrent.LeaseClock;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.cache.CacheException;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls the change table and the state of the triggers, invalidates what has changed, and then opens the {@link FreshnessGate}. Every node does so, without
 * coordination. It holds no connection while it waits for the store. Thread-safe.
 *
 * <p>While a poll waits for a busy pool, further ones queue behind it, so that connections still arrive at intervals within the bound.
 */
public final class ChangePoller implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ChangePoller.class);
    private static final int POLLS_PER_BOUND = 5;
    private static final long PURGE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final Duration START_TIMEOUT = Duration.ofSeconds(30);
    private static final long CLOSE_TIMEOUT_SECONDS = 2;

    private static final int MAX_EXTRA_POLLS = 15;
    private static final String PERMISSION_DENIED = "42501";

    /** What a poll has found in the database. */
    private record Reading(long beganNanos, PostgresqlChangeTable.Pending pending, Installation installation) {}

    private final RegionContext context;
    private final StoreConnection store;
    private final List<WatchedTable> tables;
    private final Duration maxStaleness;
    private final PostgresqlDdl ddl;
    private final PostgresqlCatalog catalog;
    private final PostgresqlChangeTable changeTable;
    private final ChangeTranslator translator;
    private final ScheduledThreadPoolExecutor timer;
    private final ScheduledThreadPoolExecutor watchdog =
            new ScheduledThreadPoolExecutor(1, DaemonThreads.named("concord-hibernate-changes-lag"));
    private final ThreadPoolExecutor extraPolls = new ThreadPoolExecutor(
            0,
            MAX_EXTRA_POLLS,
            10,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            DaemonThreads.named("concord-hibernate-changes-extra"),
            new ThreadPoolExecutor.DiscardPolicy());
    private final PollConnections connections;
    private final LagMonitor lag;
    private final UnpolledCommits ownCommits = new UnpolledCommits();
    private final SessionChanges.Shared sessions;
    private final AtomicInteger storeCalls = new AtomicInteger();
    private final RateLimitedLogger failureLimit = new RateLimitedLogger(LOG, 3, Duration.ofMinutes(1));
    private final AtomicBoolean isFailureLogged = new AtomicBoolean();

    /** Is invalidated, but the cursor has not passed it yet. */
    private final AtomicReference<@Nullable Reading> unsaved = new AtomicReference<>();

    /** Is held from a poll's first statement until its changes are invalidated. */
    private final ReentrantLock polling = new ReentrantLock();

    private final AtomicBoolean isInstallDue = new AtomicBoolean();

    private volatile @Nullable Installation installation;
    private volatile @Nullable String failure;
    private volatile long polledAtNanos = LeaseClock.nanos();
    private volatile long backlog;
    private volatile Duration largestBound;
    private volatile long nextPurgeNanos = System.nanoTime();

    /** Guarded by {@link #polling}. */
    private @Nullable Reading lastReading;

    /** The id of the cursor that a poll may have created. Guarded by {@link #polling}. */
    private @Nullable String lastCursor;

    public ChangePoller(RegionContext context, List<WatchedTable> tables) {
        this.context = context;
        this.tables = tables;
        store = context.store();
        timer = new BackgroundTimer(DaemonThreads.named("concord-hibernate-changes"), store.store()::tracing);
        maxStaleness = context.settings().sqlChanges().maxStaleness();
        largestBound = maxStaleness;
        ddl = new PostgresqlDdl(
                context.sessionFactory().getSqlStringGenerationContext().getDefaultSchema());
        catalog = new PostgresqlCatalog(ddl, tables);
        changeTable = new PostgresqlChangeTable(ddl);
        translator = new ChangeTranslator(context, tables);
        connections = new PollConnections(context.sessionFactory());
        lag = new LagMonitor(maxStaleness, POLLS_PER_BOUND);
        sessions = new SessionChanges.Shared(
                translator,
                ownCommits,
                new SpringConnections(context.sessionFactory().getServiceRegistry()),
                this::routines);
        timer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    private Set<String> routines() {
        Installation known = installation;
        return known == null ? Set.of() : known.routines();
    }

    /** Lets a new session see its own plain SQL. */
    public void observe(SharedSessionContractImplementor session) {
        WorkObserver.observe(session, new SessionChanges(session, sessions));
    }

    /** Starts polling. Waits for the first poll, unless the database has not responded yet. */
    public void start() {
        context.freshness()
                .watch(
                        tables.stream().map(WatchedTable::name).collect(Collectors.toSet()),
                        translator.readersOf(tables.stream()),
                        CacheMapping.hasTenants(context.sessionFactory()));
        if (context.database().schema() != null) {
            var _ = pollNow(START_TIMEOUT);
        }
        timer.execute(this::pollRepeatedly);
        var _ = watchdog.scheduleWithFixedDelay(
                this::checkProgress, intervalNanos(), intervalNanos(), TimeUnit.NANOSECONDS);
    }

    private long intervalNanos() {
        return maxStaleness.toNanos() / POLLS_PER_BOUND;
    }

    private void checkProgress() {
        ownCommits.removeBefore(LeaseClock.nanos() - maxStaleness.toNanos());
        Installation known = installation;
        if (known != null && !known.hasSharedObjects()) {
            return; // logged with its remedy
        }
        lag.sample(activity(), lagMillis());
        if (failure == null && connections.isWaiting() && connections.nanosSinceLastRequest() > intervalNanos() / 2) {
            extraPolls.execute(() -> {
                var _ = poll();
            });
        }
    }

    private LagMonitor.Activity activity() {
        if (storeCalls.get() > 0) {
            return LagMonitor.Activity.STORE;
        } else if (connections.isWorking()) {
            return backlog > PostgresqlChangeTable.MAX_ROWS ? LagMonitor.Activity.BACKLOG : LagMonitor.Activity.QUERY;
        } else if (connections.isWaiting()) {
            return LagMonitor.Activity.CONNECTION;
        }
        return failure == null ? LagMonitor.Activity.IDLE : LagMonitor.Activity.RETRY;
    }

    /** Installs what is missing or outdated, and waits for that. */
    public void install() {
        isInstallDue.set(true);
        var _ = pollNow(START_TIMEOUT);
    }

    /** Returns whether a poll that began after this call has found all tables watched. */
    private boolean pollNow(Duration timeout) {
        long requested = LeaseClock.nanos();
        return succeeds(
                timer.submit(() -> {
                    while ((polledAtNanos - requested < 0 || isInstallDue.get()) && !poll()) {
                        TimeUnit.NANOSECONDS.sleep(intervalNanos() / POLLS_PER_BOUND);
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
        FutureTask<Boolean> others = new FutureTask<>(() -> Statements.run(context.sessionFactory(), connection -> {
            changeTable.awaitCursors(connection);
            return true;
        }));
        if (isPolled) {
            // On this thread, the pool might return the connection of the caller's transaction.
            DaemonThreads.named("concord-hibernate-await").newThread(others).start();
        }
        if (!isPolled || !succeeds(others, Duration.ofNanos(deadline - System.nanoTime()))) {
            var _ = succeeds(new CompletableFuture<>(), Duration.ofNanos(deadline - System.nanoTime()));
        }
    }

    private void pollRepeatedly() {
        try {
            var _ = poll();
        } finally {
            if (!timer.isShutdown()) {
                var _ = timer.schedule(
                        this::pollRepeatedly,
                        maxStaleness.toNanos() / (failure == null ? POLLS_PER_BOUND : 1),
                        TimeUnit.NANOSECONDS);
            }
        }
    }

    /** Returns false if it has yielded to a running poll. */
    private boolean poll() {
        try {
            if (isInstallDue.get()) {
                repair();
            }
            Installation known = installation;
            boolean isInstalled = (known != null && known.hasSharedObjects() && failure == null)
                    || connections.run(this::inspect).hasSharedObjects();
            if (isInstalled && !applyChanges()) {
                return false;
            }
            if (isFailureLogged.getAndSet(false)) {
                LOG.info("Polling for changes by plain SQL succeeds again");
            }
            failure = null;
        } catch (SQLException | RuntimeException e) {
            if (!isFailureLogged.get() && !timer.isShutdown() && failureLimit.tryAcquire()) {
                isFailureLogged.set(true);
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
        return true;
    }

    private boolean applyChanges() throws SQLException {
        String cursor = inStore(translator::cursorId);
        try {
            Optional<Reading> reading = connections.run(
                    connection -> polling.tryLock() ? Optional.of(read(connection, cursor)) : Optional.empty());
            if (reading.isEmpty()) {
                return false;
            }
            invalidate(reading.get());
        } finally {
            if (polling.isHeldByCurrentThread()) {
                polling.unlock();
            }
        }
        // A poll that is already waiting gets a connection sooner.
        if ((unsaved.get() != null && !connections.isWaiting()) || isPurgeDue()) {
            boolean purges = isPurgeDue();
            if (purges) {
                nextPurgeNanos = System.nanoTime() + PURGE_INTERVAL_NANOS;
            }
            if (connections.run(connection -> {
                advanceCursor(connection);
                return purges && changeTable.purge(connection);
            })) {
                nextPurgeNanos = System.nanoTime();
            }
        }
        return true;
    }

    private boolean isPurgeDue() {
        return System.nanoTime() - nextPurgeNanos >= 0;
    }

    private Reading read(Connection connection, String cursor) throws SQLException {
        if (timer.isShutdown()) {
            throw new SQLException("the session factory is closed"); // a read would recreate a deleted cursor
        }
        lastCursor = cursor;
        advanceCursor(connection);
        long began = LeaseClock.nanos();
        PostgresqlChangeTable.Pending pending =
                changeTable.read(connection, cursor, maxStaleness, rows -> backlog = rows);
        largestBound = pending.cursor().largestBound();
        Reading last = lastReading;
        // After the read, so that it shows any fault that has kept a change out of the pending ones.
        Reading reading = new Reading(
                began,
                pending,
                last != null && pending.snapshot().equals(last.pending.snapshot()) && failure == null
                        ? last.installation
                        : inspect(connection));
        lastReading = reading;
        return reading;
    }

    private void invalidate(Reading reading) {
        PostgresqlChangeTable.Pending pending = reading.pending;
        List<String> applied = pending.cursor().versions();
        List<RowChange> changes = new ArrayList<>(pending.changes());
        for (int i = 0; i < tables.size(); i++) {
            Installation.TableState state = reading.installation.tables().get(i);
            if (!pending.isComplete()
                    || i >= applied.size()
                    || !applied.get(i).equals(state.version())
                    || state.aliases().stream().map(RowChange::ofWholeTable).anyMatch(pending.changes()::contains)) {
                changes.add(RowChange.ofWholeTable(state.table().name()));
            }
        }
        var _ = inStore(() -> {
            ChangeReplay.invalidate(store, translator.translate(changes), ClearCause.PLAIN_SQL);
            return true;
        });
        context.freshness()
                .recordPoll(
                        reading.beganNanos,
                        translator.readersOf(
                                reading.installation.unwatched().stream().map(Installation.TableState::table)));
        ownCommits.removeBefore(reading.beganNanos);
        polledAtNanos = reading.beganNanos;
        if (!changes.isEmpty() || pending.cursor().needsRenewal()) {
            unsaved.set(reading);
        }
    }

    private void advanceCursor(Connection connection) throws SQLException {
        Reading reading = unsaved.getAndSet(null);
        if (reading != null) {
            changeTable.advance(connection, reading.pending, reading.installation.versions());
        }
    }

    private <T> T inStore(Supplier<T> work) {
        storeCalls.incrementAndGet();
        try {
            return work.get();
        } finally {
            storeCalls.decrementAndGet();
        }
    }

    private Installation inspect(Connection connection) throws SQLException {
        Installation found = catalog.inspect(connection);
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
        var _ = connections.run(connection -> {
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
                : known.tables().stream().map(each -> each.ddl().get());
        return ddl.createShared() + triggers.collect(Collectors.joining());
    }

    public String removalScript() {
        return ddl.dropAll(tables);
    }

    /** Returns the time since the last complete poll began, or since startup. */
    public long lagMillis() {
        return TimeUnit.NANOSECONDS.toMillis(LeaseClock.nanos() - polledAtNanos);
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
                : "the polls of the change table are older than max-staleness: " + lag.cause();
    }

    /** Stops polling, and deletes a private cursor. Waits a few seconds at most; a cursor that remains expires. */
    @Override
    public void close() {
        timer.shutdown();
        watchdog.shutdownNow();
        extraPolls.shutdownNow();
        try {
            if (!timer.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                timer.shutdownNow();
            }
            if (translator.hasPrivateCursor()) {
                deleteCursorInTime();
            }
        } catch (InterruptedException e) {
            timer.shutdownNow();
            Thread.currentThread().interrupt();
        }
    }

    /** Uses another thread, because the pool or the database may not respond. */
    private void deleteCursorInTime() throws InterruptedException {
        FutureTask<Boolean> deletion = new FutureTask<>(() -> {
            String cursor = stopHits();
            return cursor != null
                    && Statements.run(context.sessionFactory(), connection -> {
                        changeTable.delete(connection, cursor);
                        return true;
                    });
        });
        DaemonThreads.named("concord-hibernate-changes-close")
                .newThread(deletion)
                .start();
        try {
            var _ = deletion.get(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("The cursor for changes by plain SQL was not deleted, and expires instead", e);
        } finally {
            deletion.cancel(true);
        }
    }

    /** Nobody waits for a node without a cursor, so its remaining sessions must get no hits. Returns the cursor's id, if there is one. */
    private @Nullable String stopHits() throws InterruptedException {
        polling.lockInterruptibly();
        try {
            context.freshness().recordPoll(polledAtNanos, translator.readersOf(tables.stream()));
            return lastCursor;
        } finally {
            polling.unlock();
        }
    }
}
