package io.concordcache.hibernate.check;

import io.concordcache.hibernate.check.Demands.Demand;
import io.concordcache.hibernate.compat.jdbc.BackgroundLoans;
import io.concordcache.hibernate.config.DatabaseSettings;
import io.concordcache.hibernate.database.Baseline;
import io.concordcache.hibernate.database.ConnectionDefaults;
import io.concordcache.hibernate.database.Connections;
import io.concordcache.hibernate.database.DatabaseProbe;
import io.concordcache.hibernate.database.DatabaseSchema;
import io.concordcache.hibernate.database.Fingerprint;
import io.concordcache.hibernate.database.FingerprintReader;
import io.concordcache.hibernate.mapping.CacheMapping;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.region.BaseRegion;
import io.concordcache.hibernate.region.RegionContext;
import io.concordcache.hibernate.sql.SqlSyntax;
import io.concordcache.hibernate.transaction.PooledLevels;
import io.concordcache.raft.log.DaemonThreads;
import io.concordcache.raft.store.concurrent.LeaseClock;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the database of one session factory on a thread of its own, and permits hits only while the regions are known to correspond to it. Each
 * instance clears after its own reading of a new catalog, because until then its writes may have missed a cascade or trigger. Thread-safe.
 */
public final class DatabaseCheck implements AutoCloseable {
    /** Names the cache in which the instances find each other. It holds no data of the database. */
    public static final String REGION = "concord-instances";

    private static final Logger LOG = LoggerFactory.getLogger(DatabaseCheck.class);
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long START_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(1);

    /** Ends the wait for a server that has vanished without closing its connections. */
    private static final int NETWORK_TIMEOUT_MILLIS = 15_000;

    private final RegionContext context;
    private final CheckedCache cache;
    private final DatabaseProbe probe;
    private final PooledLevels levels;
    private final boolean watchesSwitches;
    private final boolean isShared;
    private final Demands demands = new Demands();
    private final CheckSchedule schedule = new CheckSchedule(LeaseClock.nanos());
    private final PrimaryTracker primaries = new PrimaryTracker(this::onNewPrimary, LeaseClock::nanos);
    private final HeldEverything held;
    private final EarlySwitches earlySwitches;
    private final CacheClaim claim;
    private final SeparateCaches separate;
    private final Thread thread = DaemonThreads.newThread("concord-hibernate-check", this::run);
    private final AtomicLong schemaSignal = new AtomicLong();
    private final AtomicBoolean hasSwitched = new AtomicBoolean();

    /** Counts the times that the catalog has been found outdated or has been read again. */
    private final AtomicLong catalogVersion = new AtomicLong();

    private volatile @Nullable SwitchingRoutines routines;
    private volatile @Nullable Peers peers;
    private volatile boolean isClosed;

    /** Whether hits need recent answers. */
    private volatile boolean isPolled;

    /** Confined to the thread, like the next two fields. Null until the database has been probed. */
    private @Nullable Fingerprint known;

    private @Nullable Boolean hasSpareConnections;
    private boolean hasWarned;

    /** @param isShared whether other session factories can use the store */
    public DatabaseCheck(RegionContext context, CheckedCache cache, PooledLevels levels, boolean isShared) {
        this.levels = levels;
        this.context = context;
        this.cache = cache;
        this.isShared = isShared;
        probe = context.database();
        held = new HeldEverything(context.store(), cache);
        earlySwitches = new EarlySwitches(probe.visibility());
        claim = new CacheClaim(context, primaries, isShared);
        separate = new SeparateCaches(
                context, () -> peers instanceof Peers others ? others.storeId() : null, this::onSeparateCache);
        watchesSwitches = context.settings().database().isEmpty()
                && context.settings().visibility().rowLevelSecurity() == DatabaseSettings.Handling.RESPECT
                && !CacheMapping.hasTenants(context.sessionFactory());
    }

    /** Starts the thread, and waits a bounded time until hits are possible. */
    public void start() {
        context.rewrites().setListener(this::onRewrite);
        thread.start();
        awaitResult();
        separate.awaitNotice();
    }

