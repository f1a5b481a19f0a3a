package io.concordcache.hibernate;

import io.concordcache.hibernate.access.DomainDataRegionImpl;
import io.concordcache.hibernate.codec.KeyCodec;
import io.concordcache.hibernate.codec.ValueCodec;
import io.concordcache.hibernate.config.LockFailurePolicy;
import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.hibernate.region.BaseRegion;
import io.concordcache.hibernate.region.QueryResultsRegionImpl;
import io.concordcache.hibernate.region.RegionContext;
import io.concordcache.hibernate.region.TimestampsRegionImpl;
import io.concordcache.hibernate.store.JdbcOutbox;
import io.concordcache.hibernate.store.StoreConnection;
import io.concordcache.hibernate.transaction.SharedTransaction;
import io.concordcache.hibernate.transaction.TransactionSync;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.hibernate.StatelessSession;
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
import org.hibernate.metamodel.spi.MappingMetamodelImplementor;
import org.jspecify.annotations.Nullable;

/**
 * Hibernate's second-level cache ({@link RegionFactory}) on the replicated store. Enable it with
 * {@code hibernate.cache.region.factory_class=concord}. An instance serves one session factory. Its settings start with
 * {@code hibernate.cache.concord.}; see {@code docs/hibernate.md}.
 *
 * <p>On every node, a read from the cache returns the state that was committed in the database at some moment during
 * that read, provided that all writes to the database go through Hibernate.
 */
public final class ConcordRegionFactory implements RegionFactory {
    private static final long serialVersionUID = 1;

    private final transient RegionContext context = new Context();
    private transient volatile @Nullable Started started;
    private transient volatile @Nullable SessionFactoryImplementor sessionFactory;
    private final transient List<BaseRegion> unopened = new ArrayList<>();
    private transient boolean isReady;
    private transient volatile @Nullable Runnable beforeStateless;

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
        public MappingMetamodelImplementor model() {
            return sessionFactory().getMappingMetamodel();
        }
    }

    /** Called by Hibernate. */
    public ConcordRegionFactory() {}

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
        StoreConnection store = store();
        synchronized (unopened) {
            unopened.forEach(BaseRegion::open);
            unopened.clear();
            isReady = true;
        }
        if (settings().onUnavailable() == LockFailurePolicy.OUTBOX && store.outbox() == null) {
            store.setOutbox(JdbcOutbox.start(factory, OutboxRow.class, store, settings()));
        }
    }

    /** Sets a task to run once, before the first stateless session is created. */
    void beforeStatelessSessions(Runnable task) {
        beforeStateless = task;
    }

    private void runBeforeStateless() {
        synchronized (unopened) {
            Runnable task = beforeStateless;
            if (task != null) {
                task.run();
                beforeStateless = null;
            }
        }
    }

    /** Opens the region now or at the end of startup. Hibernate creates some query regions lazily, on first use. */
    private <R extends BaseRegion> R register(R region) {
        synchronized (unopened) {
            if (isReady) {
                region.open();
            } else {
                unopened.add(region);
            }
        }
        return region;
    }

    private SessionFactoryImplementor sessionFactory() {
        SessionFactoryImplementor known = sessionFactory;
        if (known == null) {
            throw new IllegalStateException("no cache region has been built yet");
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
        if (beforeStateless != null && session instanceof StatelessSession) {
            runBeforeStateless();
        }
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
        sessionFactory = buildingContext.getSessionFactory();
        return register(new DomainDataRegionImpl(context, regionConfig));
    }

    @Override
    public QueryResultsRegion buildQueryResultsRegion(String regionName, SessionFactoryImplementor factory) {
        sessionFactory = factory;
        return register(new QueryResultsRegionImpl(context, regionName));
    }

    @Override
    public TimestampsRegion buildTimestampsRegion(String regionName, SessionFactoryImplementor factory) {
        sessionFactory = factory;
        return register(new TimestampsRegionImpl(context, regionName));
    }

    /** Closes the store if this factory opened it and nothing else in the JVM uses it. */
    @Override
    public void stop() {
        Started ending = started;
        started = null;
        if (ending != null) {
            // Wait for a pending open, so that the directory and the port are free on return.
            var unused = ending.store
                    .thenAccept(StoreConnection::close)
                    .exceptionally(failure -> null)
                    .join();
        }
    }
}
