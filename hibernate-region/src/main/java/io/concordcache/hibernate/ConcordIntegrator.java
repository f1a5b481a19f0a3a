package io.concordcache.hibernate;

import io.concordcache.hibernate.event.InsertRefreshListener;
import io.concordcache.hibernate.event.NaturalIdDeleteListener;
import io.concordcache.hibernate.event.StatelessWriteListener;
import org.hibernate.SessionFactory;
import org.hibernate.SessionFactoryObserver;
import org.hibernate.boot.Metadata;
import org.hibernate.boot.spi.BootstrapContext;
import org.hibernate.cache.spi.RegionFactory;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.integrator.spi.Integrator;
import org.hibernate.service.spi.ServiceRegistryImplementor;
import org.hibernate.service.spi.SessionFactoryServiceRegistry;

/**
 * Registers the cache's event listeners, and makes the session factory wait until its {@link ConcordRegionFactory} is
 * ready. Loaded by {@code ServiceLoader}.
 */
public final class ConcordIntegrator implements Integrator {
    /** Called by {@code ServiceLoader}. */
    public ConcordIntegrator() {}

    @Override
    public void integrate(Metadata metadata, BootstrapContext context, SessionFactoryImplementor sessionFactory) {
        ServiceRegistryImplementor services = sessionFactory.getServiceRegistry();
        if (!(services.getService(RegionFactory.class) instanceof ConcordRegionFactory regions)) {
            return;
        }
        sessionFactory.addObserver(new SessionFactoryObserver() {
            @Override
            public void sessionFactoryCreated(SessionFactory factory) {
                regions.completeStartup(sessionFactory);
            }
        });
        EventListenerRegistry events = services.requireService(EventListenerRegistry.class);
        StatelessWriteListener listener = new StatelessWriteListener();
        events.appendListeners(EventType.PRE_INSERT, listener);
        events.appendListeners(EventType.PRE_UPDATE, listener);
        events.appendListeners(EventType.PRE_UPSERT, listener);
        events.appendListeners(EventType.POST_INSERT, listener);
        events.appendListeners(EventType.POST_UPDATE, listener);
        events.appendListeners(EventType.POST_UPSERT, listener);
        events.appendListeners(EventType.REFRESH, new InsertRefreshListener());
        boolean hasNaturalIds =
                metadata.getEntityBindings().stream().anyMatch(entity -> entity.getNaturalIdCacheRegionName() != null);
        if (hasNaturalIds) {
            NaturalIdDeleteListener.register(events.getEventListenerGroup(EventType.POST_DELETE));
        }
        if (StatelessWriteListener.EVENTS_HAVE_SESSION
                && (hasNaturalIds || sessionFactory.getSessionFactoryOptions().isQueryCacheEnabled())) {
            // Deferred: once a delete listener is registered, Hibernate loads every entity before deleting it, cached
            // or not.
            regions.beforeStatelessSessions(() -> {
                events.appendListeners(EventType.PRE_DELETE, listener);
                events.appendListeners(EventType.POST_DELETE, listener);
            });
        }
    }

    /** Hibernate 6.6 has no default implementation. */
    @Override
    public void disintegrate(SessionFactoryImplementor sessionFactory, SessionFactoryServiceRegistry serviceRegistry) {
        // the listeners are discarded with the session factory
    }
}
