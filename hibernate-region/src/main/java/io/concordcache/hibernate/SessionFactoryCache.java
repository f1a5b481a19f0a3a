package io.concordcache.hibernate;

import io.concordcache.hibernate.access.CollectionAccess;
import io.concordcache.hibernate.access.DomainAccess;
import io.concordcache.hibernate.access.StaleEntryEvictor;
import io.concordcache.hibernate.change.ChangeMetrics;
import io.concordcache.hibernate.change.ChangePoller;
import io.concordcache.hibernate.check.DatabaseCheck;
import io.concordcache.hibernate.codec.KeyCodec;
import io.concordcache.hibernate.codec.ValueCodec;
import io.concordcache.hibernate.compat.CacheEntryGuard;
import io.concordcache.hibernate.compat.CacheRestrictions;
import io.concordcache.hibernate.compat.EvictionDecorator;
import io.concordcache.hibernate.compat.FlushPlanDecorators;
import io.concordcache.hibernate.compat.connection.ConnectionObserver;
import io.concordcache.hibernate.compat.connection.ConnectionUser;
import io.concordcache.hibernate.compat.connection.FailureObserver;
import io.concordcache.hibernate.compat.connection.SpringIsolation;
import io.concordcache.hibernate.compat.event.CollectionListenerAdapter;
import io.concordcache.hibernate.compat.event.LoadListenerAdapter;
import io.concordcache.hibernate.compat.event.MultiLoadDecorator;
import io.concordcache.hibernate.compat.event.PersistObserver;
import io.concordcache.hibernate.compat.event.PostLoadListenerAdapter;
import io.concordcache.hibernate.compat.reflect.CacheAnnotations;
import io.concordcache.hibernate.compat.statement.StatementListener;
import io.concordcache.hibernate.config.LockFailurePolicy;
import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.hibernate.database.DatabaseProbe;
import io.concordcache.hibernate.database.PrimaryLender;
import io.concordcache.hibernate.database.RewrittenTables;
import io.concordcache.hibernate.jdbc.ApplicationObserver;
import io.concordcache.hibernate.jdbc.FactorySubscriber;
import io.concordcache.hibernate.jdbc.JdbcObserver;
import io.concordcache.hibernate.jdbc.Subscriber;
import io.concordcache.hibernate.mapping.AutoFilters;
import io.concordcache.hibernate.mapping.AutomaticMapping;
import io.concordcache.hibernate.mapping.CacheMapping;
import io.concordcache.hibernate.mapping.HitPathCheck;
import io.concordcache.hibernate.mapping.Role;
import io.concordcache.hibernate.outbox.LeaseService;
import io.concordcache.hibernate.outbox.OutboxTable;
import io.concordcache.hibernate.outbox.PolledOutbox;
import io.concordcache.hibernate.read.BatchCompletion;
import io.concordcache.hibernate.read.PlannedFind;
import io.concordcache.hibernate.read.PrimaryFallback;
import io.concordcache.hibernate.region.BaseRegion;
import io.concordcache.hibernate.region.FreshnessGate;
import io.concordcache.hibernate.region.HitSampler;
import io.concordcache.hibernate.region.MissReporter;
import io.concordcache.hibernate.region.RegionContext;
import io.concordcache.hibernate.region.Suspensions;
import io.concordcache.hibernate.region.TimestampsRegionImpl;
import io.concordcache.hibernate.region.WriterGate;
import io.concordcache.hibernate.registry.InstanceRegistry;
import io.concordcache.hibernate.sql.SqlSyntax;
import io.concordcache.hibernate.statement.ClearReport;
import io.concordcache.hibernate.statement.StatementInvalidator;
import io.concordcache.hibernate.store.ClearCause;
import io.concordcache.hibernate.store.MissLog;
import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.hibernate.store.StoreConnection;
import io.concordcache.hibernate.transaction.DatabaseTraits;
import io.concordcache.hibernate.transaction.PooledLevels;
import io.concordcache.hibernate.transaction.SessionLocks;
import io.concordcache.hibernate.transaction.SessionReads;
import io.concordcache.hibernate.transaction.SharedTransaction;
import io.concordcache.hibernate.transaction.TransactionSync;
import io.concordcache.hibernate.transaction.UncommittedChanges;
import io.concordcache.hibernate.verify.HitVerifier;
import io.concordcache.hibernate.verify.StatementTracker;
import io.concordcache.hibernate.verify.WriteBackCheck;
import io.concordcache.hibernate.write.WriteTranslator;
import io.concordcache.raft.jdbc.ReplicaDetector;
import io.concordcache.raft.jdbc.ReplicaLagMeter;
import io.concordcache.raft.node.NodeRegistry;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import org.hibernate.boot.Metadata;
import org.hibernate.boot.registry.classloading.spi.ClassLoaderService;
import org.hibernate.boot.spi.SessionFactoryOptions;
import org.hibernate.cache.CacheException;
import org.hibernate.cache.spi.RegionFactory;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.spi.LoadEvent;
import org.hibernate.event.spi.LoadEventListener;
import org.hibernate.metamodel.spi.MappingMetamodelImplementor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The second-level cache of one session factory: its store connection, codecs, mapping and regions. Thread-safe. */
final class SessionFactoryCache implements RegionContext {
    private static final Logger LOG = LoggerFactory.getLogger(SessionFactoryCache.class);