    /** Waits a bounded time for the work that is due, unless the database or the store is unavailable. */
    public void awaitResult() {
        if (canProceed()) {
            demands.await(START_NANOS);
        }
    }

    private boolean canProceed() {
        return !isClosed && probe.baseline() != null && context.store().store().outage() == null;
    }

    /** Must be called before the store is read. Waits briefly if a comparison is due first. */
    public boolean allowsHits() {
        long now = isPolled ? onUse() : 0;
        // The answer comes first, because that of a new primary demands a clear before it is recorded.
        boolean hasAnswer = !isPolled || schedule.hasRecentAnswer(now);
        if (!demands.areMet()) {
            if (canProceed()) {
                demands.awaitBriefly();
            }
            return (!isPolled || schedule.hasRecentAnswer(LeaseClock.nanos())) && demands.areMet();
        }
        return hasAnswer;
    }

    /** Returns the time. */
    private long onUse() {
        long now = LeaseClock.nanos();
        if (schedule.isIdle(now)) {
            demands.add(Demand.COMPARE);
        }
        schedule.onUse(now);
        return now;
    }

    /** Returns null unless a connection leads to this check's database in the way that the session factory's do. Never throws. */
    public @Nullable CheckedConnection watch(Connection connection) {
        Baseline baseline = probe.baseline();
        if (baseline == null) {
            return new Watched(connection, urlOf(connection), false);
        }
        PrimaryTracker.Origin origin = primaries.originOf(connection, baseline, separate);
        return origin == PrimaryTracker.Origin.FOREIGN && !probe.sources().hasSeveralPools()
                ? null
                : new Watched(connection, null, origin == PrimaryTracker.Origin.PRIMARY);
    }

    /** Returns null if the URL cannot prove that the session factory does not use the connection. */
    private @Nullable String urlOf(Connection connection) {
        try {
            return probe.sources().hasSeveralPools()
                    ? null
                    : connection.getMetaData().getURL();
        } catch (SQLException | RuntimeException _) {
            return null;
        }
    }

    /** Returns a number that changes whenever a write that has been translated may turn out to reach more than was known. */
    public long catalogVersion() {
        return catalogVersion.get();
    }

    /** Returns whether a server, named as in a fingerprint, may be that of the database. */
    public boolean mayBePrimary(String server) {
        return primaries.mayInclude(server);
    }

    private final class Watched implements CheckedConnection {
        private final Connection connection;

        /** Null if the connection counts as one of the session factory's. */
        private final @Nullable String url;

        private final boolean isPrimary;

        Watched(Connection connection, @Nullable String url, boolean isPrimary) {
            this.connection = connection;
            this.url = url;
            this.isPrimary = isPrimary;
        }

        @Override
        public void beforeStatement(String sql, IntFunction<@Nullable Object> parameters) {
            boolean maySwitch = SwitchStatements.maySwitch(sql);
            if (maySwitch) {
                levels.beforeStatement(
                        connection,
                        sql,
                        context.sessionFactory().getJdbcServices().getDialect());
            }
            if (watchesSwitches && maySwitch && !hasSwitched.get()) {
                SqlSyntax syntax =
                        SqlSyntax.of(context.sessionFactory().getJdbcServices().getDialect());
                Map<Integer, Optional<Object>> copies =
                        new HashMap<>(); // the statement may be reused before it is judged
                IntFunction<@Nullable Object> copied = position -> copies.computeIfAbsent(
                                position, _ -> Optional.ofNullable(parameters.apply(position)))
                        .orElse(null);
                before(
                        () -> List.of(sql, Map.copyOf(copies)),
                        defaults -> SwitchStatements.switches(sql, syntax, copied, defaults));
            }
            if (watchesSwitches && callsSwitchingRoutine(sql)) {
                before(() -> sql, _ -> true);
            }
        }

        @Override
        public void beforeSetSchema(String schema) {
            before(() -> "schema " + schema, defaults -> defaults.isOtherSchema(schema));
        }

        @Override
        public void beforeSetCatalog(String catalog) {
            before(() -> "catalog " + catalog, defaults -> defaults.isOtherCatalog(catalog));
        }

