package io.concordcache.hibernate;

import io.concordcache.hibernate.access.DomainDataRegionImpl;
import io.concordcache.hibernate.codec.KeyCodec;
import io.concordcache.hibernate.codec.ValueCodec;
import io.concordcache.hibernate.config.LockFailurePolicy;
import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.hibernate.database.DatabaseProbe;
import io.concordcache.hibernate.mapping.CacheMapping;
import io.concordcache.hibernate.region.BaseRegion;
import io.concordcache.hibernate.region.QueryResultsRegionImpl;
import io.concordcache.hibernate.region.RegionContext;
import io.concordcache.hibernate.region.TimestampsRegionImpl;
import io.concordcache.hibernate.statement.ServiceDecorators;
import io.concordcache.hibernate.statement.StatementInvalidator;
import io.concordcache.hibernate.store.JdbcOutbox;
import io.concordcache.hibernate.store.StoreConnection;
import io.concordcache.hibernate.transaction.SharedTransaction;
import io.concordcache.hibernate.transaction.TransactionSync;
import io.concordcache.raft.log.Log;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.hibernate.SessionFactory;
import org.hibernate.SessionFactoryObserver;
import org.hibernate.boot.Metadata;
import org.hibernate.boot.spi.SessionFactoryOptions;
import org.hibernate.cache.CacheException;
import org.hibernate.cache.cfg.spi.DomainDataRegionBuildingContext;
import org.hibernate.cache.cfg.spi.DomainDataRegionConfig;
import org.hibernate.cache.spi.CacheTransactionSynchronization;
import org.hibernate.cache.spi.DomainDataRegion;
import org.hibernate.cache.spi.QueryResultsRegion;
import org.hibernate.cache.spi.RegionFactory;
import org.hibernate.cache.spi.TimestampsRegion;
import org.hibernate.cache.spi.access.AccessType;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.service.spi.ServiceRegistryAwareService;
import org.hibernate.service.spi.ServiceRegistryImplementor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Hibernate's second-level cache ({@link RegionFactory}) on the replicated store. Enable it with
 * {@code hibernate.cache.region.factory_class=concord}. An instance serves one session factory. Its settings start with
 * {@code hibernate.cache.concord.}; see {@code docs/hibernate.md}.
 *
 * <p>On every node, a read from the cache returns the state that was committed in the database at some moment during
 * that read, provided that all writes to the database go through Hibernate.
 */
public final class ConcordRegionFactory implements RegionFactory, ServiceRegistryAwareService {
    private static final Logger LOG = Log.of(ConcordRegionFactory.class);
    private static final long serialVersionUID = 1;

    /** Lets the integrator find a factory that the application has wrapped in its own. */
    private static final Map<SessionFactoryOptions, WeakReference<ConcordRegionFactory>> STARTED =
            Collections.synchronizedMap(new WeakHashMap<>());

    private final transient RegionContext context = new Context();
    private transient volatile @Nullable Started started;
    private transient volatile @Nullable SessionFactoryImplementor sessionFactory;
    private final transient List<BaseRegion> regions = new ArrayList<>();
    private transient boolean isReady;
    private transient volatile @Nullable LazyMapping mapping;
    private final transient StatementInvalidator invalidator =
            new StatementInvalidator(context, this::clearAfterSchemaReset);
    private transient boolean wasSchemaReset;

    /** The state between {@link #start} and {@link #stop}. */
    private record Started(
            SessionFactoryOptions options,
            RegionSettings settings,
            CompletableFuture<StoreConnection> store,
            ValueCodec values,
            KeyCodec keys,
            SharedTransaction.JtaRegistry<TransactionSync> jtaTransactions) {}

    /** A separate class, so that these methods do not become part of the public API. */
    private final class Context implements RegionContext {
        @Override
        public RegionFactory regionFactory() {
            return ConcordRegionFactory.this;
        }

        @Override
        public String qualify(String regionName) {
            return ConcordRegionFactory.this.qualify(regionName);
        }

        @Override
        public RegionSettings settings() {
            return started().settings;
        }

        @Override
        public StoreConnection store() {
            return ConcordRegionFactory.this.store();
        }

        @Override
        public KeyCodec keys() {
            return started().keys;
        }

        @Override
        public ValueCodec values() {
            return started().values;
        }

