package io.concordcache.hibernate;

import io.concordcache.hibernate.access.DomainDataRegionImpl;
import io.concordcache.hibernate.codec.ValueCodec;
import io.concordcache.hibernate.compat.CouplingCheck;
import io.concordcache.hibernate.compat.ServiceDecorators;
import io.concordcache.hibernate.compat.query.QueryCacheInternals;
import io.concordcache.hibernate.compat.reflect.CacheAnnotations;
import io.concordcache.hibernate.compat.statement.StatementListener;
import io.concordcache.hibernate.config.LockFailurePolicy;
import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.hibernate.config.ReplacedCaches;
import io.concordcache.hibernate.jdbc.ApplicationObserver;
import io.concordcache.hibernate.jdbc.JdbcObserver;
import io.concordcache.hibernate.read.ShallowResultCheck;
import io.concordcache.hibernate.region.GuardRegion;
import io.concordcache.hibernate.region.QueryResultsRegionImpl;
import io.concordcache.hibernate.region.TimestampsRegionImpl;
import io.concordcache.hibernate.store.StoreConnection;
import io.concordcache.hibernate.transaction.TransactionSync;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.StoreHolder;
import java.lang.ref.WeakReference;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import org.hibernate.SessionFactory;
import org.hibernate.SessionFactoryObserver;
import org.hibernate.boot.Metadata;
import org.hibernate.boot.registry.classloading.spi.ClassLoaderService;
import org.hibernate.boot.spi.BootstrapContext;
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
import org.slf4j.LoggerFactory;

/**
 * Hibernate's second-level cache ({@link RegionFactory}) on the replicated store. Enable it with
 * {@code hibernate.cache.region.factory_class=concord}. An instance serves one service registry. Its settings start with
 * {@code hibernate.cache.concord.}; see {@code docs/hibernate-reference.md}.
 *
 * <p>On every node, a read from the cache returns the state that was committed in the database at some moment during
 * that read, provided that all writes to the database go through Hibernate. For other writes, see {@code SqlChanges}.
 */
public final class ConcordRegionFactory implements RegionFactory, ServiceRegistryAwareService, StoreHolder {
    static final String REFERENCE_ENTRIES = "hibernate.cache.use_reference_entries";

    private static final String JCACHE_URI = "hibernate.javax.cache.uri";
    private static final long serialVersionUID = 1;

    /** Lets the integrator find a factory that the application has wrapped in its own. */
    private static final Map<SessionFactoryOptions, WeakReference<ConcordRegionFactory>> STARTED =
            Collections.synchronizedMap(new WeakHashMap<>());

    private final transient UnaryOperator<Map<String, Object>> propertyMapper;
    private final transient Map<SessionFactoryOptions, SessionFactoryCache> caches = new ConcurrentHashMap<>();

    /** Observes the connections that Hibernate takes from a data source which is not observed itself. */
    private final transient JdbcObserver ownConnections = new JdbcObserver();

    /** Serves the calls that name no session factory. Those of one registry have the same settings and store. */
    private transient volatile @Nullable SessionFactoryCache latest;

    private transient volatile boolean wasSchemaReset;

    /** Called by Hibernate. */
    public ConcordRegionFactory() {
        this(UnaryOperator.identity());
    }

    /** @param propertyMapper derives the effective properties from those of the session factory */
    ConcordRegionFactory(UnaryOperator<Map<String, Object>> propertyMapper) {
        this.propertyMapper = propertyMapper;
    }

    /** Called by Hibernate before {@link #start}. Makes the registry's services report their writes to the cache. */
    @Override
    public void injectServices(ServiceRegistryImplementor registry) {
        CouplingCheck.verify();
        ServiceDecorators.install(
                registry,
                ownConnections.providerDecorator(),
                this::invalidatorOf,
                session ->
                        session != null && session.getCacheTransactionSynchronization() instanceof TransactionSync own
                                ? own.origin().rowRecord()
                                : null,
                () -> {
                    wasSchemaReset = true;
                    caches.values().forEach(SessionFactoryCache::clearAfterSchemaReset);
                },
                () -> caches.values().forEach(SessionFactoryCache::afterSchemaGeneration));
    }