        private void before(Supplier<Object> call, Predicate<ConnectionDefaults> leaves) {
            Predicate<Baseline> switches =
                    pool -> (url == null || url.equals(pool.url())) && leaves.test(pool.defaults());
            Baseline baseline = probe.baseline();
            if (baseline != null) {
                switchIf(switches.test(baseline));
            } else if (watchesSwitches && leaves.test(ConnectionDefaults.UNKNOWN)) {
                earlySwitches.add(List.of(String.valueOf(url), call.get()), switches);
            }
        }

        @Override
        public void afterAnswer() {
            if (isPolled) {
                long now = onUse();
                if (isPrimary) {
                    schedule.onStatement(now);
                }
            }
        }
    }

    private boolean callsSwitchingRoutine(String sql) {
        DatabaseSchema schema = probe.schema();
        SwitchingRoutines known = routines;
        if (schema != null && (known == null || !known.areOf(schema)) && probe.baseline() instanceof Baseline pool) {
            known = new SwitchingRoutines(schema, pool.defaults());
            routines = known;
        }
        return known != null && known.areCalledBy(sql);
    }

    private void switchIf(boolean switches) {
        if (switches && watchesSwitches) {
            probe.visibility().stopSharing();
            if (hasSwitched.compareAndSet(false, true)) {
                demandWithPeers(Demand.CLEAR, Demand.ANNOUNCE_SWITCH);
            }
        }
    }

    /** Precedes the first rewritten statement on a table. Earlier hits may have been wrong, and must not be written back. */
    private void onRewrite() {
        cache.onForeignChange();
        if (isShared) {
            demandWithPeers(Demand.REPORT_CHANGE, Demand.ANNOUNCE_REWRITE);
        }
    }

    /** Follows the application's own DDL, while that is still locked. Waits briefly for the new catalog. */
    public void afterSchemaChange() {
        demandWithPeers(Demand.REREAD, Demand.ANNOUNCE_SCHEMA);
        if (canProceed()) {
            demands.awaitBriefly();
        }
    }

    /** Keeps all instances from hits until they have learned of a change. */
    private void demandWithPeers(Demand local, Demand announcement) {
        Runnable demand = () -> demand(local, announcement);
        if (isShared) {
            held.holdFor(demand);
        } else {
            demand.run();
        }
    }

    private void demand(Demand... work) {
        synchronized (demands) {
            demands.add(work);
            if (List.of(work).contains(Demand.REREAD)) {
                catalogVersion.incrementAndGet();
                probe.distrustCatalog();
            }
        }
    }

    private void onNewPrimary() {
        LOG.info("The database has restarted or failed over, so the second-level cache is cleared");
        cache.onForeignChange();
        demand(Demand.CLEAR, Demand.REPORT_CHANGE, Demand.COMPARE);
    }

    private void onSeparateCache() {
        cache.onForeignChange();
        demand(Demand.CLEAR, Demand.REPORT_CHANGE);
    }

    private void run() {
        try {
            while (!isClosed) {
                Baseline baseline = probe.baseline();
                boolean hasFailed = baseline != null && !attempt(baseline);
                held.releaseIf(held::isOverdue);
                demands.awaitWork(hasFailed ? RETRY_NANOS : TICK_NANOS);
            }
        } catch (InterruptedException _) {
            demand(Demand.JOIN); // nothing watches the database any more
        }
    }

    /** Returns false after a failure. */
    private boolean attempt(Baseline baseline) {
        long signal;
        Set<Demand> round;
        synchronized (demands) {
            signal = schemaSignal.get();
            round = demands.take();
        }
        try {
            if (known == null) {
                begin(baseline);
            }
            switchIf(!hasSwitched.get() && earlySwitches.judge(baseline));
            if (round.contains(Demand.JOIN) && context.store().store().outage() != null) {
                demands.fail(round);
                return true;
            }
            meet(round, baseline, signal);
            return true;
        } catch (SQLException | RuntimeException | Error e) { // without this thread, hits would go on unchecked
            demands.fail(round);
            if (!isClosed && !hasWarned) {
                hasWarned = true;
                LOG.warn(
                        "The second-level cache cannot check the database, and retries. Reads may go to the database meanwhile: {}",
                        e.toString());
            }
            return false;
        }
    }