        @Override
        public SessionFactoryImplementor sessionFactory() {
            return ConcordRegionFactory.this.sessionFactory();
        }

        @Override
        public CacheMapping mapping() {
            return requireIntegration().get().mapping();
        }

        @Override
        public DatabaseProbe database() {
            return requireIntegration().get().database();
        }
    }

    /** Called by Hibernate. */
    public ConcordRegionFactory() {}

    /** Called by Hibernate before {@link #start}. Makes the registry's services report their writes to the cache. */
    @Override
    public void injectServices(ServiceRegistryImplementor registry) {
        ServiceDecorators.install(registry, invalidator);
    }

    /** Returns the instance that a session factory has started, or null if it uses another cache. */
    static @Nullable ConcordRegionFactory of(SessionFactoryImplementor factory) {
        if (factory.getServiceRegistry().getService(RegionFactory.class) instanceof ConcordRegionFactory direct) {
            return direct;
        }
        WeakReference<ConcordRegionFactory> wrapped = STARTED.get(factory.getSessionFactoryOptions());
        return wrapped == null ? null : wrapped.get();
    }

    void integrate(Metadata metadata, SessionFactoryImplementor factory) {
        SessionFactoryImplementor other = sessionFactory;
        if (other != null && other.isOpen()) {
            other.getMappingMetamodel().forEachEntityDescriptor(entity -> {
                if (metadata.getEntityBinding(entity.getEntityName()) == null) {
                    throw new CacheException(
                            "session factories with different entities cannot share a region factory; give each its own service registry");
                }
            });
        }
        sessionFactory = factory;
        mapping = new LazyMapping(metadata, factory, settings());
        injectServices(factory.getServiceRegistry());
        if (!ServiceDecorators.isDecorated(factory.getJdbcServices())) {
            LOG.warn(
                    "Bulk and native statements do not invalidate the cached data that depends on their tables, because the region factory is wrapped, or was added to the service registry directly."
                            + " Pass it as hibernate.cache.region.factory_class instead");
        }
    }

    private LazyMapping requireIntegration() {
        LazyMapping known = mapping;
        if (known == null) {
            throw new CacheException(
                    "the second-level cache would serve stale data, because io.concordcache.hibernate.ConcordIntegrator did not run."
                            + " In an uber-jar, merge the files in META-INF/services (Maven Shade: ServicesResourceTransformer)");
        }
        return known;
    }

    /**
     * Opens the store in the background while Hibernate continues to start. The session factory is ready once the store
     * is.
     *
     * @throws CacheException if a setting is invalid
     */
    @Override
    public void start(SessionFactoryOptions options, Map<String, Object> configValues) {
        if (Boolean.parseBoolean(String.valueOf(configValues.get("hibernate.cache.use_reference_entries")))) {
            throw new CacheException(
                    "hibernate.cache.use_reference_entries caches instances, which cannot be shared between"
                            + " nodes; set it to false");
        }
        RegionSettings settings = RegionSettings.of(configValues);
        if (settings.onUnavailable() == LockFailurePolicy.OUTBOX && options.isMultiTenancyEnabled()) {
            throw new CacheException(
                    RegionSettings.PREFIX
                            + "on-unavailable=outbox needs a single database, but each tenant has its own; use fail or degrade");
        }
        CompletableFuture<StoreConnection> store = new CompletableFuture<>();
        Thread opening = new Thread(() -> open(settings, store), "concord-hibernate-open");
        opening.setDaemon(true);
        opening.start();
        ValueCodec values = new ValueCodec(
                settings.namespace(),
                options.isStructuredCacheEntriesEnabled(),
                new ResultColumnsConverter(),
                () -> store()::classFilter,
                this::sessionFactory);
        STARTED.put(options, new WeakReference<>(this));
        started = new Started(
                options,
                settings,
                store,
                values,
                new KeyCodec(values::keyMarshaller),
                new SharedTransaction.JtaRegistry<>());
    }

    private static void open(RegionSettings settings, CompletableFuture<StoreConnection> store) {
        try {
            store.complete(StoreConnection.open(settings));
        } catch (RuntimeException | Error e) {
            store.completeExceptionally(e);
        }
    }