    private final RegionFactory regionFactory;
    private final @Nullable String regionPrefix;
    private final RegionSettings settings;
    private final CompletableFuture<StoreConnection> connection = new CompletableFuture<>();
    private final ValueCodec values;
    private final KeyCodec keys;
    private final FreshnessGate freshness;
    private final UncommittedChanges uncommitted = new UncommittedChanges();
    private final List<JdbcObserver> observers;
    private volatile @Nullable WriteTranslator translator;
    private final List<ApplicationObserver> applications;
    private final List<Runnable> subscriptions = new CopyOnWriteArrayList<>();
    private final DatabaseTraits traits;
    private final SharedTransaction.JtaRegistry<SessionLocks> jtaTransactions = new SharedTransaction.JtaRegistry<>();
    private final StatementListener invalidator;
    private final @Nullable HitVerifier verifier;
    private final @Nullable WriteBackCheck writeBackCheck;
    private final Suspensions suspensions = new Suspensions(System::nanoTime);
    private final RewrittenTables rewrites = new RewrittenTables(
            () -> SqlSyntax.of(sessionFactory().getJdbcServices().getDialect()),
            role -> mapping().sourcesOf(role));
    private final MissReporter misses = new MissReporter(
            this::store, () -> SqlSyntax.of(sessionFactory().getJdbcServices().getDialect()));
    private final Set<String> warnings = ConcurrentHashMap.newKeySet();
    private final ChangeMetrics changeMetrics = new ChangeMetrics();
    private volatile @Nullable SessionFactoryImplementor sessionFactory;
    private volatile @Nullable LazyMapping mapping;
    private volatile @Nullable ConnectionObserver connections;
    private volatile @Nullable ChangePoller changePoller;
    private volatile @Nullable LeaseService lease;
    private volatile @Nullable DatabaseCheck check;
    private volatile @Nullable InstanceRegistry registry;
    private volatile AutomaticMapping automatic = AutomaticMapping.NONE;
    private final AtomicBoolean hasIgnoredHint = new AtomicBoolean();
    private volatile Set<String> neverAskedRoles = Set.of();
    private volatile @Nullable UsageSnapshot usageAtReset;
    private volatile boolean wasSchemaGenerated;
    private volatile boolean isStopped;

    /** Also guards the two fields below. */
    private final List<BaseRegion> regions = new ArrayList<>();

    private boolean isReady;
    private boolean wasSchemaReset;