    private void begin(Baseline baseline) throws SQLException {
        primaries.begin(baseline.fingerprint().primary());
        schedule.onAnswer(baseline.readAtNanos());
        schedule.onComparison(baseline.readAtNanos(), baseline.readAtNanos());
        String identity = probe.identity();
        isPolled = baseline.reader() != null && identity != null && hasSpareConnections();
        if (isPolled) {
            borrow(connection -> separate.begin(baseline, connection));
        }
        if (isShared && identity != null) {
            peers = new Peers(context.store(), context.qualify(REGION), identity, new Peers.Listener() {
                @Override
                public void onJoin() {
                    if (isPolled) {
                        var _ = onUse(); // an idle instance may have missed a failover, and would contest the claim
                    }
                }

                @Override
                public void onSchemaChange(long version) {
                    synchronized (demands) {
                        demand(Demand.REREAD);
                        schemaSignal.set(version);
                    }
                }

                @Override
                public void onSwitch() {
                    if (watchesSwitches) {
                        probe.visibility().stopSharing();
                    }
                }

                @Override
                public void onRewrite(Set<String> tables) {
                    context.rewrites().addAll(tables);
                }
            });
        }
        known = baseline.fingerprint();
    }

    private boolean hasSpareConnections() throws SQLException {
        if (hasSpareConnections == null) {
            hasSpareConnections = Connections.areSpare(context.sessionFactory());
        }
        return hasSpareConnections;
    }

    /** @param round grows by what turns out to be needed, so that a failure loses nothing */
    private void meet(Set<Demand> round, Baseline baseline, long signal) throws SQLException {
        Peers others = peers;
        boolean isEventful = !round.isEmpty();
        if (round.contains(Demand.JOIN)) {
            join(others, round, signal);
            round.remove(Demand.JOIN);
        } else if (others != null) {
            others.maintain();
        }
        CheckSchedule.Step step = isPolled ? schedule.due(LeaseClock.nanos()) : CheckSchedule.Step.NONE;
        if (round.contains(Demand.REREAD) || round.contains(Demand.COMPARE) || step == CheckSchedule.Step.COMPARE) {
            compare(round, baseline.reader());
        } else if (step == CheckSchedule.Step.PING) {
            FingerprintReader reader = Objects.requireNonNull(baseline.reader());
            borrow(connection -> {
                long began = LeaseClock.nanos();
                String primary = reader.primary(connection);
                primaries.onPrimary(primary);
                separate.search(connection, primary);
                schedule.onAnswer(began);
            });
        }
        if (others != null && !claim.isGranted() && step == CheckSchedule.Step.COMPARE) {
            claimAgain(others, round, signal);
        }
        if (round.contains(Demand.CLEAR)) {
            cache.clear(cache.regions());
        }
        if (round.contains(Demand.REPORT_CHANGE)) {
            cache.reportForeignChange();
        }
        if (others != null && (isEventful || step == CheckSchedule.Step.COMPARE)) {
            tell(others, round, signal);
        }
        held.releaseIf(demands::isEmpty);
        demands.complete();
    }

    /** Clears the regions that no running instance has watched. */
    private void join(@Nullable Peers others, Set<Demand> round, long signal) {
        String digest = Objects.requireNonNull(known).digest();
        List<Presence> running = others == null ? List.of() : joinWithClaim(others, signal);
        if (claim.isContestedBy(running)) {
            return;
        }
        if (probe.identity() != null) {
            cache.clear(cache.regions().stream()
                    .filter(region -> !region.isNew()
                            && running.stream().noneMatch(each -> each.vouchesFor(region.cacheName(), digest)))
                    .toList());
        }
        claim.grant();
        if (running.stream().anyMatch(each -> !each.digest().equals(digest))) {
            round.add(Demand.REPORT_CHANGE);
            demand(Demand.COMPARE); // this instance may have the older one
        }
    }

    private List<Presence> joinWithClaim(Peers others, long signal) {
        if (!claim.primaries().isEmpty()) {
            publish(others, claim.primaries(), signal);
        }
        return others.join();
    }