    private @Nullable StatementListener invalidatorOf(SessionFactoryImplementor factory) {
        SessionFactoryCache cache = caches.get(factory.getSessionFactoryOptions());
        return cache == null ? null : cache.invalidator();
    }

    /** Returns the instance that a session factory has started, or null if it uses another cache. */
    static @Nullable ConcordRegionFactory of(SessionFactoryImplementor factory) {
        if (factory.getServiceRegistry().getService(RegionFactory.class) instanceof ConcordRegionFactory direct) {
            return direct;
        }
        WeakReference<ConcordRegionFactory> wrapped = STARTED.get(factory.getSessionFactoryOptions());
        return wrapped == null ? null : wrapped.get();
    }

    void integrate(Metadata metadata, BootstrapContext bootstrap, SessionFactoryImplementor factory) {
        SessionFactoryCache cache = cacheOf(factory);
        List<Runnable> subscriptions = new CopyOnWriteArrayList<>();
        factory.addObserver(new SessionFactoryObserver() {
            @Override
            public void sessionFactoryCreated(SessionFactory created) {
                ReplacedCaches replaced = cache.settings().inherited();
                if (replaced != null) {
                    for (String region : factory.getCache().getCacheRegionNames()) {
                        if (!(factory.getCache().getRegion(region) instanceof TimestampsRegion)) {
                            subscriptions.add(replaced.onClear(
                                    cache.qualify(region),
                                    () -> factory.getCache().evictRegion(region)));
                        }
                    }
                }
            }

            @Override
            public void sessionFactoryClosed(SessionFactory closed) {
                subscriptions.forEach(Runnable::run);
                release(factory.getSessionFactoryOptions(), cache);
            }
        });
        cache.integrate(metadata, new CacheAnnotations(bootstrap), factory);
        ServiceDecorators.adopt(factory);
    }

    /** The service registry, and so this instance, may outlive a session factory. */
    private void release(SessionFactoryOptions options, SessionFactoryCache cache) {
        boolean wasRunning;
        synchronized (this) {
            wasRunning = caches.remove(options, cache);
            if (latest == cache) {
                latest = caches.values().stream().findAny().orElse(null);
            }
        }
        if (wasRunning) {
            cache.stop();
        }
    }

    /**
     * Opens the store in the background while Hibernate continues to start. The session factory is ready once the store
     * is.
     *
     * @throws CacheException if a setting is invalid, or this version of Hibernate lacks something that the cache needs
     */
    @Override
    public void start(SessionFactoryOptions options, Map<String, Object> configValues) {
        injectServices((ServiceRegistryImplementor) options.getServiceRegistry()); // a wrapper may not pass the call on
        if (options.isQueryCacheEnabled()) {
            CouplingCheck.verifyQueryCache();
        }
        CouplingCheck.verifySpring(options.getServiceRegistry().requireService(ClassLoaderService.class));
        Map<String, Object> properties = propertyMapper.apply(configValues);
        if (Boolean.parseBoolean(String.valueOf(properties.get(REFERENCE_ENTRIES)))) {
            throw new CacheException(
                    REFERENCE_ENTRIES + " caches instances, which cannot be shared between nodes; set it to false");
        }
        RegionSettings settings = RegionSettings.of(properties);
        if (properties.get(JCACHE_URI) != null && settings.inherited() == null) {
            LoggerFactory.getLogger(ConcordRegionFactory.class)
                    .warn(
                            "{} is ignored, with the bounds and TTLs that it configures. Move them to the settings {}*, and remove it (see docs/migration.md)",
                            JCACHE_URI,
                            RegionSettings.PREFIX);
        }
        if (settings.onUnavailable() == LockFailurePolicy.OUTBOX && options.isMultiTenancyEnabled()) {
            throw new CacheException(
                    RegionSettings.PREFIX
                            + "on-unavailable=outbox needs a single database, but each tenant has its own; use fail or degrade");
        }
        SessionFactoryCache cache = new SessionFactoryCache(
                this, options, settings, observersOf(properties), ApplicationObserver.in(properties));
        cache.freshness()
                .requireOwnWrites(new WriteCoverage(
                        ApplicationObserver.in(properties), options.getServiceRegistry(), cache::warnOnce));
        if (wasSchemaReset) {
            cache.clearAfterSchemaReset();
        }
        cache.start();
        synchronized (this) {
            caches.put(options, cache);
            latest = cache;
        }
        STARTED.put(options, new WeakReference<>(this));
    }