    SessionFactoryCache(
            RegionFactory regionFactory,
            SessionFactoryOptions options,
            RegionSettings settings,
            List<JdbcObserver> observers,
            List<ApplicationObserver> applications) {
        this.observers = observers;
        this.applications = applications;
        this.regionFactory = regionFactory;
        this.regionPrefix = options.getCacheRegionPrefix();
        this.settings = settings;
        values = new ValueCodec(
                settings.namespace(),
                options.isStructuredCacheEntriesEnabled(),
                new ResultColumnsConverter(),
                () -> store()::classFilter,
                this::sessionFactory);
        freshness = new FreshnessGate(settings.sqlChanges());
        traits = new DatabaseTraits(
                settings.visibility(),
                () -> database().isolation(),
                new PooledLevels(),
                new SpringIsolation(options.getServiceRegistry().requireService(ClassLoaderService.class)),
                ReplicaDetector.withSharedAnswers(),
                new ReplicaLagMeter(
                        settings.visibility().replicaLag(),
                        options.isMultiTenancyEnabled()
                                ? ReplicaLagMeter.Scope.ANY_DATABASE
                                : ReplicaLagMeter.Scope.ONE_DATABASE,
                        new PrimaryLender(this::sessionFactory)),
                () -> database().roles().hasTableWithoutTransactions(),
                this::warnOnce);
        keys = new KeyCodec(values::keyMarshaller, values.roundTrips());
        verifier = settings.verify().isEnabled()
                ? new HitVerifier(
                        this,
                        settings.verify(),
                        () -> ThreadLocalRandom.current().nextDouble())
                : null;
        StatementListener locking = new StatementInvalidator(this, () -> translator);
        writeBackCheck = settings.verify().isSoleWriter() ? null : new WriteBackCheck(this, traits.spring());
        invalidator = verifier == null ? locking : new StatementTracker(locking, verifier);
    }

    /** Opens the store in the background. */
    void start() {
        Thread opening = new Thread(this::open, "concord-hibernate-open");
        opening.setDaemon(true);
        opening.start();
    }

    private void open() {
        try {
            StoreConnection opened = StoreConnection.open(settings);
            // A commit waits for its lock, which is quickest if the leader invalidates the holders of its keys.
            opened.store().preferLeader();
            if (settings.automatic()) {
                opened.store().memory().limitEvictableData();
            }
            connection.complete(opened);
        } catch (RuntimeException | Error e) {
            connection.completeExceptionally(e);
        }
    }

    void integrate(Metadata metadata, CacheAnnotations annotations, SessionFactoryImplementor factory) {
        sessionFactory = factory;
        if (settings.automatic()) {
            automatic = AutomaticMapping.apply(
                    metadata, factory.getSessionFactoryOptions(), annotations, settings.queryExcludedTables());
        }
        HitPathCheck.uncacheFailingCollections(metadata).forEach(LOG::warn);
        mapping = new LazyMapping(metadata, factory, settings, traits.replicas());
    }

    LazyMapping requireIntegration() {
        LazyMapping known = mapping;
        if (known == null) {
            throw new CacheException(
                    "the second-level cache would serve stale data, because io.concordcache.hibernate.ConcordIntegrator did not run."
                            + " In an uber-jar, merge the files in META-INF/services (Maven Shade: ServicesResourceTransformer)");
        }
        return known;
    }