    /** Asks without a claim first, because one in vain would keep out an instance that is starting on the other database. */
    private void claimAgain(Peers others, Set<Demand> round, long signal) {
        if (!claim.isContestedBy(others.join())
                && !claim.isContestedBy(joinWithClaim(others, signal))
                && others.isOpen()) {
            demands.suspend();
            round.add(Demand.CLEAR);
            claim.grant();
        }
    }

    private void compare(Set<Demand> round, @Nullable FingerprintReader reader) throws SQLException {
        if (!hasSpareConnections()) {
            if (round.contains(Demand.REREAD)) {
                var _ = Connections.runInOpenTransaction(context.sessionFactory(), connection -> {
                    probe.rereadCatalog(connection);
                    return true;
                });
                round.add(Demand.CLEAR);
            }
            return;
        }
        borrow(connection -> {
            Fingerprint before = Objects.requireNonNull(known);
            long began = LeaseClock.nanos();
            Fingerprint now = reader == null ? before : reader.read(connection);
            long ended = LeaseClock.nanos();
            primaries.onPrimary(now.primary());
            separate.search(connection, now.primary());
            boolean isStale = reader == null ? round.contains(Demand.REREAD) : now.outdates(before, tables());
            if (isStale) {
                round.add(Demand.CLEAR);
                demands.suspend();
                probe.distrustCatalog();
                if (!round.contains(Demand.REREAD)) {
                    LOG.info(
                            "The database has been migrated, altered or replaced, so the second-level cache is cleared");
                    cache.onForeignChange();
                    round.add(Demand.REPORT_CHANGE);
                }
            }
            if (round.contains(Demand.REREAD) || !now.parts().equals(before.parts())) {
                probe.rereadCatalog(connection);
            }
            if (isStale) {
                catalogVersion.incrementAndGet();
            } else if (now.parts().equals(before.parts())) {
                round.remove(Demand.ANNOUNCE_SCHEMA);
            }
            known = now;
            schedule.onComparison(began, ended);
            schedule.onAnswer(began);
        });
    }

    private Set<String> tables() {
        return Stream.concat(
                        probe.graph().tables().stream(),
                        context.mapping().tables().stream()
                                .map(table -> table.getTableName().getText()))
                .map(SqlNames::normalize)
                .collect(Collectors.toSet());
    }

    /** Vouches for no region without the claim, because the entries may be another database's. */
    private void publish(Peers others, Set<String> claimed, long signal) {
        others.publish(
                Objects.requireNonNull(known).digest(),
                hasSwitched.get(),
                claim.isGranted()
                        ? cache.regions().stream().map(BaseRegion::cacheName).collect(Collectors.toSet())
                        : Set.of(),
                context.rewrites().own(),
                claimed,
                signal);
    }

    private void tell(Peers others, Set<Demand> round, long signal) {
        publish(others, claim.isGranted() ? claim.primaries() : Set.of(), signal);
        if (round.contains(Demand.ANNOUNCE_REWRITE)) {
            others.announce(Signal.REWRITE);
        }
        if (round.contains(Demand.ANNOUNCE_SWITCH)) {
            others.announce(Signal.SWITCH);
        }
        if (round.contains(Demand.ANNOUNCE_SCHEMA)) {
            others.announce(Signal.SCHEMA);
        }
    }

    private interface Work {
        void run(Connection connection) throws SQLException;
    }

    private void borrow(Work work) throws SQLException {
        var _ = BackgroundLoans.during(() -> Connections.run(context.sessionFactory(), connection -> {
            if (!isPolled) {
                work.run(connection);
                return true;
            }
            int before = connection.getNetworkTimeout();
            connection.setNetworkTimeout(Runnable::run, NETWORK_TIMEOUT_MILLIS);
            try {
                work.run(connection);
            } finally {
                if (!connection.isClosed()) {
                    connection.setNetworkTimeout(Runnable::run, before);
                }
            }
            return true;
        }));
    }

    /** Does not interrupt the thread, because that closes some embedded databases. */
    @Override
    public void close() {
        isClosed = true;
        demands.wake();
        try {
            var _ = !thread.isAlive() || thread.join(STOP_TIMEOUT);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        separate.close();
        held.releaseIf(() -> true);
        Peers others = peers;
        if (others != null) {
            others.close();
        }
    }
}
