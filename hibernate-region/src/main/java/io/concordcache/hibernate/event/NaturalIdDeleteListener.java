package io.concordcache.hibernate.event;

import io.concordcache.hibernate.access.NaturalIdAccess;
import io.concordcache.hibernate.compat.reflect.SessionInternals;
import java.util.function.Consumer;
import org.hibernate.event.spi.EventSource;
import org.hibernate.event.spi.PostDeleteEvent;
import org.hibernate.persister.entity.EntityPersister;

/**
 * Locks the natural id of an entity that a stateful session deletes. Hibernate only evicts it, but a load before the
 * commit would cache it again, and the eviction after the commit may fail.
 */
public final class NaturalIdDeleteListener implements Consumer<PostDeleteEvent> {
    @Override
    public void accept(PostDeleteEvent event) {
        EntityPersister persister = event.getPersister();
        Object[] deleted = event.getDeletedState();
        if (deleted != null
                && SessionInternals.sessionOf(event) instanceof EventSource session
                && persister.getNaturalIdCacheAccessStrategy() instanceof NaturalIdAccess access) {
            Object naturalId = persister.getNaturalIdMapping().extractNaturalIdFromEntityState(deleted);
            access.lock(session, access.generateCacheKey(naturalId, persister, session));
        }
    }
}