    /**
     * Completes the session factory's startup: waits for the store and opens the regions. During an outage, the regions
     * are opened later.
     *
     * @throws CacheException if the store or a region cannot be opened, or the outbox table is required but missing
     */
    void completeStartup() {
        settings().checkTables(mapping().graph().tables());
        mapping().limitations().warnings().forEach(LOG::warn);
        mapping().limitations().queryWarnings().forEach(settings.automatic() ? LOG::debug : LOG::warn);
        SetupAdvice.checkRoles(this);
        if (settings.verify().isTrial()) {
            LOG.info(
                    "{}verify is 100%: the cache is filled and checked, but all answers come from the database",
                    RegionSettings.PREFIX);
        }
        BatchCompletion batches = new BatchCompletion(this);
        LoadListenerAdapter.install(
                sessionFactory(),
                (event, type, loader) -> batches.aroundLoad(event, type, () -> load(event, type, loader)));
        AutoFilters filters = new AutoFilters(sessionFactory());
        neverAskedRoles = filters.collections();
        CollectionListenerAdapter.install(
                sessionFactory(),
                (event, initialization) -> {
                    CollectionAccess.countIfFiltered(event, filters);
                    batches.aroundInitialization(event, initialization);
                },
                StaleEntryEvictor::evictCollection);
        PostLoadListenerAdapter.install(sessionFactory(), PlannedFind::deferralOf);
        CacheRestrictions.narrow(sessionFactory());
        EvictionDecorator.install(
                sessionFactory(), table -> TimestampsRegionImpl.onEviction(sessionFactory(), table), tables -> {
                    if (writeBackCheck != null) {
                        writeBackCheck.afterEviction(tables);
                    }
                });
        MultiLoadDecorator.install(
                sessionFactory(),
                (session, entity, ids) -> TransactionSync.of(session).reads().beginMultiLoad(entity, ids));
        sessionFactory()
                .getMappingMetamodel()
                .forEachEntityDescriptor(entity -> CacheEntryGuard.install(entity, values.roundTrips()::keepsState));
        FlushPlanDecorators.install(sessionFactory(), invalidator);
        PersistObserver.install(
                sessionFactory(),
                (session, instance) -> TransactionSync.of(session).reads().setPersisted(instance));
        connections = new ConnectionObserver(
                sessionFactory().getServiceRegistry(), traits.spring(), SessionFactoryCache::onConnectionUse);
        ConnectionObserver.install(sessionFactory(), this::observe);
        database().start();

        StoreConnection store = store();
        synchronized (regions) {
            regions.forEach(BaseRegion::open);
            isReady = true;
            if (wasSchemaReset) {
                clearAfterSchemaReset();
            } else {
                createQuerySpaces();
            }
        }
        if (registry == null && !store.isPrivate()) {
            InstanceRegistry joining = new InstanceRegistry(this);
            registry = joining;
            joining.start();
        }
        startOutbox(store);
        subscribe();
        if (settings.sqlChanges().isEnabled() && changePoller == null) {
            ChangePoller poller =
                    new ChangePoller(this, requireIntegration().get().watchedTables());
            changePoller = poller;
            if (wasSchemaGenerated) {
                poller.install();
            }
            poller.start();
            changeMetrics.register(store.store(), poller);
        }
        ClearReport clears = ClearReport.of(this);
        clears.message().ifPresent(LOG::warn);
        for (Role role : mapping().cachedRoles()) {
            if (CacheMapping.access(sessionFactory(), role) instanceof DomainAccess access) {
                access.counters().setMapping(keys.prefix(role), clears.likelyReason(role));
                var _ = access.references(); // computes them
            }
        }
    }

    private void load(LoadEvent event, LoadEventListener.LoadType type, LoadEventListener loader) {
        Runnable load = () -> PlannedFind.aroundLoad(event, type, loader);
        if (verifier == null) {
            load.run();
        } else {
            verifier.aroundLoad(event, load);
        }
        PrimaryFallback.afterLoad(event, type, load);
    }

    private void subscribe() {
        if (subscriptions.isEmpty()) {
            WriteTranslator created =
                    new WriteTranslator(this, requireIntegration().get().mappedTables());
            translator = created;
            store().clearAfterRollbacks(this::regions);
            DatabaseCheck checking = new DatabaseCheck(
                    this,
                    new FactoryCheck(this, created, this::regions, this::createQuerySpaces),
                    traits.pooledLevels(),
                    !store().isPrivate());
            check = checking;
            freshness.requireCheck(checking::allowsHits);
            Subscriber subscriber = new FactorySubscriber(this, created, checking);
            observers.forEach(observer -> subscriptions.add(observer.subscribe(subscriber)));
            if (NodeRegistry.isConfinedToJvm(store().store())) {
                subscriptions.add(JdbcObserver.subscribeToAll(subscriber));
            }
            for (ApplicationObserver application : applications) {
                subscriptions.add(application.connections().subscribe(subscriber));
                if (application.admit(subscriber)) {
                    clearAfterSchemaReset();
                }
            }
            LOG.info("{}", ApplicationObserver.describe(applications));
            checking.start();
        }
    }