    private List<JdbcObserver> observersOf(Map<String, Object> properties) {
        return properties.get(JdbcObserver.PROPERTY) instanceof JdbcObserver ofFramework
                ? List.of(ownConnections, JdbcObserver.SHARED, ofFramework)
                : List.of(ownConnections, JdbcObserver.SHARED);
    }

    SessionFactoryCache cacheOf(SessionFactoryImplementor factory) {
        return requireStarted(caches.get(factory.getSessionFactoryOptions()));
    }

    private static SessionFactoryCache requireStarted(@Nullable SessionFactoryCache cache) {
        if (cache == null) {
            throw new IllegalStateException("the region factory is not started");
        }
        return cache;
    }

    /**
     * Returns the store, for metrics and the console. The caller must not close it. Blocks only while the session factory is starting.
     *
     * @throws IllegalStateException if no session factory is using this instance
     */
    @Override
    public CacheStore store() {
        return connection().store();
    }

    /** Returns the connection to the store, waiting until it is open. */
    StoreConnection connection() {
        return requireStarted(latest).store();
    }

    ValueCodec values() {
        return requireStarted(latest).values();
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
        return requireStarted(latest).qualify(regionName);
    }

    @Override
    public CacheTransactionSynchronization createTransactionContext(SharedSessionContractImplementor session) {
        return cacheOf(session.getFactory()).newTransactionSync(session);
    }

    /** Returns the replicated clock as last seen by this node, without a network call. */
    @Override
    public long nextTimestamp() {
        return connection().now();
    }

    /** Returns the soft lock timeout in milliseconds. */
    @Override
    public long getTimeout() {
        return requireStarted(latest).settings().lockTimeout().toMillis();
    }

    @Override
    public DomainDataRegion buildDomainDataRegion(
            DomainDataRegionConfig regionConfig, DomainDataRegionBuildingContext buildingContext) {
        SessionFactoryCache cache = cacheOf(buildingContext.getSessionFactory());
        var _ = cache.requireIntegration();
        return cache.register(new DomainDataRegionImpl(cache, regionConfig));
    }

    @Override
    public QueryResultsRegion buildQueryResultsRegion(String regionName, SessionFactoryImplementor factory) {
        SessionFactoryCache cache = cacheOf(factory);
        ShallowResultCheck check = new ShallowResultCheck(cache);
        return cache.register(new QueryResultsRegionImpl(
                cache,
                regionName,
                (session, result) -> check.isWorthServing(session, () -> QueryCacheInternals.rows(result))));
    }

    @Override
    public TimestampsRegion buildTimestampsRegion(String regionName, SessionFactoryImplementor factory) {
        SessionFactoryCache cache = cacheOf(factory);
        factory.addObserver(
                new SessionFactoryObserver() { // integrators run after this call
                    @Override
                    public void sessionFactoryCreated(SessionFactory created) {
                        var _ = cache.requireIntegration();
                    }
                });
        return cache.register(new TimestampsRegionImpl(cache, regionName, cache.register(new GuardRegion(cache))));
    }

    /** Closes the store if this factory opened it and nothing else in the JVM uses it. */
    @Override
    public void stop() {
        wasSchemaReset = false;
        caches.forEach(this::release);
    }
}
