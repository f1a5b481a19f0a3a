package io.concordcache.hibernate.event;

import io.concordcache.hibernate.access.EntityAccess;
import io.concordcache.hibernate.access.NaturalIdAccess;
import io.concordcache.hibernate.compat.reflect.SessionInternals;
import org.hibernate.event.spi.EventSource;
import org.hibernate.event.spi.PostInsertEvent;
import org.hibernate.event.spi.PostInsertEventListener;
import org.hibernate.persister.entity.EntityPersister;

/**
 * Locks the id and the natural id that a stateful session's transaction inserts into a watched table. Until the next poll, they may
 * still have the entries of a row that plain SQL has deleted. An identity column's value is known only after the statement.
 * Thread-safe.
 */
public final class WatchedInsertListener implements PostInsertEventListener {
    @Override
    public void onPostInsert(PostInsertEvent event) {
        if (!(SessionInternals.sessionOf(event) instanceof EventSource session) || !session.isTransactionInProgress()) {
            return;
        }
        EntityPersister persister = event.getPersister();
        if (persister.getCacheAccessStrategy() instanceof EntityAccess access && access.isWatched()) {
            access.lock(
                    session,
                    access.generateCacheKey(
                            event.getId(), persister, session.getFactory(), session.getTenantIdentifier()));
        }
        if (persister.getNaturalIdCacheAccessStrategy() instanceof NaturalIdAccess access && access.isWatched()) {
            Object naturalId = persister.getNaturalIdMapping().extractNaturalIdFromEntityState(event.getState());
            if (naturalId != null) {
                access.lock(session, access.generateCacheKey(naturalId, persister, session));
            }
        }
    }

    /** Is abstract in Hibernate 6.6. */
    @Override
    public boolean requiresPostCommitHandling(EntityPersister persister) {
        return false;
    }
}
