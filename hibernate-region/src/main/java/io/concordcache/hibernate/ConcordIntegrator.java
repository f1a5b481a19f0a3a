package io.concordcache.hibernate;

import io.concordcache.hibernate.compat.UniqueKeyReferences;
import io.concordcache.hibernate.compat.event.DeleteListenerAdapter;
import io.concordcache.hibernate.compat.event.HitRepairListener;
import io.concordcache.hibernate.config.MicroProfileSettings;
import io.concordcache.hibernate.config.MisplacedSettings;
import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.hibernate.event.EmptyCollectionListener;
import io.concordcache.hibernate.event.InsertRefreshListener;
import io.concordcache.hibernate.event.LoadedStateRecorder;
import io.concordcache.hibernate.event.NaturalIdDeleteListener;
import io.concordcache.hibernate.event.NestedRefreshListener;
import io.concordcache.hibernate.event.PlannedWriteListener;
import io.concordcache.hibernate.event.ReadLockListener;
import io.concordcache.hibernate.event.RowSnapshotListener;
import io.concordcache.hibernate.event.WatchedInsertListener;
import io.concordcache.hibernate.jdbc.ApplicationObserver;
import io.concordcache.hibernate.verify.WriteBackCheck;
import java.util.Map;
import org.hibernate.SessionFactory;
import org.hibernate.SessionFactoryObserver;
import org.hibernate.boot.Metadata;
import org.hibernate.boot.spi.BootstrapContext;
import org.hibernate.boot.spi.SessionFactoryOptions;
import org.hibernate.cache.spi.RegionFactory;
import org.hibernate.engine.config.spi.ConfigurationService;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.integrator.spi.Integrator;
import org.hibernate.service.ServiceRegistry;
import org.hibernate.service.spi.ServiceRegistryImplementor;
import org.hibernate.service.spi.SessionFactoryServiceRegistry;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers the cache's event listeners, and makes the session factory wait until its {@link ConcordRegionFactory} is
 * ready. Loaded by {@code ServiceLoader}.
 */
public final class ConcordIntegrator implements Integrator {
    private static final Logger LOG = LoggerFactory.getLogger(ConcordIntegrator.class);

    /** Called by {@code ServiceLoader}. */
    public ConcordIntegrator() {}

    @Override
    public void integrate(Metadata metadata, BootstrapContext context, SessionFactoryImplementor sessionFactory) {
        ServiceRegistryImplementor services = sessionFactory.getServiceRegistry();
        ConcordRegionFactory regions = ConcordRegionFactory.of(sessionFactory);
        Map<String, Object> settings =
                services.requireService(ConfigurationService.class).getSettings();
        if (!sessionFactory.getSessionFactoryOptions().isSecondLevelCacheEnabled()) {
            reportDisabled(settings);
        }
        if (regions == null) {
            ApplicationObserver.in(settings).forEach(ApplicationObserver::afterFactory);
            reportIfInactive(services, sessionFactory.getSessionFactoryOptions());
            return;
        }
        if (!RegionFactorySelector.namesStore(settings)) {
            RegionFactorySelector.applications(services)
                    .forEach(application -> application.checkDefaultStore(settings));
        }
        regions.integrate(metadata, context, sessionFactory);
        MisplacedSettings.find(settings, regions.connection().storeSettings()).ifPresent(LOG::warn);
        sessionFactory.addObserver(new SessionFactoryObserver() {
            @Override
            public void sessionFactoryCreated(SessionFactory factory) {
                SessionFactoryCache cache = regions.cacheOf(sessionFactory);
                cache.completeStartup();
                UniqueKeyReferences.loadWithHits(sessionFactory);
                LoadedStateRecorder.install(sessionFactory, cache.values().conversions(), cache.writeBackGuard());
            }
        });
        EventListenerRegistry events = services.requireService(EventListenerRegistry.class);

        HitRepairListener repairs = new HitRepairListener();
        events.appendListeners(EventType.LOAD, repairs);
        events.prependListeners(EventType.POST_LOAD, repairs);
        events.prependListeners(EventType.POST_LOAD, new ReadLockListener());
        events.prependListeners(EventType.INIT_COLLECTION, new EmptyCollectionListener());
        RowSnapshotListener snapshots = new RowSnapshotListener(regions.cacheOf(sessionFactory)::mapping);
        events.prependListeners(EventType.POST_LOAD, snapshots);
        events.prependListeners(EventType.POST_INSERT, snapshots);
        events.prependListeners(EventType.REFRESH, new NestedRefreshListener());
        events.appendListeners(EventType.REFRESH, new InsertRefreshListener());
        events.appendListeners(EventType.POST_INSERT, new WatchedInsertListener());
        events.appendListeners(EventType.FLUSH_ENTITY, new PlannedWriteListener());
        WriteBackCheck writeBacks = regions.cacheOf(sessionFactory).writeBackGuard();
        if (writeBacks != null) {
            events.appendListeners(EventType.FLUSH_ENTITY, writeBacks);
            events.appendListeners(EventType.PRE_COLLECTION_UPDATE, writeBacks);
            events.appendListeners(EventType.PRE_COLLECTION_REMOVE, writeBacks);
        }
        boolean hasNaturalIds =
                metadata.getEntityBindings().stream().anyMatch(entity -> entity.getNaturalIdCacheRegionName() != null);
        if (hasNaturalIds) {
            DeleteListenerAdapter.register(
                    events.getEventListenerGroup(EventType.POST_DELETE), new NaturalIdDeleteListener());
        }
    }

