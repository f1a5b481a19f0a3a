package io.concordcache.hibernate;

import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.hibernate.event.InsertRefreshListener;
import io.concordcache.hibernate.event.NaturalIdDeleteListener;
import io.concordcache.raft.log.Log;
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

/**
 * Registers the cache's event listeners, and makes the session factory wait until its {@link ConcordRegionFactory} is
 * ready. Loaded by {@code ServiceLoader}.
 */
public final class ConcordIntegrator implements Integrator {
    private static final Logger LOG = Log.of(ConcordIntegrator.class);

    /** Called by {@code ServiceLoader}. */
    public ConcordIntegrator() {}

    @Override
    public void integrate(Metadata metadata, BootstrapContext context, SessionFactoryImplementor sessionFactory) {
        ServiceRegistryImplementor services = sessionFactory.getServiceRegistry();
        ConcordRegionFactory regions = ConcordRegionFactory.of(sessionFactory);
        if (regions == null) {
            warnIfReplaced(services, sessionFactory.getSessionFactoryOptions());
            return;
        }
        regions.integrate(metadata, sessionFactory);
        sessionFactory.addObserver(new SessionFactoryObserver() {
            @Override
            public void sessionFactoryCreated(SessionFactory factory) {
                regions.cacheOf(sessionFactory).completeStartup();
            }
        });
        EventListenerRegistry events = services.requireService(EventListenerRegistry.class);
        events.appendListeners(EventType.REFRESH, new InsertRefreshListener());
        boolean hasNaturalIds =
                metadata.getEntityBindings().stream().anyMatch(entity -> entity.getNaturalIdCacheRegionName() != null);
        if (hasNaturalIds) {
            NaturalIdDeleteListener.register(events.getEventListenerGroup(EventType.POST_DELETE));
        }
    }

    /** An application server may replace the configured region factory with its own. */
    private static void warnIfReplaced(ServiceRegistry services, SessionFactoryOptions options) {
        boolean isConfigured = services.requireService(ConfigurationService.class).getSettings().keySet().stream()
                .anyMatch(key -> key.startsWith(RegionSettings.PREFIX));
        if (isConfigured && options.isSecondLevelCacheEnabled()) {
            LOG.warn(
                    "The settings {}* have no effect, because the second-level cache is {}. Set hibernate.cache.region.factory_class=concord, and on WildFly also wildfly.jpa.regionfactory=false",
                    RegionSettings.PREFIX,
                    services.requireService(RegionFactory.class).getClass().getName());
        }
    }

    /** Hibernate 6.6 has no default implementation. */
    @Override
    public void disintegrate(SessionFactoryImplementor sessionFactory, SessionFactoryServiceRegistry serviceRegistry) {
        // the listeners are discarded with the session factory
    }
}