    private List<BaseRegion> regions() {
        synchronized (regions) {
            return List.copyOf(regions);
        }
    }

    private void startOutbox(StoreConnection store) {
        boolean isWanted = settings.outboxLease() || settings.onUnavailable() == LockFailurePolicy.OUTBOX;
        if (!isWanted || store.outbox() != null || lease != null) {
            return;
        }
        MappingMetamodelImplementor model = sessionFactory().getMappingMetamodel();
        OutboxTable table = new OutboxTable(
                model.getEntityDescriptor(OutboxRow.class.getName()),
                store,
                mapping().cachedRoles().stream().map(this::handleOf).toList());
        if (settings.outboxLease()) {
            LeaseService service = new LeaseService(sessionFactory(), store, settings);
            lease = service;
            service.start(table, model.getEntityDescriptor(LeaseRow.class.getName()));
        } else {
            store.setOutbox(PolledOutbox.start(sessionFactory(), table, store, settings.outboxPoll()));
        }
    }

    /** Adds the triggers for changes by plain SQL to a schema that Hibernate has created or updated. */
    void afterSchemaGeneration() {
        wasSchemaGenerated = true;
        synchronized (regions) {
            if (isReady) {
                database().lateTables().forgetTables();
            }
        }
        ChangePoller poller = changePoller;
        if (poller != null) {
            poller.install();
        }
        DatabaseCheck running = check;
        if (running != null) {
            running.awaitResult();
        }
    }

    /** Returns null unless changes by plain SQL are watched. */
    @Nullable
    ChangePoller changePoller() {
        return changePoller;
    }

    @Override
    public @Nullable HitSampler sampler() {
        return verifier;
    }

    @Override
    public @Nullable WriteBackCheck writeBackGuard() {
        return writeBackCheck;
    }

    @Override
    public Suspensions suspensions() {
        return suspensions;
    }

    @Override
    public MissReporter misses() {
        return misses;
    }

    @Override
    public RewrittenTables rewrites() {
        return rewrites;
    }

    @Override
    public FreshnessGate freshness() {
        return freshness;
    }

    @Override
    public UncommittedChanges uncommitted() {
        return uncommitted;
    }

    @Override
    public WriterGate writers() {
        return Objects.requireNonNullElse(registry, WriterGate.OPEN);
    }

    /** Query regions that this node has not opened need no clear: their results are older than the new query spaces. */
    void clearAfterSchemaReset() {
        synchronized (regions) {
            wasSchemaReset = true;
            if (isReady) {
                regions.forEach(region -> store().clear(Set.of(RoleHandle.ofRegion(region)), ClearCause.EVICTION));
                createQuerySpaces();
            }
        }
    }

    private void createQuerySpaces() {
        if (sessionFactory().getCache().getTimestampsCache().getRegion() instanceof TimestampsRegionImpl timestamps) {
            timestamps.createSpaces();
            timestamps.startStandingLocks();
        }
    }

    /** Opens the region now or at the end of startup. Hibernate creates some query regions lazily, on first use. */
    <R extends BaseRegion> R register(R region) {
        synchronized (regions) {
            if (isReady) {
                store().runInTime(region::open);
            }
            regions.add(region);
        }
        return region;
    }

    @Override
    public SessionFactoryImplementor sessionFactory() {
        SessionFactoryImplementor known = sessionFactory;
        if (known == null) {
            throw new IllegalStateException("the session factory has not run its integrators yet");
        }
        return known;
    }

    UsageSnapshot usage() {
        synchronized (regions) {
            return new UsageSnapshot(this, regions, neverAskedRoles);
        }
    }

    /** Returns null if the report has never been reset. */
    @Nullable
    UsageSnapshot usageAtReset() {
        return usageAtReset;
    }

    void resetUsage() {
        misses.queries().reset();
        usageAtReset = usage();
    }