    /** The default of replica-lag may come from the setting of the annotations. */
    private static boolean hasSettings(Map<String, ?> settings) {
        return settings.keySet().stream()
                .anyMatch(key -> key.startsWith(RegionSettings.PREFIX) && !key.endsWith(".replica-lag"));
    }

    /** Not a warning, because a profile for tests often disables the cache and inherits its settings. */
    private static void reportDisabled(Map<String, Object> settings) {
        if (!hasSettings(settings) && !RegionFactorySelector.namesConcord(settings)) {
            return;
        }
        Object enabled = settings.get(RegionFactorySelector.SECOND_LEVEL_CACHE);
        LOG.info(
                "Concord is configured, but caches no entities or collections, because {}",
                enabled == null || Boolean.parseBoolean(enabled.toString())
                        ? "it is not selected. Set hibernate.cache.region.factory_class=concord to enable it"
                        : RegionFactorySelector.SECOND_LEVEL_CACHE + "=" + enabled
                                + ". Set it to true to enable the cache");
    }

    /** An application server may replace the configured region factory with its own. */
    private static void reportIfInactive(ServiceRegistry services, SessionFactoryOptions options) {
        Map<String, Object> settings =
                services.requireService(ConfigurationService.class).getSettings();
        MicroProfileSettings config = MicroProfileSettings.of(settings);
        if (!options.isSecondLevelCacheEnabled()) {
            if (config.isRequired()) {
                throw config.notActive(
                        "has disabled it",
                        "Enable it (Quarkus: second-level-caching-enabled; else hibernate.cache.use_second_level_cache)");
            }
            return;
        }
        String active = services.requireService(RegionFactory.class).getClass().getName();
        String remedy = active.contains(".quarkus.")
                ? "Set concord.hibernate.enabled=true in application.properties"
                : "Set hibernate.cache.region.factory_class=concord, and on WildFly also wildfly.jpa.regionfactory=false";
        if (config.isRequired()) {
            throw config.notActive("uses " + active, remedy);
        }
        if (hasSettings(config.defaults()) || hasSettings(settings)) {
            LOG.warn(
                    "The settings {}* have no effect, because the second-level cache is {}. {}",
                    RegionSettings.PREFIX,
                    active,
                    remedy);
        }
    }

    /** Hibernate 6.6 has no default implementation. */
    @Override
    public void disintegrate(SessionFactoryImplementor sessionFactory, SessionFactoryServiceRegistry serviceRegistry) {
        // the listeners are discarded with the session factory
    }
}