    /**
     * Completes the session factory's startup: waits for the store and opens the regions. During an outage, the regions
     * are opened later.
     *
     * @throws CacheException if the store or a region cannot be opened, or the outbox table is required but missing
     */
    void completeStartup(SessionFactoryImplementor factory) {
        settings().checkTables(context.mapping().graph().tables());
        context.mapping().limitations().warnings().forEach(LOG::warn);
        context.database().start();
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
        if (settings().onUnavailable() == LockFailurePolicy.OUTBOX && store.outbox() == null) {
            store.setOutbox(JdbcOutbox.start(factory, OutboxRow.class, store, settings()));
        }
    }

    /** Query regions that this node has not opened need no clear: their results are older than the new query spaces. */
    private void clearAfterSchemaReset() {
        synchronized (regions) {
            wasSchemaReset = true;
            if (isReady && started != null) {
                store().clear(new LinkedHashSet<>(regions));
                createQuerySpaces();
            }
        }
    }

    private void createQuerySpaces() {
        if (sessionFactory().getCache().getTimestampsCache().getRegion() instanceof TimestampsRegionImpl timestamps) {
            timestamps.createSpaces();
        }
    }

    /** Opens the region now or at the end of startup. Hibernate creates some query regions lazily, on first use. */
    private <R extends BaseRegion> R register(R region) {
        synchronized (regions) {
            if (isReady) {
                region.open();
            }
            regions.add(region);
        }
        return region;
    }

    private SessionFactoryImplementor sessionFactory() {
        SessionFactoryImplementor known = sessionFactory;
        if (known == null) {
            throw new IllegalStateException("the session factory has not run its integrators yet");
        }
        return known;
    }

    private Started started() {
        Started now = started;
        if (now == null) {
            throw new IllegalStateException("the region factory is not started");
        }
        return now;
    }

    private RegionSettings settings() {
        return started().settings;
    }

    /** Returns the store, waiting until it is open. */
    StoreConnection store() {
        CompletableFuture<StoreConnection> store = started().store;
        try {
            return store.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof CacheException known ? known : e;
        }
    }

    ValueCodec values() {
        return started().values;
    }

    /** Returns true: a put costs a log entry on every member, whereas checking for an entry costs none. */
    @Override
    public boolean isMinimalPutsEnabledByDefault() {
        return true;
    }

    @Override
    public AccessType getDefaultAccessType() {
        return AccessType.READ_WRITE;
    }

    @Override
    public String qualify(String regionName) {
        String prefix = started().options.getCacheRegionPrefix();
        return prefix == null || regionName.startsWith(prefix + ".") ? regionName : prefix + "." + regionName;
    }

    @Override
    public CacheTransactionSynchronization createTransactionContext(SharedSessionContractImplementor session) {
        return new TransactionSync(session, store(), started().jtaTransactions);
    }

    /** Returns the replicated clock as last seen by this node, without a network call. */
    @Override
    public long nextTimestamp() {
        return store().now();
    }

    /** Returns the soft lock timeout in milliseconds. */
    @Override
    public long getTimeout() {
        return settings().lockTimeout().toMillis();
    }

    @Override
    public DomainDataRegion buildDomainDataRegion(
            DomainDataRegionConfig regionConfig, DomainDataRegionBuildingContext buildingContext) {
        var unused = requireIntegration();
        return register(new DomainDataRegionImpl(context, regionConfig));
    }

    @Override
    public QueryResultsRegion buildQueryResultsRegion(String regionName, SessionFactoryImplementor factory) {
        return register(new QueryResultsRegionImpl(context, regionName));
    }

    @Override
    public TimestampsRegion buildTimestampsRegion(String regionName, SessionFactoryImplementor factory) {
        factory.addObserver(
                new SessionFactoryObserver() { // integrators run after this call
                    @Override
                    public void sessionFactoryCreated(SessionFactory created) {
                        var unused = requireIntegration();
                    }
                });
        return register(new TimestampsRegionImpl(context, regionName));
    }

    /** Closes the store if this factory opened it and nothing else in the JVM uses it. */
    @Override
    public void stop() {
        Started ending = started;
        started = null;
        synchronized (regions) {
            regions.clear();
            isReady = false;
            wasSchemaReset = false;
        }
        if (ending != null) {
            // Wait for a pending open, so that the directory and the port are free on return.
            var unused = ending.store
                    .thenAccept(StoreConnection::close)
                    .exceptionally(failure -> null)
                    .join();
        }
    }
}