    StatementListener invalidator() {
        return invalidator;
    }

    TransactionSync newTransactionSync(SharedSessionContractImplementor session) {
        ConnectionObserver observer = connections;
        if (observer != null) {
            observer.beforeOpen();
        }
        if (session.getJdbcCoordinator() != null) {
            observe(session); // it is being deserialized
        }
        TransactionSync transaction = new TransactionSync(session, store(), jtaTransactions, traits);
        FailureObserver.observe(session, new StaleEntryEvictor(session)::onFailure, transaction::onCommitFailure);
        return transaction;
    }

    private static void onConnectionUse(SharedSessionContractImplementor owner, Connection jdbc, ConnectionUser user) {
        TransactionSync transaction = TransactionSync.of(owner);
        transaction.connection().onUse(jdbc, user);
        SessionReads.Query query = transaction.reads().query();
        if (query != null) {
            query.onConnectionUse();
        }
        if (user == ConnectionUser.APPLICATION || user == ConnectionUser.SPRING_JDBC) {
            FreshnessGate.onExposure(owner);
        }
    }

    private void observe(SharedSessionContractImplementor session) {
        Objects.requireNonNull(connections).observe(session);
        rewrites.observe(session);
        ChangePoller poller = changePoller;
        if (poller != null) {
            poller.observe(session);
        }
    }

    @Override
    public StoreConnection store() {
        if (isStopped) {
            throw new IllegalStateException("the region factory is not started");
        }
        try {
            return connection.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof CacheException known ? known : e;
        }
    }

    @Override
    public String qualify(String regionName) {
        return regionPrefix == null || regionName.startsWith(regionPrefix + ".")
                ? regionName
                : regionPrefix + "." + regionName;
    }

    @Override
    public RegionFactory regionFactory() {
        return regionFactory;
    }

    @Override
    public RegionSettings settings() {
        return settings;
    }

    @Override
    public KeyCodec keys() {
        return keys;
    }

    @Override
    public ValueCodec values() {
        return values;
    }

    @Override
    public CacheMapping mapping() {
        return requireIntegration().get().mapping();
    }

    @Override
    public AutomaticMapping automatic() {
        return automatic;
    }

    @Override
    public void onIgnoredHint() {
        if (!hasIgnoredHint.get() && !hasIgnoredHint.getAndSet(true)) {
            SetupAdvice.onIgnoredHint(sessionFactory().getServiceRegistry());
        }
    }

    @Override
    public RoleHandle handleOf(Role role) {
        return DomainAccess.of(sessionFactory(), role).handle();
    }

    @Override
    public DatabaseProbe database() {
        return requireIntegration().get().database();
    }

    @Override
    public void warnOnce(String message) {
        if (!warnings.contains(message) && warnings.add(message)) {
            LOG.warn(message);
        }
    }

    /** Waits for a pending open, so that the directory and the port are free on return. */
    void stop() {
        subscriptions.forEach(Runnable::run);
        traits.lagMeter().close();
        DatabaseCheck running = check;
        if (running != null) {
            running.close();
        }
        InstanceRegistry joined = registry;
        if (joined != null) {
            joined.close();
        }
        logUsage();
        LeaseService service = lease;
        if (service != null) {
            service.close();
        }
        changeMetrics.close();
        ChangePoller poller = changePoller;
        if (poller != null) {
            poller.close();
        }
        synchronized (regions) {
            regions.forEach(BaseRegion::destroy); // Hibernate omits some, such as the timestamps region
            regions.clear();
            isReady = false;
        }
        isStopped = true;
        var _ = connection
                .thenAccept(StoreConnection::close)
                .exceptionally(failure -> null)
                .join();
    }

    private void logUsage() {
        synchronized (regions) {
            if (isReady && settings.verify().isTrial()) {
                LOG.info("{}", ReportText.trialSummary(usage()));
            }
            if (isReady && MissLog.isOn()) {
                MissLog.write("The cache report:\n" + ReportText.of(usage().since(usageAtReset)));
            }
        }
    }
}
