package io.concordcache.hibernate.event;

import io.concordcache.hibernate.access.EntityAccess;
import org.hibernate.Hibernate;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.event.spi.EventSource;
import org.hibernate.event.spi.RefreshContext;
import org.hibernate.event.spi.RefreshEvent;
import org.hibernate.event.spi.RefreshEventListener;
import org.hibernate.persister.entity.EntityPersister;

/**
 * Caches the refreshed state of an entity that is inserted and refreshed in one transaction. Hibernate reports only the
 * inserted state, which triggers and column defaults may have changed.
 */
public final class InsertRefreshListener implements RefreshEventListener {
    private static final long serialVersionUID = 1;

    @Override
    public void onRefresh(RefreshEvent event) {
        EventSource session = event.getSession();
        Object entity = Hibernate.unproxy(event.getObject());
        EntityEntry entry = session.getPersistenceContextInternal().getEntry(entity);
        if (entry == null || entry.getLoadedState() == null) {
            return;
        }
        EntityPersister persister = entry.getPersister();
        if (persister.canWriteToCache()
                && !persister.isCacheInvalidationRequired()
                && session.getCacheMode().isPutEnabled()
                && persister.getCacheAccessStrategy() instanceof EntityAccess access
                && session.getPersistenceContextInternal().wasInsertedDuringTransaction(persister, entry.getId())) {
            Object key = access.generateCacheKey(
                    entry.getId(), persister, session.getFactory(), session.getTenantIdentifier());
            Object state = persister.buildCacheEntry(entity, entry.getLoadedState(), entry.getVersion(), session);
            access.recordRefresh(
                    session, key, persister.getCacheEntryStructure().structure(state));
        }
    }

    @Override
    public void onRefresh(RefreshEvent event, RefreshContext refreshedAlready) {
        onRefresh(event);
    }
}
